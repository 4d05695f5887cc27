import { expect, test } from 'vitest'
import { specifications } from './specification.ts'
import { getVariant, importUnleash, isEnabled } from './unleash-results.ts'

const nowMs = Date.UTC(2026, 0, 1)

for (const { name, state, tests = [], variantTests = [] } of specifications) {
  const ruleset = importUnleash(state)
  test.each(tests)(`${name}: $description`, ({ toggleName, context, expectedResult }) => {
    expect(isEnabled(ruleset, toggleName, context, nowMs)).toBe(expectedResult)
  })
  test.each(variantTests)(`${name}: $description (variant)`, ({ toggleName, context, expectedResult }) => {
    expect(getVariant(ruleset, toggleName, context, nowMs)).toEqual(expectedResult)
  })
}

test('the specification has 279 cases', () => {
  const cases = specifications.flatMap(({ tests = [], variantTests = [] }) => [...tests, ...variantTests])
  expect(cases).toHaveLength(279)
})
