// @module-tag heavy

import { once } from 'node:events'
import { connect } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { encodeRequest, type Request } from '../../../bench/support/send-requests.ts'
import { createHeaders } from '../../../bench/support/traffic.ts'
import { collectGarbage } from '../../support/collect-garbage.ts'
import { adminKey, createGuardedTestbed } from '../access-keys.ts'

const cookie = 'c'.repeat(14_000)
const ofrep = '/ofrep/v1/evaluate/flags'
const identifying = ['user-agent', 'flags-instance', 'unleash-appname', 'unleash-connection-id', 'if-none-match']
const post = (path: string, id: string): Request => ({ path, body: { context: { targetingKey: id } } })

const requests: Record<string, (id: string) => Request> = {
  'all flags': (id) => post(ofrep, id),
  'a missing flag': (id) => post(`${ofrep}/${id}`, id),
  'an identified client': (id) => ({ ...post(ofrep, id), headers: { accept: `application/json;client=${id}` } }),
  'an environment in a header': (id) => ({ ...post(ofrep, id), headers: { 'flags-environment': id } }),
  'a user in the URL': (id) => ({ method: 'GET', path: `/flags/tested/evaluate?user_id=${id}` }),
  'an Unleash app': (id) => ({ method: 'GET', path: `/api/frontend?userId=${id}` }),
}

test.for(Object.entries(requests))('what a node remembers does not keep the request: %s', async ([, create]) => {
  const trustedProxies = [{ address: '127.0.0.1', prefixBits: 32 }]
  const { app, as, makeKey } = await createGuardedTestbed({ trustedProxies }, { instrument: undefined })
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  await as(adminKey, 'POST', '/flags', { key: 'tested', rolloutPercentage: 50, experiment })
  const key = await makeKey({ role: 'evaluate', browser: true, rateLimit: 0 })
  const socket = connect(Number(new URL(await app.listen({ host: '127.0.0.1', port: 0 })).port), '127.0.0.1')
  onTestFinished(() => void socket.destroy())

  async function measureHeapAfter(first: number, end: number): Promise<number> {
    for (let index = first; index < end; index++) {
      // V8 copies substrings with fewer than 13 characters.
      const id = `a-long-identifier-${index}`
      const request = create(id)
      const own = Object.fromEntries(identifying.map((name) => [name, id]))
      const common = { cookie, 'content-type': 'application/json', 'x-api-key': key }
      const headers = { ...createHeaders('browser', 3 * index), ...own, ...common, ...request.headers }
      socket.write(encodeRequest({ ...request, headers }))
      expect(String(await once(socket, 'data'))).toMatch(/^HTTP\/1.1 200|FLAG_NOT_FOUND/)
    }
    collectGarbage()
    return process.memoryUsage().heapUsed
  }
  const before = await measureHeapAfter(0, 20)
  expect(((await measureHeapAfter(20, 1_020)) - before) / 1_000).toBeLessThan(cookie.length / 3)
})
