import { expect, test } from 'vitest'
import { provideAllLibraries } from '../../../../src/evaluation/compile/all-libraries.ts'
import { explainMismatch } from '../../../../src/evaluation/compile/conditions/explain-mismatch.ts'
import type { Json, Operator } from '../../../../src/evaluation/model/model.ts'

provideAllLibraries()

const circle: unknown[] = []
circle.push(circle)

test.each<[op: Operator, values: Json[], actual: unknown, why: string | undefined]>([
  ['eq', ['a'], undefined, 'the attribute is missing'],
  ['contains', ['a'], null, 'the attribute is missing'],
  ['exists', [], undefined, undefined],
  ['notExists', [], null, undefined],
  ['eq', ['a'], 'b', undefined],
  ['eq', ['a'], 7, '7 is not a valid text'],
  ['notIn', [1, 2], 'x', '"x" is not a valid number'],
  ['in', [1, 2], '3', undefined],
  ['in', ['a', 1, true], {}, '{} is not a valid text or number or boolean'],
  ['neq', [true], 'no', '"no" is not a valid boolean'],
  ['neq', [true], 'FALSE', undefined],
  ['neq', [true], false, undefined],
  ['eq', ['a'], [], 'the list is empty and counts as a missing attribute'],
  ['eq', ['a'], [1, 2], 'the list contains no valid text'],
  ['eq', ['a'], [1, 'b'], undefined],
  ['startsWith', ['a'], 1, '1 is not a valid text'],
  ['textLt', ['a'], true, 'true is not a valid text'],
  ['lt', [1], 'x', '"x" is not a valid number'],
  ['between', [1, 2], 'x', '"x" is not a valid number'],
  ['before', ['2026-01-01'], 'soon', '"soon" is not a valid RFC 3339 date-time, nor epoch milliseconds'],
  ['after', ['2026-01-01'], '2025-01-01', undefined],
  ['after', ['2026-01-01'], 1_798_144_707, '1798144707 milliseconds are in 1970: append 000 to seconds'],
  ['after', ['2026-01-01'], 1_798_144_707_000, undefined],
  ['semverGt', ['1.0.0'], 'new', '"new" is not a valid semantic version'],
  ['semverRange', ['^1.0.0'], '0.1.0', undefined],
  ['cidr', ['10.0.0.0/8'], 'host', '"host" is not a valid IPv4 or IPv6 address'],
  ['notCidr', ['10.0.0.0/8'], '11.0.0.1', undefined],
  ['arrayContainsAny', ['a'], { a: 1 }, '{"a":1} is not a valid text, number or boolean'],
  ['arrayContainsAll', ['a'], [{}, 'b'], undefined],
  ['sizeGt', [1], { a: 1 }, '{"a":1} is not a valid list'],
  ['sizeEq', [1], [], undefined],
  ['sizeLt', [1], 'a', undefined],
  ['eqJson', ['a'], 7, undefined],
  ['unleash:IN', ['a'], {}, undefined],
  ['contains', ['a'], Symbol('s'), 'Symbol(s) is not a valid text'],
  ['contains', ['a'], 10n, 'bigint is not a valid text'],
  ['sizeEq', [1], { circle }, 'object is not a valid list'],
  ['lt', [1], 'x'.repeat(58), `"${'x'.repeat(58)}" is not a valid number`],
  ['lt', [1], 'x'.repeat(59), `"${'x'.repeat(59)}… is not a valid number`],
])('to %s %j, of %o an explanation says %j', (op, values, actual, why) => {
  expect(explainMismatch(op, values, actual)).toBe(why)
})
