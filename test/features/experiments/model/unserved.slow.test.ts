import { expect, test } from 'vitest'
import { createVisited, ids, split } from './visits.ts'

test('events of subjects who were never served do not narrow the interval around a smaller difference', async () => {
  const { call, visit } = await createVisited()
  const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }
  const fallthrough = { rollout: { weights: split(5_000) } }
  await call('POST', '/flags', { key: 'cart', enabled: true, fallthrough, experiment })
  await visit('cart', 'purchase', ids(0, 20_000), { on: 30, off: 20 })
  for (let from = 20_000; from < 40_000; from += 1_000) {
    const contexts = ids(from, from + 1_000).map((targetingKey) => ({ targetingKey }))
    await call('POST', '/track', { events: contexts.map((context) => ({ event: 'purchase', context })) })
  }
  const { events } = await call<{ events: { variations: { difference?: { low: number; high: number } }[] }[] }>(
    'GET',
    '/flags/cart/experiment',
  )
  const { low, high } = events[0]!.variations[0]!.difference!
  expect(low).toBeLessThan(0.1)
  expect(high).toBeGreaterThan(0.1)
})
