import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseJson } from '../../../src/base/json/parse-json.ts'
import { heavy } from '../../support/heavy.ts'

/** Objects that begin like the first one, and whose other name has an escape. Node.js 26 returns the first name. */
const alike = [
  ['{"like":1,"\\\\":2}', '\\'],
  ['{"like":1,"\\n":2}', '\n'],
  ['{"like":1,"\\"":2}', '"'],
  ['{"like":1,"\\u0041" :2}', 'A'],
  ['{"like":1,"\\ud83d":2}', '\ud83d'],
] as const

test('an earlier text does not change the names of a later one', () => {
  const names = (text: string) => Object.keys(parseJson(text) as object)
  expect(alike.map(([text]) => names(text))).toEqual(alike.map(([, name]) => ['like', name]))
  expect(names('{"like":2,"\\\\u00":1}')).toEqual(['like', '\\u00'])
  expect(names('{"like":2,"\\u00fcber":1}')).toEqual(['like', 'über'])
})

test('names with escapes keep their order, their values and a reviver', () => {
  const text = '{"b\\n": [{"\\u0061": "\\\\"}, null], "1": 0, "\ue0000": 3, "__proto__": {"x\\t": 4}, "a": "\\"a\\": "}'
  const value = parseJson(text, (_name, inner) => (inner === 4 ? 5 : inner)) as object
  expect(Object.entries(value)).toEqual([
    ['1', 0],
    ['b\n', [{ a: '\\' }, null]],
    ['\ue0000', 3],
    ['__proto__', { 'x\t': 5 }],
    ['a', '"a": '],
  ])
  expect(Object.getPrototypeOf(value)).toBe(Object.prototype)
})

test('of a name that repeats with other escapes, the last value counts', () => {
  expect(parseJson('{"a": 1, "\\u0061": 2}')).toEqual({ a: 2 })
  expect(parseJson('{"\\u0061": 1, "a": 2}')).toEqual({ a: 2 })
})

test('a text that nests deeper than the stack has a value', heavy, () => {
  const levels = 100_000
  let value = parseJson(`${'{"\\n":'.repeat(levels)}1${'}'.repeat(levels)}`)
  for (let level = 0; level < levels; level++) value = (value as Record<string, unknown>)['\n']
  expect(value).toBe(1)
})

test('a text that repeats a private character takes little time', () => {
  const text = JSON.stringify({ a: `${`${'\ue000'.repeat(4_095)}a`.repeat(250)}\n` })
  const before = process.cpuUsage()
  expect(parseJson(text)).toEqual(JSON.parse(text))
  // A search for growing runs of such characters takes seconds.
  expect(process.cpuUsage(before).user).toBeLessThan(500_000)
})

test('any value returns from its text', () => {
  const unit = fc.constantFrom('a', 'n', '"', '\\', '\n', ':', ' ', '{', '\ue000', '0')
  // `JSON.stringify` writes -0 as 0, so no parser could return it.
  const value = fc.jsonValue({ stringUnit: unit, maxDepth: 4 }).map((one) => JSON.parse(JSON.stringify(one)))
  const property = fc.property(value, fc.constantFrom(undefined, 1), (inner, indent) => {
    expect(parseJson(JSON.stringify(inner, null, indent))).toEqual(inner)
  })
  fc.assert(property)
})
