import fc from 'fast-check'
import { expect, test } from 'vitest'
import { runAtOnce, sortInSteps } from '../../src/base/pauses/steps.ts'

const strings = fc.sample(fc.string({ unit: 'binary', maxLength: 3 }), { numRuns: 9_001, seed: 1 })

// Three-way applies store hashes of sorted lists, so the order must match exactly.
test.each([0, 1, 2_048, 2_049, 9_001])('sorts %i strings like toSorted', (length) => {
  const list = Object.freeze(strings.slice(0, length))
  expect(runAtOnce(sortInSteps(list))).toEqual(list.toSorted())
})

test('pauses while sorting a long list', () => {
  expect([...sortInSteps(strings)].length).toBeGreaterThan(3)
})
