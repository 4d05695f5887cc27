import fc from 'fast-check'
import { expect, test } from 'vitest'
import { parseInSteps } from '../../../src/base/json/parse-in-steps.ts'
import { parseJson } from '../../../src/base/json/parse-json.ts'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { inputCount } from '../../support/input-count.ts'

const numRuns = 50 * inputCount()
const texts = fc
  .tuple(fc.dictionary(fc.string(), fc.jsonValue(), { minKeys: 1 }), fc.nat(2))
  .map(([value, indent]) => JSON.stringify(value, null, indent))
const lengths = fc.integer({ min: 8, max: 60 })
const parse = (text: string, characters: number) =>
  runAtOnce(parseInSteps(text, { parse: (piece) => parseJson(piece), characters }))

test('pieces of any length give the same value in the same order', () => {
  const property = fc.property(texts, lengths, (text, characters) => {
    expect(JSON.stringify(parse(text, characters))).toBe(JSON.stringify(parseJson(text)))
  })
  fc.assert(property, { numRuns })
})

test('a damaged text is rejected, or means the same as in one piece', () => {
  const insertions = fc.constantFrom('', ...',:[]{}"\\ 0\u00a0')
  const property = fc.property(texts, lengths, fc.tuple(fc.nat(), fc.nat(2), insertions), (text, characters, edit) => {
    const [position, removed, inserted] = edit
    const at = position % (text.length + 1)
    const damaged = text.slice(0, at) + inserted + text.slice(at + removed)
    let value: unknown
    try {
      value = parse(damaged, characters)
    } catch (error) {
      return void expect(error).toBeInstanceOf(SyntaxError)
    }
    expect(JSON.stringify(value)).toBe(JSON.stringify(parseJson(damaged)))
  })
  fc.assert(property, { numRuns })
})

test('each step parses only a small part of a long list', () => {
  const text = JSON.stringify({ version: 1, flags: Array.from({ length: 1_000 }, (_, key) => ({ key })) })
  let parsed = 0
  const count = (piece: string) => {
    parsed += piece.length
    return parseJson(piece)
  }
  for (const _ of parseInSteps(text, { parse: count, characters: 100 })) {
    expect(parsed).toBeLessThan(200)
    parsed = 0
  }
  expect(parsed).toBeLessThan(200)
})
