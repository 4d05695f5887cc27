import { expect, test } from 'vitest'
import { clientFamily } from '../../../src/counters/metering/flag-tally.ts'
import { FrequentNames } from '../../../src/counters/metering/frequent-names.ts'
import { createTestbed } from '../../http/testbed.ts'
import { createMemoryUsage } from '../../support/in-memory/usage.ts'

const now = () => ({ monotonicMs: performance.now(), wallMs: Date.now() })

/** Returns the counts of the next flush by their labels. */
function counted(usage: ReturnType<typeof createMemoryUsage>): Record<string, number> {
  const rows = usage.evaluations
    .pending(now())
    .map(({ cell: { namespace, environment, flag, variation, reason }, count }) => [
      [namespace, environment, flag, variation, reason].join(' '),
      count,
    ])
  return Object.fromEntries(rows)
}

test('every way to evaluate a flag is counted by flag, environment, variation and reason, with the clients that asked', async () => {
  const usage = createMemoryUsage()
  const { send } = await createTestbed({}, { usage })
  await send('POST', '/flags', { key: 'f', enabled: true, environments: { qa: { enabled: false } } })
  const agent = { 'user-agent': 'okhttp/4.12.0' }
  await send('GET', '/flags/f/evaluate?user_id=u', undefined, agent)
  await send('POST', '/evaluate', { flagKey: 'f', context: {} }, agent)
  await send('POST', '/evaluate/batch', { requests: [{ flagKey: 'f' }, { flagKey: 'f' }] }, agent)
  await send('POST', '/ofrep/v1/evaluate/flags/f', { context: { targetingKey: 'u' } }, agent)
  await send('POST', '/ofrep/v1/evaluate/flags', { context: { targetingKey: 'u' } }, agent)
  await send('GET', '/features?user=u', undefined, agent)
  await send('GET', '/flags/f/evaluate?environment=qa', undefined, { 'user-agent': 'curl/8.5.0' })
  expect(counted(usage)).toEqual({
    'default default f on STATIC': 7,
    'default default f okhttp CLIENT': 1,
    'default qa f off DISABLED': 1,
    'default qa f curl CLIENT': 1,
  })
})

test('an explanation is for a person, and does not count as an evaluation', async () => {
  const usage = createMemoryUsage()
  const { send } = await createTestbed({}, { usage })
  await send('POST', '/flags', { key: 'f' })
  const requests = [{ flagKey: 'f' }, { flagKey: 'missing' }]
  for (const request of requests) await send('POST', '/evaluate?explain=true', request)
  expect((await send('POST', '/evaluate/batch?explain=true', { requests })).json).toMatchObject({
    results: [{ steps: [{ at: 'enabled' }] }, { code: 'FLAG_NOT_FOUND' }],
  })
  expect(counted(usage)).toEqual({})
})

test('flags that are asked for and are not there are counted by name once they come again', async () => {
  const usage = createMemoryUsage()
  const { send } = await createTestbed({}, { usage })
  await send('GET', '/flags/nwe-checkout/evaluate')
  await send('POST', '/evaluate', { flagKey: 'nwe-checkout' })
  await send('POST', '/ofrep/v1/evaluate/flags/nwe-checkout', { context: { targetingKey: 'u' } })
  await send('GET', '/flags/made-up/evaluate')
  expect(counted(usage)).toEqual({ 'default default nwe-checkout  FLAG_NOT_FOUND': 3 })
})

test('a typo shows among a million names that are made up, which take no more room', () => {
  const names = new FrequentNames()
  const drained = new Map<string, number>()
  let drains = 0
  for (let i = 0; i < 100_000; i++) {
    names.add(`made-up-${i}`)
    if (i % 20 === 0) names.add('typo')
    if (i % 10_000 === 9_999) {
      names.drain((name, count) => drained.set(name, (drained.get(name) ?? 0) + count))
      drains++
    }
  }
  expect(drained.get('typo')).toBeGreaterThan(4_000)
  expect(drained.size).toBeLessThan(10 * drains)
  expect([...drained.values()].reduce((sum, count) => sum + count, 0)).toBeGreaterThan(104_000)
})

test.each([
  ['okhttp/4.12.0', 'okhttp'],
  ['flags-mesh-client/1.2.3 (node 26)', 'flags-mesh-client'],
  ['Mozilla/5.0 (X11; Linux x86_64) AppleWebKit/537.36 (KHTML, like Gecko) Chrome/126.0.0.0 Safari/537.36', 'Chrome'],
  ['Mozilla/5.0 (Macintosh) AppleWebKit/605.1.15 (KHTML, like Gecko) Version/17.5 Safari/605.1.15', 'Safari'],
  ['', 'unknown'],
])('the client %s is of the family %s', (userAgent, family) => {
  expect(clientFamily(userAgent)).toBe(family)
})
