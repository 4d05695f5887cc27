import type { IncomingHttpHeaders } from 'node:http'
import { expect, test } from 'vitest'
import { runMain } from '../../support/cluster/node-process.ts'
import { adminKey, call, startService } from './testbed.ts'

test('a switch-off gets past a hung node, which drops its copy when it wakes up', async () => {
  const { mesh, balancer } = await startService()
  const run = (...args: string[]) => runMain(args, { FLAGS_URL: balancer.url, FLAGS_API_KEY: adminKey })
  let stuck: IncomingHttpHeaders | undefined
  balancer.intercepts = ({ method, headers }) => {
    if (method === 'PATCH') stuck ??= headers
    return stuck === headers
  }
  expect(await run('off', 'pay', '--hold')).toMatchObject({ code: 0 })
  expect((await call(balancer, 'GET', '/flags/pay')).body.enabled).toBe(false)
  await run('on', 'pay')

  const deliver = (deadline: unknown) =>
    call(mesh.node(0), 'PATCH', '/flags/pay?hold=true', { enabled: false }, { 'flags-deadline': deadline })
  expect(await deliver(stuck?.['flags-deadline'])).toMatchObject({
    status: 412,
    headers: { 'flags-late-ms': expect.stringMatching(/^[1-9]\d*$/) },
    body: { code: 'DEADLINE_EXCEEDED' },
  })
  expect((await deliver('soon')).body.code).toBe('MALFORMED')
  expect((await call(balancer, 'GET', '/flags/pay')).body.enabled).toBe(true)
})
