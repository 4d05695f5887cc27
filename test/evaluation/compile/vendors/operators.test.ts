import { beforeEach, expect, test } from 'vitest'
import { provideAllLibraries } from '../../../../src/evaluation/compile/all-libraries.ts'
import { CompileError } from '../../../../src/evaluation/compile/compilation.ts'
import { resolveOperator } from '../../../../src/evaluation/compile/conditions/operators.ts'
import { resetItemSteps } from '../../../../src/evaluation/compile/deciding.ts'
import { vendorRules } from '../../../../src/evaluation/compile/vendors/vendor-rules.ts'
import type { Json, Operator } from '../../../../src/evaluation/model/model.ts'

provideAllLibraries()
beforeEach(resetItemSteps)

type Row = [op: Operator, values: Json[], holds: unknown[], fails: unknown[], caseInsensitive?: boolean]

const missing = [undefined, null]
const noonMs = Date.parse('2030-01-01T12:00:00Z')

/** The operators of other servers, which imported flags keep. The last values are missing attributes. */
const rows: Row[] = [
  ['unleash:IN', ['a', '7', 'true'], ['a', 7, true], ['A', ' a', 'b', ...missing]],
  ['unleash:STR_STARTS_WITH', [' ab ', ''], ['abc', 'ab'], ['ABc', 'xab', '', ...missing]],
  ['unleash:STR_ENDS_WITH', ['BC'], ['abc', 'xBc'], ['bcd', ...missing], true],
  ['unleash:STR_CONTAINS', ['b', '1'], ['abc', 21], ['B', ...missing]],
  ['unleash:NUM_EQ', ['5'], [5, '5', '5.0'], [4, 'x', ...missing]],
  ['unleash:NUM_GT', ['5'], [6, '5.1'], [5, 4, 'x', ...missing]],
  ['unleash:NUM_GTE', ['5'], [6, 5], [4, ...missing]],
  ['unleash:NUM_LT', ['5'], [4, '-1'], [5, 6, ...missing]],
  ['unleash:NUM_LTE', ['5'], [4, 5], [6, ...missing]],
  ['unleash:NUM_EQ', ['x'], [], [Number.NaN, 'x', 0, ...missing]],
  [
    'unleash:DATE_AFTER',
    ['2030-01-01T10:00:00Z'],
    ['2030-01-01T10:00:01Z', ...missing],
    ['2030-01-01T10:00:00Z', 'x', 1],
  ],
  [
    'unleash:DATE_BEFORE',
    ['2030-01-01T10:00:00Z'],
    ['2030-01-01T09:59:59Z', 1],
    ['2030-01-01T10:00:00Z', 'x', ...missing],
  ],
  ['unleash:SEMVER_EQ', ['v1.2.3'], ['1.2.3'], ['v1.2.3', '1.2.4', '1.2', ...missing]],
  ['unleash:SEMVER_GT', ['1.2.3'], ['1.10.0'], ['1.2.3', '1.2.3-rc', ...missing]],
  ['unleash:SEMVER_GTE', ['1.2.3'], ['1.2.3', '2.0.0'], ['1.2.2', ...missing]],
  ['unleash:SEMVER_LT', ['1.2.3'], ['1.2.2'], ['1.2.3', '1.2.4', ...missing]],
  ['unleash:SEMVER_LTE', ['1.2.3'], ['1.2.2', '1.2.3'], ['1.2.4', ...missing]],
  ['unleash:SEMVER_EQ', [7], [], ['7.0.0', '0.0.0', ...missing]],
  ['unleash:REGEX', ['^a.c$'], ['abc'], ['ABC', 'xabc', ...missing]],
  ['unleash:REGEX', ['^a.c$'], ['ABC'], ['abcd'], true],
  ['unleash:REGEX', ['(a'], [], ['(a', 'a']],
  ['unleash:REGEX', [7], [], [7, '7']],
  [
    'unleash:IN_CIDR',
    ['10.0.0.0/8', ' 192.168.1.7 ', '2001:db8::/32', 'x', '1.2.3.4/33', '1.2.3.4/5/6', '1.2.3.4/x'],
    ['10.255.0.1', '192.168.1.7', '2001:db8::1'],
    ['11.0.0.1', '192.168.1.8', '::ffff:10.0.0.1', '2001:db9::', '1.2.3.4', 'x', ...missing],
  ],
  ['goff:eq', ['Aa'], ['aa', 'AA'], ['a', 1, ...missing]],
  ['goff:eq', [5], [5, 5.9], [4, '5', ...missing]],
  ['goff:eq', [true], [true], [false, 'true', ...missing]],
  ['goff:ne', ['a'], ['b'], ['A', 1, ...missing]],
  ['goff:ne', [5], [4], [5, 5.9, '4', ...missing]],
  ['goff:ne', [true], [false], [true, 'x', ...missing]],
  ['goff:gt', ['b'], ['c', 'C'], ['b', 'a']],
  ['goff:gt', [5], [6], [5, 5.9, 4]],
  ['goff:lt', ['b'], ['a'], ['b', 'c']],
  ['goff:lt', [5], [4, 4.9], [5, 6]],
  ['goff:ge', ['b'], ['b', 'c'], ['a']],
  ['goff:ge', [5], [5, 6], [4.9]],
  ['goff:le', ['b'], ['a', 'B'], ['c']],
  ['goff:le', [5], [5.9, 4], [6]],
  ['goff:co', ['B'], ['abc'], ['ac', 1, ...missing]],
  ['goff:sw', ['A'], ['abc'], ['cab']],
  ['goff:ew', ['C'], ['abc'], ['cab']],
  ['goff:co', ['\u0130\u03a3'], ['xi\u03c3', '\u0130\u03c3x'], ['i\u03c2']],
  ['goff:in', ['a', 'b'], ['a', 'b'], ['A', 'c', ...missing]],
  ['goff:in', [1, 2], [1, 2], [1.5, '1']],
  ['launchdarkly:in', ['a', 5, true], ['a', 5, true, ['x', 5]], ['A', '5', 'true', ['x'], { a: 1 }, ...missing]],
  ['launchdarkly:lessThan', [5, 7, 'x'], [6.9, [8, 1]], [7, '4', [8], ...missing]],
  ['launchdarkly:lessThanOrEqual', [5], [5], [5.1, '5', ...missing]],
  ['launchdarkly:greaterThan', [5], [5.1], [5, '6', ...missing]],
  ['launchdarkly:greaterThanOrEqual', ['5', 6], [6], [5, ...missing]],
  [
    'launchdarkly:before',
    ['2030-01-01T10:00:00+01:00', 'x'],
    ['2030-01-01T08:59:59.9Z', 0],
    ['2030-01-01T09:00:00Z', '2029-01-01', '2029-13-01T00:00:00Z', '0', ...missing],
  ],
  ['launchdarkly:after', [noonMs], [noonMs + 1, '2030-01-01T12:00:01Z'], [noonMs, '2031-01-01', ...missing]],
  [
    'launchdarkly:semVerEqual',
    ['1.2', 'v2'],
    ['1.2.0', '1.2', '1.2+x'],
    ['v1.2.0', '1.2.0-a', '2.0.0', 1.2, ...missing],
  ],
  ['launchdarkly:semVerLessThan', ['2-beta.2'], ['2-beta.1', '1'], ['2', '2-beta.2', 'x', ...missing]],
  ['launchdarkly:semVerGreaterThan', ['1.9'], ['1.10', ['1', '3']], ['1.9.0', 'x', ...missing]],
  ['flagd:in', ['a', 5, true], ['a', 5, true], ['5', 'A', ['a'], ...missing]],
  ['flagd:starts_with', ['a', 'b'], ['abc', 'bcd'], ['cab', ['a'], ...missing]],
  ['flagd:ends_with', ['c'], ['abc'], ['cab', ...missing]],
]

test.each(rows)(
  '%s %j holds for what it means there, and for nothing else',
  (op, values, holds, fails, fold = false) => {
    const compare = resolveOperator(op)(values, fold)
    for (const actual of holds) expect(compare(actual, noonMs), String(actual)).toBe(true)
    for (const actual of fails) expect(compare(actual, noonMs), String(actual)).toBe(false)
  },
)

test('every operator of another server stands in the table above', () => {
  const tried = new Set<string>(rows.map(([op]) => op))
  expect(Object.keys(vendorRules.operators).filter((op) => !tried.has(op))).toEqual([])
})

test.each<[Operator, Json[], string, string]>([
  ['goff:eq', [], '.values', 'must name exactly 1 value'],
  ['goff:eq', ['a', 'b'], '.values', 'must name exactly 1 value'],
  ['goff:gt', [true], '.values[0]', 'has a type that this operator does not support'],
  ['goff:co', [5], '.values[0]', 'has a type that this operator does not support'],
  ['goff:eq', [1.5], '.values[0]', 'has a type that this operator does not support'],
  ['goff:in', ['a', 1], '.values', 'must be texts or whole numbers'],
  ['goff:in', [1.5], '.values', 'must be texts or whole numbers'],
  ['goff:in', [], '.values', 'must be texts or whole numbers'],
  ['flagd:in', [], '.values', 'must name at least one value'],
  ['flagd:ends_with', [], '.values', 'must name at least one value'],
])('%s rejects %j', (op, values, within, message) => {
  const compile = () => resolveOperator(op)(values, false)
  expect(compile).toThrow(CompileError)
  expect(compile).toThrow(expect.objectContaining({ message, within }))
})
