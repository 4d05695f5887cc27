import type { Condition, Json, Operator } from '../../src/evaluation/model/model.ts'

const a = { var: 'a' }
const expressions: Json[] = [
  { '!': { missing: ['a', 'b.a'] } },
  ...[1, 2].map((count) => ({ missing_some: [count, ['a', 'b.a']] })),
  ...['==', '!=', '===', '<', '>='].flatMap((name) => [5, '5', false].map((value) => ({ [name]: [a, value] }))),
  { in: [a, [5, 'pro']] },
]
const comparisons: [Operator, Json][] = [
  ['goff:eq', 5],
  ['goff:lt', '6'],
  ['unleash:IN', '5'],
  ['unleash:NUM_EQ', '5'],
  ['unleash:NUM_LT', '5'],
  ['unleash:SEMVER_GT', '1.0.0'],
  ['launchdarkly:in', 5],
  ['launchdarkly:lessThan', 6],
  ['launchdarkly:semVerGreaterThan', '1.0.0'],
]

/** Clients must evaluate each of these for each of `ordinaryContexts` without a node. */
export const importedConditions: readonly Condition[] = [
  ...expressions.map((jsonLogic) => ({ jsonLogic })),
  ...comparisons.map(([op, value]) => ({ attribute: 'a', op, values: [value] })),
]

/** These never need a node, whatever the attribute's value. */
export const exactConditions: readonly Condition[] = [
  { jsonLogic: { missing: 'a' } },
  { attribute: 'a', op: 'unleash:STR_STARTS_WITH', values: ['TR', '[obj'], caseInsensitive: true },
  { attribute: 'a', op: 'unleash:STR_ENDS_WITH', values: ['1'] },
  { attribute: 'a', op: 'unleash:STR_CONTAINS', values: ['.', ','] },
  { attribute: 'a', op: 'unleash:REGEX', values: ['^\\d*$'] },
]

const scalars = [null, true, false, 0, 5, -2.5, 12345, '', '5', '5.0', '1.2.3', 'true', 'pro', 'India', 'Аня']
export const ordinaryContexts: readonly Record<string, Json>[] = [
  {},
  { b: { a: 5 } },
  { a: 5, b: {} },
  { a: 5, b: null },
  ...scalars.map((a) => ({ a, b: { a } })),
]
