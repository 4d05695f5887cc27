import { once } from 'node:events'
import { writeFileSync } from 'node:fs'
import { type IncomingHttpHeaders, request } from 'node:http'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { temporaryFolder } from '../../cli/temporary-folder.ts'
import { runMain } from '../../support/cluster/node-process.ts'
import { adminKey, call, startService } from './testbed.ts'

test('a switch-off gets past a hung node, which drops its copy when it wakes up', async () => {
  const { mesh, balancer } = await startService()
  const fastClock = {
    NODE_OPTIONS: `--import=${new URL('../../compatibility/clock.ts', import.meta.url)}`,
    PROMISES_CLOCK_MS: '3600000',
  }
  const run = (...args: string[]) => runMain(args, { FLAGS_URL: balancer.url, FLAGS_API_KEY: adminKey, ...fastClock })
  let stuck: IncomingHttpHeaders | undefined
  balancer.intercepts = ({ method, headers }) => {
    if (method === 'PATCH') stuck ??= headers
    return stuck === headers
  }
  expect(await run('off', 'pay', '--hold')).toMatchObject({ code: 0, err: expect.stringContaining('was resent') })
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

test('requests that waited at a hung node do not end a kill switch that came later', async () => {
  const { mesh } = await startService({ isBalanced: false })
  const [healthy, hung] = [mesh.node(0), mesh.node(1)]
  const headers = { 'x-api-key': adminKey, 'content-type': 'application/json' }
  process.kill(hung.pid, 'SIGSTOP')
  // There are so many that the node learns of the kill switch before it has read them all.
  const waiting = Array.from({ length: 40 }, () =>
    request(`${hung.url}/flags/pay`, { method: 'PATCH', headers, agent: false }).end('{"enabled":true}'),
  )
  await Promise.all(waiting.map((one) => once(one, 'finish')))
  await call(healthy, 'PATCH', '/flags/pay?hold=true', { enabled: false })
  process.kill(hung.pid, 'SIGCONT')
  await Promise.all(waiting.map(async (one) => (await once(one, 'response'))[0].resume()))
  for (const node of [healthy, hung]) expect((await call(node, 'GET', '/flags/pay')).body.enabled).toBe(false)
  await expect.poll(async () => (await call(hung, 'PATCH', '/flags/pay', { enabled: true })).body.enabled).toBe(true)
})

test.each([[['pay']], [['pay', 'search']]])('on %j fails if a later kill switch keeps a flag off', async (keys) => {
  const { mesh, balancer } = await startService({ isBalanced: false })
  await call(balancer, 'POST', '/flags', { key: 'search' })
  const sent = Promise.withResolvers<void>()
  balancer.choose = ({ method }) => {
    if (method !== 'PATCH') return 0
    process.kill(mesh.node(1).pid, 'SIGSTOP')
    sent.resolve()
    return 1
  }
  const on = runMain(['on', ...keys, '-e', 'production'], { FLAGS_URL: balancer.url, FLAGS_API_KEY: adminKey })
  await sent.promise
  await call(mesh.node(0), 'PATCH', '/flags/pay?hold=true&environment=production', { enabled: false })
  process.kill(mesh.node(1).pid, 'SIGCONT')
  expect(await on).toMatchObject({ code: 1, err: expect.stringContaining('still off') })
})

test('on does not end a kill switch that was pulled while its first read was stuck', async () => {
  const { mesh, balancer } = await startService({ isBalanced: false })
  const stuck = Promise.withResolvers<void>()
  balancer.intercepts = () => {
    stuck.resolve()
    return true
  }
  const turnOn = () => runMain(['on', 'pay'], { FLAGS_URL: balancer.url, FLAGS_API_KEY: adminKey })
  const early = turnOn()
  await stuck.promise
  await call(mesh.node(0), 'PATCH', '/flags/pay?hold=true', { enabled: false })
  balancer.intercepts = () => false
  expect(await early).toMatchObject({ code: 1, err: expect.stringContaining('after this command started') })
  expect((await call(balancer, 'GET', '/flags/pay')).body.enabled).toBe(false)
  expect(await turnOn()).toMatchObject({ code: 0 })
})

test.each([
  ['on pay', 'PATCH'],
  ['set pay enabled=true', 'PATCH'],
  ['set pay enabled=true', 'GET'],
])('%s fails if a kill switch overtakes its %s in the proxy', async (command, delayedMethod) => {
  const { mesh, balancer } = await startService({ isBalanced: false })
  const run = () => runMain(command.split(' '), { FLAGS_URL: balancer.url, FLAGS_API_KEY: adminKey })
  const { promise: resent, resolve: onResent } = Promise.withResolvers<void>()
  let isFirst = true
  balancer.delay = async ({ method }) => {
    if (method !== delayedMethod) return
    if (!isFirst) return onResent()
    isFirst = false
    await call(mesh.node(0), 'PATCH', '/flags/pay?hold=true', { enabled: false })
    if (method === 'GET') await resent
  }
  expect(await run()).toMatchObject({ code: 1, err: expect.stringContaining('still off') })
  expect((await call(balancer, 'GET', '/flags/pay')).body.enabled).toBe(false)
  expect(await run()).toMatchObject({ code: 0 })
  expect((await call(balancer, 'GET', '/flags/pay')).body.enabled).toBe(true)
})

test('apply --turn-on warns about a kill switch that overtakes its plan', async () => {
  const { mesh, balancer } = await startService({ count: 1, isBalanced: false })
  const kill = () => call(mesh.node(0), 'PATCH', '/flags/pay?hold=true', { enabled: false })
  await kill()
  balancer.delay = async ({ headers }) => {
    if (headers['if-match']) await kill()
  }
  const file = join(temporaryFolder(), 'pay.json')
  writeFileSync(file, '{"key": "pay", "enabled": true}')
  const env = { FLAGS_URL: balancer.url, FLAGS_API_KEY: adminKey }
  expect((await runMain(['apply', '-f', file, '--turn-on', '--yes'], env)).out).toContain('stays off')
  expect((await call(balancer, 'GET', '/flags/pay')).body.enabled).toBe(false)
})
