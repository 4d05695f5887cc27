import { beforeEach, expect, test } from 'vitest'
import { provideAllLibraries } from '../../../../src/evaluation/compile/all-libraries.ts'
import { CompileError } from '../../../../src/evaluation/compile/compilation.ts'
import { resolveOperator } from '../../../../src/evaluation/compile/conditions/operators.ts'
import { resetItemSteps } from '../../../../src/evaluation/compile/deciding.ts'
import type { Json, Operator } from '../../../../src/evaluation/model/model.ts'
import { ownOperators } from '../../own-operators.ts'

provideAllLibraries()
// Other tests of this process may have used up the steps.
beforeEach(resetItemSteps)

type Row = [op: Operator, values: Json[], holds: unknown[], fails: unknown[], caseInsensitive?: boolean]

const missing = [undefined, null]
const strange = [{}, [], Number.NaN, Symbol('s'), () => 1]

const rows: Row[] = [
  ['eq', ['pro'], ['pro', ['free', 'pro']], ['Pro', 'free', 1, true, ['free'], [['pro']], ...missing, ...strange]],
  ['eq', ['pro', 'team'], ['pro', 'team'], ['free', ...missing]],
  ['eq', ['PRO'], ['pro', 'Pro'], ['prO1'], true],
  ['eq', ['21'], ['21', [7, '21']], [21, '21.0', [21]]],
  ['eq', [21], [21, '21', ' 21.0', '2.1e1', [3, '21']], ['0x15', 22, true, [22], ...missing]],
  ['eq', [true], [true, 'true', 'True', [false, 'TRUE']], [1, '1', 'yes', false, 'false']],
  ['eq', [21, 'a', false], [21, 'a', false, '21', 'false'], [true, 'true', 'A', 0]],
  ['in', ['DE', 'AT', 'CH'], ['DE', 'CH'], ['FR', 'de', ...missing, ...strange]],
  ['in', ['DE', 'AT'], ['de', 'At'], ['fr', ...missing], true],
  [
    'contains',
    ['@example.', '@test.'],
    ['a@example.org', 'b@test.de', ['a@other.org', 'a@example.org']],
    ['a@other.org', 1, ['a@other.org', 1], [['@example.']], ...missing, ...strange],
  ],
  ['contains', ['ADMIN'], ['the-Admin'], ['user'], true],
  ['startsWith', ['a', 'b'], ['abc', 'b', ['c', 'abc']], ['cab', ['cab'], 'A', ...missing, ...strange]],
  ['endsWith', ['.de'], ['www.de'], ['www.de.', '.DE', ...missing, ...strange]],
  ['endsWith', ['.DE'], ['www.de', ['www.fr', 'www.de']], ['www.fr', ['www.fr']], true],
  ['matches', ['^a+b$', 'zz'], ['aaab', 'fuzzy', ['b', 'ab']], ['b', ['b'], 'AB', 5, ...missing, ...strange]],
  ['matches', ['^A+B$'], ['aab'], ['aac'], true],
  ['matches', ['\\p{Greek}'], ['αβγ'], ['abc']],
  ['lt', [5], [4.9, '4', ' -1e3 ', [9, '4']], [5, [5, 'x'], 6, 'four', '', '0x1', ...missing, ...strange]],
  ['lte', [5], [5, '5.0'], [5.01]],
  ['gt', [5, 100], [6, 101, '7'], [5, 'x', ...missing]],
  ['gte', ['5'], [5, '5', 6], [4, true]],
  ['between', [1, 10], [1, 10, '5.5'], [0.99, 10.01, 'x', ...missing, ...strange]],
  ['between', [2, 2], [2], [1, 3]],
  [
    'before',
    ['2026-03-01T00:00:00Z'],
    ['2026-02-28T23:59:59.999Z', '2026-03-01T00:30:00+01:00', 0],
    ['2026-03-01T00:00:00Z', '2026-02-30T00:00:00Z', 'soon', ...missing],
  ],
  [
    'after',
    [1_700_000_000_000],
    [1_700_000_000_001, '2026-01-01', '1700000000001', [0, '2026-01-01']],
    [1_700_000_000_000, '1700000000000', [0], 'now', ...missing, ...strange],
  ],
  [
    'semverEq',
    ['1.2.3'],
    ['1.2.3', 'v1.2.3', 'V1.2.3', '1.2.3+build', ['2.0.0', '1.2.3']],
    ['1.2.3-rc.1', '1.2', 1.2, '1.2.3.4', ['2.0.0'], ...missing, ...strange],
  ],
  ['semverEq', ['2'], ['2', '2.0', 'v2', 'V2.0.0', '2+b7'], ['2.0.1', '2-rc.1', '2.', '2..0', '10.0.19045.1', 2]],
  ['semverGte', ['2.1'], ['2.1', '3', '2.1.0'], ['2', '2.0.9', '2.1-rc.1']],
  ['semverLt', ['2.0.0'], ['1.10.0', '2.0.0-alpha'], ['2.0.0', '10.0.0', 'x']],
  ['semverLte', ['2.0.0'], ['2.0.0', '0.0.1'], ['2.0.1']],
  ['semverGt', ['1.9.0'], ['1.10.0'], ['1.9.0', '1.9.0-rc']],
  ['semverGte', ['1.9.0'], ['1.9.0'], ['1.8.99', ...missing]],
  ['semverRange', ['^1.2.3', '~3.1.0'], ['1.9.9', '3.1.7'], ['2.0.0', '3.2.0', '1.2.2', 'x', ...missing, ...strange]],
  ['semverRange', ['>=1.0.0 <2.0.0 || 5.x'], ['1.5.0', '5.9.1'], ['2.0.0', '4.9.9']],
  [
    'cidr',
    ['10.0.0.0/8', '192.168.1.7'],
    ['10.255.0.1', '192.168.1.7', '::ffff:10.1.2.3', ['::1', '10.0.0.1']],
    ['11.0.0.1', '192.168.1.8', '10.1', '0x0a.0.0.1', '::1', 'x', 1, ['11.0.0.1', 7], ...missing, ...strange],
  ],
  ['cidr', ['10.0.0.0/32', '::1/128', '::2'], ['10.0.0.0', '::1', '::2'], ['10.0.0.1', '::3']],
  ['cidr', ['0.0.0.0/0'], ['10.0.0.0'], ['::1']],
  ['cidr', ['::ffff:10.0.0.0/104'], ['10.1.2.3', '::ffff:10.1.2.3'], ['11.0.0.0', '::1']],
  ['cidr', ['::ffff:a00:1/128', '::ffff:0:0/96'], ['10.0.0.1', '192.0.2.1'], ['::1']],
  ['notCidr', ['::ffff:10.0.0.0/104'], ['11.0.0.0'], ['10.1.2.3']],
  ['cidr', ['2001:db8::/32'], ['2001:db8:1::1', '2001:0DB8::'], ['2001:db9::1', '10.0.0.1']],
  ['exists', [], ['', 0, false, [], {}], [...missing]],
  ['modulo', [10, 3], [3, 13, '23', -7], [4, 'x', 3.5, ...missing, ...strange]],
  ['arrayContainsAny', ['a', 'b'], [['x', 'b'], 'a'], [['x'], [], 'x', ...missing, {}]],
  ['arrayContainsAny', [7, true], [[7], ['7'], ['x', 'true'], '7'], [['x'], ['77'], 1, [1]]],
  ['arrayContainsAny', ['A'], [['x', 'a']], [['x']], true],
  ['arrayContainsAll', ['a', 'b'], [['b', 'x', 'a']], [['a'], 'ab', 'a', ...missing]],
  ['textLt', ['m'], ['a', 'M', ['z', 'b']], ['m', 'z', 5, ['z'], ...missing, ...strange]],
  ['textLte', ['m'], ['m', 'a'], ['ma']],
  ['textGt', ['2.9', 'x'], ['3', '29', 'y'], ['10', ...missing]],
  ['textGte', ['M'], ['m', 'Z'], ['a'], true],
  ['sizeEq', [2, 0], [['a', 'b'], []], [['a'], 'a', {}, ...missing]],
  ['sizeGt', [0], [['a'], 'a', 7], [[], {}, ...missing]],
  ['sizeLt', [2], [[], ['a'], 'a'], [['a', 'b'], ...missing]],
  [
    'eqJson',
    [['a', { b: [1, null] }], { x: true, y: { z: 'q' } }],
    [['a', { b: [1, null] }], ['a', { b: ['1', null] }], { y: { z: 'q' }, x: true }],
    [['a'], ['a', { b: [1] }], ['a', { b: [1, 0] }], { x: true }, { x: true, y: { z: 'q', w: 1 } }, 'a', ...missing],
  ],
  ['eqJson', ['a', 7], ['a', 7, '7'], [['a'], 'b', ...missing, ...strange]],
  ['eqJson', [[], {}], [[], {}], [[1], { a: 1 }, '', 0, ...missing]],
  ['typeIs', ['array', 'number'], [[], [1], 7], ['7', {}, true, ...missing]],
  ['typeIs', ['string', 'boolean'], ['', 'true', false], [[''], 1, ...missing]],
  ['typeIs', ['object'], [{}], [[], 'x', ...missing]],
]

const negativeTwins: Partial<Record<Operator, Operator>> = {
  eq: 'neq',
  in: 'notIn',
  contains: 'notContains',
  semverEq: 'semverNeq',
  cidr: 'notCidr',
  exists: 'notExists',
}

test.each(rows)(
  '%s %j holds for what it means and fails for everything else, missing attributes included',
  (op, values, holds, fails, fold = false) => {
    const compare = resolveOperator(op)(values, fold)
    for (const actual of holds) expect(compare(actual, 0), String(actual)).toBe(true)
    for (const actual of fails) expect(compare(actual, 0), typeof actual).toBe(false)
  },
)

test.each(rows.filter(([op]) => negativeTwins[op]))(
  'the negative twin of %s %j is its opposite for every attribute, so a missing one satisfies it',
  (op, values, holds, fails, fold = false) => {
    const compare = resolveOperator(negativeTwins[op] as Operator)(values, fold)
    for (const actual of holds) expect(compare(actual, 0)).toBe(false)
    for (const actual of fails) expect(compare(actual, 0)).toBe(true)
  },
)

test('every operator of our own stands in the table above, itself or as a negative twin', () => {
  const tried = new Set(rows.flatMap(([op]) => [op, negativeTwins[op]]))
  expect(Object.keys(ownOperators).filter((op) => !tried.has(op as Operator))).toEqual([])
})

const [scalar, text, version] = ['a string, a number or a boolean', 'a string', 'a semantic version such as 1.2.3']
const range = 'a range of semantic versions such as ^1.2.3 or >=1.0.0 <2.0.0'
const block = 'an IPv4 or IPv6 address or CIDR block such as 10.0.0.0/8'
const instant = 'a valid RFC 3339 date-time, epoch milliseconds, or a relative time such as -30d'
const pattern = 'is not a valid RE2 pattern: error parsing regexp:'

const nonsense: [op: Operator, values: Json[], fault: string][] = [
  ['eq', [], '.values must name at least one value'],
  ['eq', ['a', null], `.values[1] must be ${scalar}`],
  ['in', [{ a: 1 }], `.values[0] must be ${scalar}`],
  ['contains', [1], `.values[0] must be ${text}`],
  ['matches', ['ok', '(?=a)'], `.values[1] ${pattern} invalid or unsupported Perl syntax: \`(?=\``],
  ['matches', ['(a'], `.values[0] ${pattern} missing closing ): \`(a\``],
  ['matches', ['(a)\\1'], `.values[0] ${pattern} invalid escape sequence: \`\\1\``],
  ['lt', ['ten'], '.values[0] must be a number'],
  ['between', [1], '.values must name exactly 2 values'],
  ['between', [2, 1], '.values must have the lower limit first'],
  ['before', ['2026-02-30T00:00:00Z'], `.values[0] must be ${instant}`],
  ['after', ['2026-01-01T00:00:00'], `.values[0] must be ${instant}`],
  ['semverEq', ['1.2.3.4'], `.values[0] must be ${version}`],
  ['semverRange', ['not-a-range'], `.values[0] must be ${range}`],
  ['semverRange', [' '], `.values[0] must be ${range}`],
  ['semverRange', [1], `.values[0] must be ${range}`],
  ['cidr', ['10.0.0.0/33'], `.values[0] must be ${block}`],
  ['cidr', ['10.0.0/8'], `.values[0] must be ${block}`],
  ['cidr', ['10.0.0.0/8/9'], `.values[0] must be ${block}`],
  ['cidr', ['10.0.0.0/'], `.values[0] must be ${block}`],
  ['cidr', [7], `.values[0] must be ${block}`],
  ['notCidr', ['::1/129'], `.values[0] must be ${block}`],
  ['exists', ['x'], '.values takes no values'],
  ['modulo', [0, 0], '.values[0] must be a divisor greater than 0'],
  ['modulo', [3, 3], '.values[1] must be a remainder from 0 to below the divisor'],
  ['modulo', [3, -1], '.values[1] must be a remainder from 0 to below the divisor'],
  ['arrayContainsAll', [['a']], `.values[0] must be ${scalar}`],
  ['sizeEq', [-1], '.values[0] must be a whole number from 0'],
  ['sizeEq', [1.5], '.values[0] must be a whole number from 0'],
  ['sizeGt', ['2'], '.values[0] must be a whole number from 0'],
  ['eqJson', [1, null], '.values[1] must be a value other than null'],
  ['typeIs', ['string', 'list'], '.values[1] must be one of string, number, boolean, array, object'],
  ['textLt', [3], `.values[0] must be ${text}`],
]

test.each(nonsense)('%s rejects the values %j, and says which and why', (op, values, issue) => {
  const [within = '', ...message] = issue.split(' ')
  const compile = () => resolveOperator(op)(values, false)
  expect(compile).toThrow(CompileError)
  expect(compile).toThrow(expect.objectContaining({ within, message: message.join(' ') }))
})

test('a pattern that would stall a backtracking engine evaluates quickly', () => {
  const compare = ownOperators.matches(['^(a+)+$', '(a|aa)+$'], false)
  expect(compare(`${'a'.repeat(50_000)}!`, 0)).toBe(false)
})
