import fc from 'fast-check'
import { expect, onTestFinished, test, vi } from 'vitest'
import { createHeaders, type Traffic } from '../../../bench/support/traffic.ts'
import { HeaderParser, missesPerLayout } from '../../../src/http/transport/header-parser.ts'

const joinLines = (entries: string[][]) => `${entries.map((entry) => `${entry.join(': ')}\r\n`).join('')}\r\n`
const createTexts = (traffic: Traffic, length: number) =>
  Array.from({ length }, (_, index) => joinLines(Object.entries(createHeaders(traffic, index))))
const parse = (parser: HeaderParser, text: string) => parser.parse(text, 0, text.indexOf('\r\n\r\n') + 2)

test('30 kinds of clients all get a layout, which also matches their later values', () => {
  const parser = new HeaderParser()
  const texts = createTexts('mixed', 300)
  for (let i = 0; i < 5 * 30 * missesPerLayout; i++) parse(parser, texts[i % 30]!)
  for (const text of texts) expect(parse(parser, text)).toEqual(parse(new HeaderParser(), text))
  expect(parser.misses).toBe(30 * missesPerLayout)
})

test('a stream of new layouts compiles few patterns, and very long names compile none', () => {
  const escaped = vi.spyOn(RegExp, 'escape')
  onTestFinished(() => escaped.mockRestore())
  const parser = new HeaderParser()
  for (let i = 0; i < 10 * missesPerLayout; i++) parse(parser, joinLines([[`name-${i}`, 'x']]))
  for (let i = 0; i < missesPerLayout; i++) parse(parser, joinLines([['n'.repeat(2_000), 'x']]))
  expect(escaped).toHaveBeenCalledTimes(10)
})

test('a cached layout never changes the result', () => {
  const name = fc.string({ unit: fc.constantFrom(...'aA1-.*+|^$'), minLength: 1, maxLength: 3 })
  const value = fc.string({ unit: fc.constantFrom(...'ab: \t\r\n\0ü', '\r\n'), maxLength: 3 })
  const changes = fc.array(fc.tuple(fc.nat(40), fc.nat(2), fc.oneof(name, value)), { minLength: 20 })
  fc.assert(
    fc.property(fc.array(name, { minLength: 1, maxLength: 5 }), changes, (names, changes) => {
      const parser = new HeaderParser()
      const lines = names.map((name) => `${name}: value`).join('\r\n')
      for (let i = 0; i < missesPerLayout; i++) parse(parser, `${lines}\r\n\r\n`)
      for (const [at, removed, added] of changes) {
        const text = `${lines.slice(0, at)}${added}${lines.slice(at + removed)}\r\n\r\n`
        expect(parse(parser, text)).toEqual(parse(new HeaderParser(), text))
      }
    }),
  )
})
