import { expect, test } from 'vitest'
import { lintFlag, lintSegment } from '../../../src/authoring/warnings/warnings.ts'
import { parseFlag, parseSegment } from '../../../src/evaluation/compile/check/parse.ts'
import { othersIn } from '../testbed.ts'

/** Returns the messages of all warnings about a flag. */
function warned(more: object): string[] {
  return lintFlag(parseFlag('default', { key: 'f', enabled: true, ...more }), othersIn([])).map(
    ({ message }) => message,
  )
}

const segmentOf = (more: object) =>
  lintSegment(parseSegment('default', { key: 's', ...more })).map(({ message }) => message)

test.each([
  [{ rolloutPercentage: 0.25 }, '"on" goes to 0.25 % of the users. For 25 %, set the percentage 25.'],
  [
    { environments: { qa: { rolloutPercentage: 0.5 } } },
    '"on" goes to 0.5 % of the users. For 50 %, set the percentage 50.',
  ],
  [{ rolloutPercentage: 0 }, undefined],
  [{ rolloutPercentage: 1 }, undefined],
  [{ rolloutPercentage: 99.75 }, undefined],
])('%j, which can be a fraction, warns: %s', (settings, message) => {
  expect(warned(settings)).toEqual(message ? [message] : [])
})

test('a percentage below 1 of a flag without an off variation causes a warning, unless a schedule continues it', () => {
  const weights = [50, 9_950].map((weight, index) => ({ variation: ['a', 'b'][index], weight }))
  const flag = (more: object) => ({
    type: 'string',
    variations: { a: 'a', b: 'b' },
    fallthrough: { rollout: { weights, ...more } },
  })
  expect(warned(flag({}))).toEqual(['"a" goes to 0.5 % of the users. For 50 %, set the percentage 50.'])
  expect(warned(flag({ schedule: [{ at: '2027-01-01T00:00:00Z', weights }] }))).toEqual([])
})

const advice = (single: string) => `as one value. Separate several values with commas. For one value, use ${single}.`

test.each([
  ['in', ['DE AT'], `compares country with "DE AT" ${advice('eq ("is")')}`],
  ['notIn', ['Berlin,Wien'], `compares country with "Berlin,Wien" ${advice('neq ("is not")')}`],
  ['in', ['a', '10.0.0.0/8'], 'compares country with the text "10.0.0.0/8". To match more, use cidr.'],
  ['neq', ['2001:db8::/32'], 'compares country with the text "2001:db8::/32". To match more, use cidr.'],
  [
    'eq',
    ['*@example.org'],
    'compares country with the text "*@example.org". To match more, use startsWith, endsWith or contains.',
  ],
  ['endsWith', ['*.org'], 'compares country with the text "*.org". Remove the *, which is not a wildcard here.'],
  [
    'matches',
    ['/^d/i'],
    'compares country with the text "/^d/i". Remove the slashes, which are part of the pattern. To ignore case, begin it with (?i).',
  ],
  ['endsWith', ['.org '], '".org " begins or ends with a space. Remove the space.'],
  ['in', ['DE', ' AT'], '" AT" begins or ends with a space. Remove the space.'],
  ['contains', [' pro '], undefined],
  ['matches', ['^/shop/'], undefined],
  ['cidr', ['10.0.0.0/8'], undefined],
  ['eq', ['*'], undefined],
  ['in', ['DE AT', 'CH'], undefined],
  ['in', ['New York'], undefined],
  ['in', ['Acme, Inc.'], undefined],
  ['in', ['DE'], undefined],
  ['eq', ['DE AT'], undefined],
])('the condition country %s %j warns: %s', (op, values, message) => {
  const condition = { attribute: 'country', op, values }
  const rules = [{ if: { all: [condition] }, serve: { variation: 'on' } }]
  const fallthrough = { variation: 'off' }
  for (const warnings of [warned({ rules, fallthrough }), segmentOf({ if: condition })])
    expect(warnings).toEqual(message === undefined ? [] : [message])
})

test('a segment with a single user that looks like several causes a warning', () => {
  expect(segmentOf({ included: ['u1 u2'] })).toEqual(['has one user, "u1 u2". Separate several users with commas.'])
  expect(segmentOf({ included: ['u1', 'u2'] })).toEqual([])
})

test('a user with a space at the end, in a copied list, causes a warning', () => {
  const message = '"u2 " begins or ends with a space. Remove the space.'
  expect(segmentOf({ included: ['u1', 'u2 '] })).toEqual([message])
  expect(segmentOf({ included: ['u1'], excluded: ['u3', 'u2 '] })).toEqual([message])
})

test('the attribute user_id causes a warning, because evaluations by GET set targetingKey', () => {
  const rules = [{ if: { attribute: 'user_id', op: 'eq', values: ['7'] }, serve: { variation: 'on' } }]
  const message = expect.stringContaining('For the user, use targetingKey.')
  const fallthrough = { variation: 'off' }
  expect(warned({ rules, fallthrough })).toEqual([message])
  expect(warned({ overrides: { user_id: { 7: 'on' } }, fallthrough })).toEqual([message])
  expect(warned({ overrides: { targetingKey: { 7: 'on' } }, fallthrough })).toEqual([])
})

test.each([
  ['appVersion', 'gte', 2.4, 'semverGte'],
  ['os_version', 'lt', 17.5, 'semverLt'],
  ['schemaVersion', 'gte', 3, undefined],
  ['price', 'gte', 2.4, undefined],
])('%s %s %d warns if it compares a version as a number', (attribute, op, value, operator) => {
  const rules = [{ if: { attribute, op, values: [value] }, serve: { variation: 'on' } }]
  const message = `compares ${attribute} as a number, which a version such as 2.10.0 never is. For versions, use ${operator}.`
  expect(warned({ rules, fallthrough: { variation: 'off' } })).toEqual(operator ? [message] : [])
})

test.each([
  ['after', 1_735_689_600, true],
  ['before', '1735689600', true],
  ['after', 1_735_689_600_000, false],
  ['after', '2025-01-01', false],
  ['after', 0, false],
  ['gt', 1_735_689_600, false],
])('%s %j warns if it is a time in seconds', (op, value, isWarned) => {
  const rules = [{ if: { attribute: 'signup', op, values: [value] }, serve: { variation: 'on' } }]
  const message = 'compares signup with 1735689600 milliseconds, a time in 1970. For seconds, append 000.'
  expect(warned({ rules, fallthrough: { variation: 'off' } })).toEqual(isWarned ? [message] : [])
})
