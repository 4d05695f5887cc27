import { expect, test } from 'vitest'
import { PageSubjects, pageNetworksMax, pageSubjectsPerHourMax } from '../../../src/counters/metering/page-subjects.ts'
import { adminKey, createGuardedTestbed } from '../../http/access-keys.ts'

const hourMs = 3_600_000

test('each client address reports a few subjects an hour; an IPv6 address stands for its /64', () => {
  const pages = new PageSubjects()
  const admitted = (address: string, nowMs = 0, from = 'u') =>
    Array.from({ length: 10 }, (_, i) => pages.admit(address, `${from}${i}`, nowMs)).filter(Boolean).length
  expect(admitted('192.0.2.1')).toBe(pageSubjectsPerHourMax)
  expect(admitted('192.0.2.1', hourMs - 1, 'v')).toBe(0)
  expect(pages.admit('192.0.2.1', 'u0', hourMs - 1)).toBe(true)
  expect(admitted('192.0.2.1', hourMs, 'v')).toBe(pageSubjectsPerHourMax)
  expect(admitted('2001:db8:1:2::3', hourMs)).toBe(pageSubjectsPerHourMax)
  expect(admitted('2001:db8:1:2:ffff::4', hourMs, 'v')).toBe(0)
})

test('beyond the maximum number of addresses, a node forgets the oldest ones', () => {
  const pages = new PageSubjects()
  const total = 4 * pageNetworksMax
  for (let i = 0; i < total; i++) pages.admit(`address-${i}`, 'u', 0)
  const admitOthers = (index: number) =>
    Array.from({ length: pageSubjectsPerHourMax }, (_, i) => pages.admit(`address-${index}`, `v${i}`, 0))
  expect(admitOthers(0)).not.toContain(false)
  expect(admitOthers(total - pageNetworksMax / 8)).toEqual([true, true, false])
})

const guards = JSON.parse('[{"event": "error", "against": "off", "then": "off"}]')
const weights = [
  { variation: 'on', weight: 5_000 },
  { variation: 'off', weight: 5_000 },
]
const users = Array.from({ length: 800 }, (_, i) => ({ targetingKey: `invented-${i}` }))

/**
 * Evaluates the flag for many users, reports an error for each one with "on", and returns whether the guard would fire.
 */
async function report(key: object, environment = 'default') {
  const { as, makeKey } = await createGuardedTestbed()
  const experiment = { control: 'off', events: [{ name: 'error', kind: 'conversion', better: 'down' }] }
  const created = {
    key: 'checkout',
    enabled: true,
    offVariation: 'off',
    experiment,
    fallthrough: { rollout: { weights, guards } },
  }
  expect(await as(adminKey, 'POST', '/flags', created)).toMatchObject({ status: 201 })
  const secret = await makeKey({ role: 'evaluate', ...key })
  const query = `environment=${environment}`
  const requests = users.map((context) => ({ flagKey: 'checkout', context }))
  const { results } = (await as(secret, 'POST', `/evaluate/batch?${query}`, { requests })).json as {
    results: { variation: string }[]
  }
  const served = users.filter((_, i) => results[i]?.variation === 'on')
  expect(served.length).toBeGreaterThan(300)
  const events = served.map((context) => ({ event: 'error', context, exposure: { flag: 'checkout', variation: 'on' } }))
  expect((await as(secret, 'POST', `/track?${query}`, { events })).status).toBe(202)
  const found = (await as(adminKey, 'GET', '/flags/checkout/guards')).json as { guards: { fires: boolean }[] }
  const { subjects } = (await as(adminKey, 'GET', '/flags/checkout/experiment')).json as { subjects: number }
  return { fires: found.guards.some(({ fires }) => fires), subjects }
}

test.each<[who: string, key: object, environment: string, fires: boolean, subjects: number]>([
  ['a server', {}, 'default', true, 800],
  ['a visitor of a page', { browser: true }, 'default', false, 800],
  ['a key for an environment that no flag names', { environments: ['qa'] }, 'qa', false, 0],
])('what invented users do to a guard and to an experiment: %s', async (_who, key, environment, fires, subjects) => {
  expect(await report(key, environment)).toEqual({ fires, subjects })
})

test('pages cannot report events that begin with "server:", so flags can exclude them', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  const events = [{ name: 'server:error', kind: 'conversion', better: 'down' }]
  const fallthrough = { rollout: { weights } }
  await as(adminKey, 'POST', '/flags', { key: 'f', enabled: true, experiment: { control: 'off', events }, fallthrough })
  const body = { events: [{ event: 'server:error', context: { targetingKey: 'u' } }] }
  const report = async (key: object) =>
    (await as(await makeKey({ role: 'evaluate', ...key }), 'POST', '/track', body)).json
  expect(await report({ browser: true })).toMatchObject({ taken: 0, unknownEvent: 1 })
  expect(await report({})).toMatchObject({ taken: 1, unknownEvent: 0 })
})
