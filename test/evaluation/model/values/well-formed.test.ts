import { expect, test } from 'vitest'
import { parseJson } from '../../../../src/base/json/parse-json.ts'
import {
  findIllFormed,
  formatPath,
  joinPath,
  nestsDeeperThan,
  repairJson,
} from '../../../../src/evaluation/model/values/well-formed.ts'

const half = '\ud83d'
const nested = (levels: number): unknown =>
  levels === 0 ? 'x' : levels % 2 === 0 ? [nested(levels - 1)] : { a: nested(levels - 1) }

test.each<[value: unknown, fault: [path: string, message: string] | undefined]>([
  [{ a: [1, 'b', null, true, { c: {} }] }, undefined],
  [
    [1, [Number.POSITIVE_INFINITY]],
    ['[1][0]', 'is not a valid JSON number'],
  ],
  [{ a: { 'b.c': half } }, ['a["b.c"]', 'contains half of a surrogate pair, which is not a character']],
  [{ a: { [half]: 1 } }, ['a["\\ud83d"]', 'is not allowed as a property name']],
  [JSON.parse('[{"__proto__": 1}]'), ['[0].__proto__', 'is not allowed as a property name']],
  [nested(3), undefined],
  [nested(4), ['[0].a[0].a', 'nests deeper than 3 levels']],
  [Number.NaN, ['', 'is not a valid JSON number']],
])('of %j the first issue is %j', (value, issue) => {
  expect(findIllFormed(value, 3)).toEqual(issue && { path: issue[0], message: issue[1] })
})

test('a repaired value has no issue but numbers that are too large', () => {
  const value = parseJson('{"a": ["x\\ud83d", 1, null], "\\ud83d": true, "__proto__": 2, "b": [[[[1]]]]}')
  expect(repairJson(value, 3)).toEqual({ a: ['x\ufffd', 1, null], '\ufffd': true, b: [[null]] })
  expect(findIllFormed(repairJson(value, 3), 3)).toBeUndefined()
})

test('lists and objects nest; what they hold at last does not', () => {
  expect([2, 3, 4, 5].map((levels) => nestsDeeperThan(nested(levels), 3))).toEqual([false, false, false, true])
  expect(nestsDeeperThan([[], {}, 1, nested(4)], 3)).toBe(true)
  expect(nestsDeeperThan(null, -1)).toBe(false)
})

test('a path names properties by dots, and odd ones and items in brackets', () => {
  expect(joinPath('', 'a')).toBe('a')
  expect(joinPath('a', 'b-c_$1')).toBe('a.b-c_$1')
  expect(joinPath('a', 'b.c')).toBe('a["b.c"]')
  expect(joinPath('a', '')).toBe('a[""]')
  expect(formatPath(['rules', 0, 'if', 'odd name', 3])).toBe('rules[0].if["odd name"][3]')
})
