import fc from 'fast-check'
import { RE2JS } from 're2js'
import { expect, test, vi } from 'vitest'
import { PatternPool } from '../../../../src/evaluation/compile/conditions/pattern-pool.ts'
import { inputCount } from '../../../support/input-count.ts'

const pieces = fc.constantFrom('a', 'K', '.', '😀', '[a-c]{1,3}', '\\pL+', '(a|b)*', '\\b', '[^a]?', '$', '(?m)', '|')
const sources = fc.string({ unit: pieces, maxLength: 4 }).map((source) => `^${source}$`)
const texts = fc.string({ unit: fc.constantFrom('a', 'b', 'k', 'K', 'é', '😀', ' ', '\n'), maxLength: 4 })

test.each([0, 20_000, 1e9])('a pool of %i bytes matches like re2js', (bytesMax) => {
  const pool = Object.assign(new PatternPool(), { bytesMax })
  fc.assert(
    fc.property(sources, fc.boolean(), fc.array(texts), (source, ignoresCase, inputs) => {
      const pattern = pool.compile(source, ignoresCase)
      const reference = RE2JS.compile(source, ignoresCase ? RE2JS.CASE_INSENSITIVE : 0)
      expect(inputs.map((text) => pattern.test(text))).toEqual(inputs.map((text) => reference.test(text)))
    }),
    { numRuns: 5 * inputCount() },
  )
})

test('equal patterns share one program, until its DFA outgrows the pool', () => {
  using compile = vi.spyOn(RE2JS, 'compile')
  const pool = Object.assign(new PatternPool(), { bytesMax: 50_000 })
  const matches = (text: string) => pool.compile('1[01]{12}[^01]', false).test(text)

  for (const _ of [1, 2, 3]) matches('101')
  expect(compile).toHaveBeenCalledOnce()
  for (let number = 0; number < 1_000; number++) matches(number.toString(2).repeat(2))
  expect(compile.mock.calls.length).toBeGreaterThan(1)
})
