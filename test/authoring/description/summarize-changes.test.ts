import { expect, test } from 'vitest'
import {
  changeVerb,
  describeEnvironmentEntry,
  describeScheduledEntry,
} from '../../../src/authoring/description/entry-text.ts'
import { summarizeChanges } from '../../../src/authoring/description/summarize-changes.ts'

const share = (weight: number) => [
  { variation: 'on', weight },
  { variation: 'off', weight: 10_000 - weight },
]
const time = (at: string) => at.slice(0, 10)
const step = (day: number, weight: number) => ({ at: `2027-01-0${day}T00:00:00Z`, weights: share(weight) })
const flagWith = (rollout: object, rules: readonly object[] = []) => ({
  ...{ key: 'pay', enabled: true, variations: { on: true, off: false }, rules },
  fallthrough: { rollout: { weights: share(1_000), ...rollout } },
})
const summaryOf = (before: object, after: object) =>
  summarizeChanges(before, after, { atMs: Date.parse('2027-01-03'), time }).map(({ summary }) => summary)
const guard = JSON.parse('{"event": "error", "against": "off", "better": "down", "then": "pause"}')
const rule = (country: string) => ({
  if: { attribute: 'country', op: 'in', values: [country] },
  serve: { variation: 'on' },
})

test.each([
  ['Added a guard: pause if error events increase', {}, { guards: [guard] }],
  [
    'Removed a guard: pause if error events increase by more than 20%',
    { guards: [{ ...guard, worseBy: { relative: 0.2 } }] },
    {},
  ],
  ['Scheduled 100% for 2027-01-05', { schedule: [step(4, 5_000)] }, { schedule: [step(4, 5_000), step(5, 10_000)] }],
  ['Scheduled 2 steps (50% → 100%), starting 2027-01-04', {}, { schedule: [step(4, 5_000), step(5, 10_000)] }],
  ['Everyone gets 25% on and 75% off instead of 10% on and 90% off', {}, { weights: share(2_500) }],
  // A stop stores the percentage of the step that has passed, which changes nothing for users.
  ['Canceled 100% for 2027-01-04', { schedule: [step(2, 5_000), step(4, 10_000)] }, { weights: share(5_000) }],
])('a change of a rollout reads "%s"', (summary, before, after) => {
  expect(summaryOf(flagWith(before), flagWith(after))).toEqual([summary])
})

test('a flag that goes on has no former percentages, because no user had them', () => {
  const off = { ...flagWith({ weights: share(10_000) }), enabled: false }
  expect(summaryOf(off, flagWith({}))).toEqual(['Switch: off → on', 'Everyone gets 10% on and 90% off'])
})

test('only a flag with rules has "Everyone else"', () => {
  const rules = [rule('DE')]
  expect(summaryOf(flagWith({}, rules), flagWith({ weights: share(0) }, rules))).toEqual([
    'Everyone else gets off instead of 10% on and 90% off',
  ])
})

test.each([
  ['Added rule 2: if country is one of "FR", serve on', ['DE'], ['DE', 'FR']],
  ['Removed rule 1: if country is one of "DE", serve on', ['DE', 'FR'], ['FR']],
  ['Changed rule 1: if country is one of "DE", serve on → if country is one of "AT", serve on', ['DE'], ['AT']],
])('a change of rules reads "%s"', (summary, before, after) => {
  expect(summaryOf(flagWith({}, before.map(rule)), flagWith({}, after.map(rule)))).toEqual([summary])
})

const entry = {
  kind: 'protection',
  namespace: 'default',
  key: 'production',
  change: 'created',
  beforeVersion: null,
  before: null,
} as const

test.each([
  ['production now requires 1 approval', { after: { approvals: 1 } }],
  ['production no longer requires approval', { before: { approvals: 1 }, after: null }],
  [
    'production in shop is frozen from 2027-01-01 until 2027-01-03',
    { namespace: 'shop', after: { frozen: { from: '2027-01-01', until: '2027-01-03' } } },
  ],
  ['New keys in shop must match [a-z]+', { namespace: '', key: 'shop', after: { keyPattern: '[a-z]+' } }],
  [
    'New percentages in shop use the algorithm flagd',
    { namespace: '', key: 'shop', after: { defaultAlgorithm: 'flagd' } },
  ],
  ['Environment production created', { kind: 'environment', after: {} }],
])('the audit log says "%s"', (sentence, parts) => {
  expect(describeEnvironmentEntry({ ...entry, ...parts }, time)).toBe(sentence)
})

test('an undo restores a deleted flag, and rolls back a changed one', () => {
  const undo = { ...entry, kind: 'flag', change: 'rolledBack', after: {} } as const
  expect([changeVerb(undo), changeVerb({ ...undo, beforeVersion: '1' })]).toEqual(['restored', 'rolled back'])
})

test('a scheduled step says what it has changed', () => {
  const next = step(2, 5_000)
  const logged = {
    ...entry,
    kind: 'flag',
    version: '1',
    beforeVersion: '1',
    at: next.at,
    after: flagWith({ schedule: [next] }),
  }
  expect(describeScheduledEntry(logged)).toEqual([{ environment: undefined, summary: 'On for 10% → On for 50%' }])
})
