import fc from 'fast-check'
import { expect, test } from 'vitest'
import { ItemTexts } from '../../../src/http/evaluation/item-texts.ts'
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
      for (const numbers of requests) {
        const wanted = numbers.map((number) => items.at(number) as (typeof items)[number])
        const joined = texts.join(
          Int32Array.from(numbers),
          ['é[', ']'],
          (index) => wanted[index] as (typeof items)[number],
        )
        expect(joined && takeText(joined)).toBe(`é[${wanted.flatMap(({ text }) => text ?? []).join()}]`)
      }
    }),
  )
})

test.each([true, false])('items of more than 256 KB are not joined, and never cut: reusable %s', (isReusable) => {
  const text = '😀'.repeat(25_000)
  const join = (...numbers: number[]) =>
    new ItemTexts().join(Int32Array.from(numbers), ['[', ']'], () => ({ text, isReusable }))
  expect(String(join(0, 1))).toBe(`[${text},${text}]`)
  expect(join(0, 1, 0)).toBeUndefined()
})
