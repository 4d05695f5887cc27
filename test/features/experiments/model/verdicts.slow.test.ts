import { expect, test } from 'vitest'
import { createVisited, ids, split } from './visits.ts'

test('a verdict names each variation, and those without a result', async () => {
  const { call, visit } = await createVisited()
  const names = ['old', 'a', 'b', 'c']
  const weights = names.map((variation) => ({ variation, weight: 2_500 }))
  const experiment = { control: 'old', events: [{ name: 'signup', kind: 'conversion', better: 'up' }] }
  const variations = Object.fromEntries(names.map((name) => [name, name]))
  const fallthrough = { rollout: { weights } }
  const flag = { key: 'form', type: 'string', variations, offVariation: 'old', enabled: true, fallthrough, experiment }
  await call('POST', '/flags', flag)
  await visit('form', 'signup', ids(0, 10_000), { old: 30, a: 20, b: 10, c: 30 })
  const { verdict } = await call<{ verdict: string }>('GET', '/flags/form/experiment')
  expect(verdict).toMatch(
    /^"a" is worse than "old": "signup" is [\d.]+ to [\d.]+ points lower\. "b" is worse than "old": "signup" is [\d.]+ to [\d.]+ points lower\. No significant difference for "c" yet. If there is one, it is at most [\d.]+ points\. The experiment has not covered all days of a week yet\.$/,
  )
})

test('a verdict on values refers to the average subject', async () => {
  const { call } = await createVisited()
  const experiment = { control: 'off', events: [{ name: 'revenue', kind: 'value', better: 'up', cap: 100 }] }
  const flag = { key: 'price', enabled: true, fallthrough: { rollout: { weights: split(5_000) } }, experiment }
  await call('POST', '/flags', flag)
  const contexts = ids(0, 1_000).map((targetingKey) => ({ targetingKey }))
  const requests = contexts.map((context) => ({ flagKey: 'price', context }))
  const { results } = await call<{ results: { variation: string }[] }>('POST', '/evaluate/batch', { requests })
  const worth = (index: number) => (results[index]?.variation === 'on' ? 14 : 10) + (index % 7)
  const events = contexts.map((context, index) => ({ event: 'revenue', context, value: worth(index) }))
  await call('POST', '/track', { events })
  const { verdict } = await call<{ verdict: string }>('GET', '/flags/price/experiment')
  expect(verdict).toMatch(/^"on" is better than "off": "revenue" is [\d.]+ to [\d.]+ higher per user\./)
})
