import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { Targeting } from '../../../../src/evaluation/model/model.ts'
import {
  createPercentageServe,
  isInHundredths,
  parsePercentage,
  toPercent,
  withPercentage,
} from '../../../../src/evaluation/model/values/percentage.ts'

test('a percentage has two decimal places at most, whatever floating point makes of them', () => {
  for (const percentage of [0, 0.01, 0.07, 1.1, 33.33, 99.99, 100]) expect(isInHundredths(percentage)).toBe(true)
  for (const percentage of [0.001, 0.005, 33.333, 99.999]) expect(isInHundredths(percentage)).toBe(false)
})

test.each([
  ['7.5', 7.5],
  ['7,5', 7.5],
  [' 7,25 % ', 7.25],
  ['100%', 100],
  ['0', 0],
])('%j is the percentage %d', (text, percentage) => {
  expect(parsePercentage(text)).toBe(percentage)
})

test.each(['', ' ', '%', '101', '1e1', '0x10', '7.555', '1,000', '-5', '5 0', 'half'])(
  '%j is no percentage',
  (text) => {
    expect(parsePercentage(text)).toBeUndefined()
  },
)

test.each(['en', 'de', 'fr', 'sv', 'ru', 'pl', 'pt', 'ja', 'de-CH'])(
  'percentages as people write them in the locale %s keep their value',
  (locale) => {
    const percent = new Intl.NumberFormat(locale, { style: 'percent', maximumFractionDigits: 2 })
    const decimal = new Intl.NumberFormat(locale, { maximumFractionDigits: 2 })
    const property = fc.property(fc.integer({ min: 0, max: 10_000 }), (hundredths) => {
      expect(parsePercentage(percent.format(hundredths / 10_000))).toBe(hundredths / 100)
      expect(parsePercentage(decimal.format(hundredths / 100))).toBe(hundredths / 100)
    })
    fc.assert(property)
  },
)

const noOff = 'requires an off variation for the other users. Use a complete rollout instead'

test.each<[what: string, variations: string[], inForce: Targeting, rest: string]>([
  ['the off variation', ['on', 'off', 'old'], { offVariation: 'old' }, 'old'],
  ['"off" where the off variation is the one that grows', ['on', 'old', 'off'], { offVariation: 'on' }, 'off'],
  ['the only other one', ['on', 'old'], {}, 'old'],
])('the rest of the subjects get %s', (_what, variations, inForce, rest) => {
  const weights = [
    { variation: 'on', weight: 1_234 },
    { variation: rest, weight: 8_766 },
  ]
  expect(createPercentageServe(12.34, variations, inForce)).toEqual({ rollout: { weights } })
})

test('a percentage that leaves open who gets what is rejected', () => {
  expect(createPercentageServe(5, ['on', 'a', 'b'], {})).toBe(noOff)
  expect(createPercentageServe(5, ['on'], {})).toBe(noOff)
  expect(createPercentageServe(5, ['on', 'off'], {}, 'new')).toBe(
    'requires a variation "new". Use a complete rollout instead',
  )
})

test('a new percentage keeps how the rollout in force puts subjects into buckets, and nothing else of it', () => {
  const hashing = { algorithm: 'goff', bucketBy: 'org', salt: '', buckets: 100 } as const
  const rollout = { ...hashing, coverage: 5, weights: [{ variation: 'on', weight: 10_000 }] }
  expect(createPercentageServe(100, ['on', 'off'], { fallthrough: { rollout } })).toEqual({
    rollout: {
      ...hashing,
      weights: [
        { variation: 'on', weight: 10_000 },
        { variation: 'off', weight: 0 },
      ],
    },
  })
})

test('a new percentage keeps the order of the variations, so that all subjects of a smaller one stay in', () => {
  const split = (on: number) => [
    { variation: 'off', weight: 10_000 - on },
    { variation: 'on', weight: on },
  ]
  const inForce = { fallthrough: { rollout: { weights: split(1_000) } } }
  expect(createPercentageServe(20, ['on', 'off'], inForce)).toEqual({ rollout: { weights: split(2_000) } })
})

test('a new percentage of one variation keeps the proportions of the others, and adds up to 100 %', () => {
  const counts = fc.array(fc.integer({ min: 0, max: 1_000 }), { minLength: 2, maxLength: 6 })
  const property = fc.property(counts, fc.integer({ min: 0, max: 10_000 }), (parts, share) => {
    const total = parts.reduce((sum, part) => sum + part, 0)
    const weights = parts.map((weight, index) => ({ variation: `v${index}`, weight }))
    const changed = withPercentage(weights, 'v0', share / 100)
    if (total === parts[0]) return void expect(changed).toBeUndefined()
    expect(changed?.map(({ variation }) => variation)).toEqual(weights.map(({ variation }) => variation))
    expect(changed?.reduce((sum, { weight }) => sum + weight, 0)).toBe(10_000)
    expect(changed?.[0]?.weight).toBe(share)
    for (const [index, part] of parts.slice(1).entries()) {
      const wanted = (part / (total - (parts[0] as number))) * (10_000 - share)
      expect(Math.abs((changed?.[index + 1]?.weight as number) - wanted)).toBeLessThanOrEqual(1)
    }
  })
  fc.assert(property)
})

test('basis points become percentages without rounding errors', () => {
  expect([0.7, 3_333.3, 6_666.7, 5_000, 1, 10_000].map(toPercent)).toEqual([0.007, 33.333, 66.667, 50, 0.01, 100])
})
