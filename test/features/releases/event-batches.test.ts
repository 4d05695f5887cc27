import { setImmediate } from 'node:timers/promises'
import { afterEach, expect, test, vi } from 'vitest'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { adminKey } from '../../http/access-keys.ts'
import { releasesOf } from '../../support/in-memory/features.ts'

afterEach(() => void vi.restoreAllMocks())

const bodies = {
  '/track': (users: string[]) => ({
    events: users.map((targetingKey) => ({ event: 'error', context: { targetingKey } })),
  }),
  '/v1/data/collector': (users: string[]) => ({
    events: users.map((userKey) => ({ kind: 'tracking', key: 'error', userKey })),
  }),
  '/ld/bulk': (users: string[]) =>
    users.map((key) => ({ kind: 'custom', key: 'error', context: { kind: 'user', key } })),
}

test.for(Object.entries(bodies))('a guard never judges half of a batch sent to %s', async ([url, toBody]) => {
  const { run, beds } = await createMeshToAsk(0)
  const { app, catalog } = beds[0]!
  const headers = { 'x-api-key': adminKey }
  const post = (url: string, payload: object) => app.inject({ method: 'POST', url, payload, headers })
  await run('create', 'pay')
  await run(...'release pay --steps 50 100 --every 1h --guard error'.split(' '))
  // Every user hits the error, so the feature is harmless. Its users just happen to come first in the batch.
  const users: string[] = []
  for (let user = 0; user < 100; user++) {
    const targetingKey = `user-${user}`
    const { value } = (await post('/evaluate', { flagKey: 'pay', context: { targetingKey } })).json()
    users[value ? 'unshift' : 'push'](targetingKey)
  }

  // On a machine this slow, long work pauses after almost every event.
  let nowMs = performance.now()
  vi.spyOn(performance, 'now').mockImplementation(() => (nowMs += 2))
  let isCounted = false
  const sent = post(url, toBody(users)).finally(() => (isCounted = true))
  while (!isCounted) await Promise.all([releasesOf(catalog).checkRollouts(), setImmediate()])
  expect((await sent).statusCode).toBeLessThan(300)

  expect(catalog.flags.get('default', 'pay')?.enabled).toBe(true)
  const [{ served, control, fires }] = (await app.inject({ url: '/guards', headers })).json().rollouts[0].guards
  expect({ errors: served.x + control.x, fires }).toEqual({ errors: 100, fires: false })
})
