import { expect, test } from 'vitest'
import { pickVariationStyle } from '../../../src/dashboard/flags/variation-style.ts'
import type { FlagDefinition } from '../../../src/evaluation/model/model.ts'
import { findRolloutShare, resolveDefaultResult } from '../../../src/evaluation/model/served.ts'
import { createRuleset } from '../../../src/evaluation/ruleset/ruleset.ts'

const weights = (on: number) => [
  { variation: 'on', weight: on },
  { variation: 'off', weight: 10_000 - on },
]
const flag: FlagDefinition = {
  key: 'a',
  namespace: 'default',
  type: 'boolean',
  variations: { on: true, off: false },
  enabled: true,
  offVariation: 'off',
  fallthrough: { variation: 'on' },
  environments: {
    staging: { enabled: false },
    production: {
      fallthrough: {
        rollout: {
          weights: weights(0),
          curve: 'linear',
          schedule: [
            { at: '2026-01-01T00:00:00Z', weights: weights(1_000) },
            { at: '2026-01-11T00:00:00Z', weights: weights(2_000) },
          ],
        },
      },
    },
  },
}

test('the share that a list shows is the one that the evaluation serves, also in the middle of a ramp', () => {
  const compiled = createRuleset().draft({ ...flag, ...flag.environments?.production }, 'default')
  for (const day of ['2025-12-31', '2026-01-01', '2026-01-04', '2026-01-11', '2026-02-01']) {
    const nowMs = Date.parse(day)
    const shown = findRolloutShare(flag, resolveDefaultResult(flag, 'production', nowMs)) as number
    const subjects = Array.from({ length: 5_000 }, (_, index) => ({ targetingKey: `user-${index}` }))
    const on = subjects.filter((context) => compiled.evaluate(context, nowMs).variation === 'on').length
    // Five standard deviations for 5,000 subjects.
    expect(Math.abs(on / 5_000 - shown / 10_000)).toBeLessThanOrEqual(5 * Math.sqrt(0.16 / 5_000))
  }
})

test.each([undefined, 'off'])(
  'the share includes users outside the coverage, with the off variation %s',
  (offVariation) => {
    const fallthrough = { rollout: { weights: weights(5_000), coverage: 1_000 } }
    const part: FlagDefinition = { ...flag, offVariation, fallthrough, environments: {} }
    const compiled = createRuleset().draft(part, 'default')
    const subjects = Array.from({ length: 5_000 }, (_, index) => ({ targetingKey: `user-${index}` }))
    const on = subjects.filter((context) => compiled.evaluate(context, 0).variation === 'on').length
    const shown = findRolloutShare(part, resolveDefaultResult(part, 'default', 0)) as number
    expect(shown).toBe(500)
    expect(Math.abs(on / 5_000 - shown / 10_000)).toBeLessThan(5 * Math.sqrt(0.05 / 5_000))
  },
)

test('an environment has its own switch, and what it does not decide from the top', () => {
  expect(resolveDefaultResult(flag, 'staging', 0)).toEqual({
    enabled: false,
    weights: [{ variation: 'on', weight: 10_000 }],
  })
  expect(findRolloutShare(flag, resolveDefaultResult(flag, 'default', 0))).toBe(10_000)
})

test('each variation has a look of its own, the grey ring is off, and from the ninth on there is none', () => {
  expect(['on', 'off'].map((name) => pickVariationStyle(flag, name))).toEqual([1, 2])
  const many = { variations: Object.fromEntries([...'abcdefghijk'].map((name) => [name, name])), offVariation: 'c' }
  expect([...'abcdefghijk'].map((name) => pickVariationStyle(many, name))).toEqual([1, 3, 2, 4, 5, 6, 7, 8, 0, 0, 0])
})
