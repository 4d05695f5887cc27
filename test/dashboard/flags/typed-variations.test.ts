import { expect, test } from 'vitest'
import type { FlagType } from '../../../src/dashboard/api/types.ts'
import { findVariationIssue, parseVariations } from '../../../src/dashboard/flags/typed-variations.ts'

test.each<[type: FlagType, text: string, value: unknown]>([
  ['number', '1,5', 1.5],
  ['number', '1,234', undefined],
  ['string', '1,5', '1,5'],
  ['json', '{"a": 1}', { a: 1 }],
  ['json', '{"a": 1, "a": 2}', { a: 2 }],
  ['json', 'blue', undefined],
])('the page reads a %s variation %j as %j, like the command line', (type, text, value) => {
  expect(parseVariations(type, [{ name: 'on', text }])?.on).toEqual(value)
})

test.each<[type: FlagType, text: string, fault: RegExp]>([
  ['json', '{"id": 9007199254740993}', /^Invalid JSON: id is 9007199254740993, which JSON parsers round/],
  ['json', '{"a": 1,}', /^Invalid JSON: .*comma/],
  ['boolean', 'yes', /^Enter true or false$/],
])('the page names the issue of the %s variation %j', (type, text, issue) => {
  const typed = { name: 'on', text }
  expect(findVariationIssue(type, [typed], typed)).toMatch(issue)
})
