import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { ListedTexts } from '../../../src/http/evaluation/item-texts.ts'
import { ItemTexts, joinTexts } from '../../../src/http/evaluation/item-texts.ts'
import { takeText } from '../../../src/http/transport/body-buffers.ts'

const item = fc.record({
  text: fc.option(fc.string({ unit: 'grapheme', minLength: 1 }), { nil: undefined }),
  isReusable: fc.boolean(),
})

test('joined items equal their texts with commas, in any order and for any earlier requests', () => {
  const lists = fc.array(fc.array(fc.integer({ min: -1, max: 9 })))
  fc.assert(
    fc.property(fc.array(item, { minLength: 11, maxLength: 11 }), lists, (items, requests) => {
      const texts = new ItemTexts()
      const listed: ListedTexts[] = []
      const expected: string[] = []
      for (const numbers of requests) {
        const wanted = numbers.map((number) => items.at(number) as (typeof items)[number])
        const list = texts.list(Int32Array.from(numbers), 1e6, (index) => wanted[index]!)
        listed.push(list!)
        expected.push(...wanted.flatMap(({ text }) => text ?? []))
        expect(takeText(joinTexts(listed, ['é[', ']']))).toBe(`é[${expected.join()}]`)
      }
    }),
  )
})

test.each([true, false])('items beyond the limit are not listed, and never cut: reusable %s', (isReusable) => {
  const text = '😀'.repeat(25_000)
  const list = (...numbers: number[]) =>
    new ItemTexts().list(Int32Array.from(numbers), 250_000, () => ({ text, isReusable }))
  expect(String(joinTexts([list(0, 1)!], ['[', ']']))).toBe(`[${text},${text}]`)
  expect(list(0, 1, 0)).toBeUndefined()
})
