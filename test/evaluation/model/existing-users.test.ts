import { expect, test } from 'vitest'
import { addExistingUsersRules, takesVariationAway } from '../../../src/evaluation/model/existing-users.ts'

const weights = (a: number, b: number) => [
  { variation: 'a', weight: a },
  { variation: 'b', weight: b },
  { variation: 'off', weight: 10_000 - a - b },
]
const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] } as const
const former = (a: number, b: number, isCompared = false) => ({
  flag: { key: 'f', ...(isCompared && { experiment }) },
  targeting: { offVariation: 'off', fallthrough: { rollout: { weights: weights(a, b) } } },
  weights: weights(a, b),
})

test.each([
  ['a smaller share', former(5_000, 0), weights(1_000, 0), true],
  ['a larger share', former(1_000, 0), weights(5_000, 0), false],
  ['a share that moves to other users', former(1_000, 1_000), weights(5_000, 1_000), true],
  ['a larger share in an experiment', former(1_000, 0, true), weights(5_000, 0), true],
  ['the same shares', former(1_000, 1_000, true), weights(1_000, 1_000), false],
])('users lose their variation by %s: case %#', (_name, before, after, expected) => {
  expect(takesVariationAway(before, after)).toBe(expected)
})

test('a release keeps stored variations except the off variation, and an experiment keeps all', () => {
  const kept = (isCompared: boolean) => {
    const rules = addExistingUsersRules(former(2_000, 0, isCompared), 'assigned', '')
    return rules.map(({ id }) => id)
  }
  expect([kept(false), kept(true)]).toEqual([['keep-a'], ['keep-a', 'keep-off']])
})
