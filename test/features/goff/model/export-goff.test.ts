import { readFileSync } from 'node:fs'
import fc from 'fast-check'
import { expect, test } from 'vitest'
import type { EvaluationContext } from '../../../../src/evaluation/model/model.ts'
import { exportGoff } from '../../../../src/features/goff/model/export-goff.ts'
import type { GoffFlag } from '../../../../src/features/goff/model/goff-document.ts'
import { queryLimits } from '../../../conformance/contracts/go-feature-flag.ts'
import { rulesetOf } from '../../../evaluation/testbed.ts'
import { exportedContexts, exportedFlags } from '../../../formats/exported-arbitraries.ts'
import { inputCount } from '../../../support/input-count.ts'
import { vendorToDocument } from '../../../support/vendor-to-document.ts'

/** Many random flags cannot be exported, so fewer inputs would compare too little. */
const numRuns = Math.max(25, inputCount())
const vectors = JSON.parse(readFileSync(new URL('../../../support/data/goff-vectors.json', import.meta.url), 'utf8'))

type Ruleset = ReturnType<typeof rulesetOf>

/** Exports a flag, or returns the reason. */
function exported(ruleset: Ruleset, key = 'f') {
  const flag = ruleset.flag('default', key)
  if (!flag) throw new Error(`there is no flag "${key}"`)
  return exportGoff(
    flag,
    { environment: 'default' },
    {
      nowMs: Date.now(),
      flag: (name) => ruleset.flag('default', name),
      segment: (name) => ruleset.segment('default', name),
    },
  )
}

function imported(document: object): Ruleset {
  return rulesetOf(vendorToDocument('goff', document, 'default').document.flags as object[])
}

function variationOf(ruleset: Ruleset, key: string, context: EvaluationContext, nowMs = Date.now()) {
  return ruleset.find('default', 'default', key)?.evaluate(context, nowMs).variation
}

test('the flags of GO Feature Flag survive an import and an export', () => {
  const flags = { ...vectors.flags, ...vectors.progressive }
  const ruleset = imported(flags)
  const reasons = new Set<string>()
  const again: Record<string, object> = {}
  for (const key of Object.keys(flags)) {
    const flag = exported(ruleset, key)
    if (typeof flag === 'string') reasons.add(`${key}: ${flag}`)
    else again[key] = flag
  }
  expect(Object.keys(again).length).toBeGreaterThan(270)
  expect(
    [...reasons].filter((reason) => !/^(experiment|scheduled)|^query-\d+: it (compares|reads)/.test(reason)),
  ).toEqual([])
  const twin = imported(again)
  for (const context of [...vectors.contexts.slice(0, 10), ...vectors.subjects.slice(0, 5)]) {
    const nowMs = Date.parse(context.gofeatureflag.currentDateTime)
    for (const key of Object.keys(again))
      expect(variationOf(twin, key, context, nowMs), key).toBe(variationOf(ruleset, key, context, nowMs))
  }
})

test('the import of random exported flags serves the same variations', () => {
  let compared = 0
  fc.assert(
    fc.property(exportedFlags, exportedContexts, ({ flags, segments }, contexts) => {
      const ruleset = rulesetOf(flags, segments)
      const flag = exported(ruleset)
      if (typeof flag === 'string')
        return /^it (has no off variation|compares the subject with an empty text)/.test(flag)
      // Only the import limits the steps of a flag.
      const { document, skipped } = vendorToDocument('goff', { f: flag }, 'default', { skipInvalid: true })
      if (skipped.length > 0) return /can take \d+ steps/.test(skipped[0]?.message ?? '')
      const twin = rulesetOf(document.flags as object[])
      for (const context of contexts) {
        compared++
        // GO Feature Flag adds an empty targeting key.
        const theirs = variationOf(twin, 'f', { targetingKey: '', ...context })
        expect(theirs, JSON.stringify([flag, context])).toBe(variationOf(ruleset, 'f', context))
      }
      return true
    }),
    { numRuns },
  )
  expect(compared).toBeGreaterThan(numRuns)
})

const variations = { on: true, off: false }
const half = [
  { variation: 'on', weight: 2_500 },
  { variation: 'off', weight: 7_500 },
]
const staff = { if: { attribute: 'plan', op: 'in', values: ['staff'] }, serve: { variation: 'on' } }
const share = { rollout: { algorithm: 'goff', weights: half } }

test('percentages, a disabled flag and metadata have their own form', () => {
  const rules = [{ ...staff, serve: share }]
  const ruleset = rulesetOf([
    { key: 'f', variations, enabled: true, rules, fallthrough: share, metadata: { owner: 'shop' } },
    { key: 'off', variations, enabled: false, offVariation: 'off', rules, fallthrough: share },
    { key: 'none', variations, enabled: false },
  ])
  const percentage = { on: 25, off: 75 }
  const query = '{"some":[{"merge":[{"var":"plan"}]},{"===":[{"var":""},"staff"]}]}'
  expect(exported(ruleset)).toEqual({
    variations,
    targeting: [{ query, percentage }],
    defaultRule: { percentage },
    metadata: { owner: 'shop' },
  })
  expect(exported(ruleset, 'off')).toEqual({ variations, defaultRule: { variation: 'off' } })
  expect(exported(ruleset, 'none')).toEqual({ variations, defaultRule: { variation: 'on' }, disable: true })
})

test('a flag that schedules have released to all users needs no schedule', () => {
  const schedule = [{ at: '2026-01-02T00:00:00Z', weights: [{ variation: 'on', weight: 10_000 }] }]
  const flag = {
    enabled: false,
    switchSchedule: [{ at: '2026-01-01T00:00:00Z', enabled: true }],
    fallthrough: { rollout: { weights: half, schedule } },
  }
  expect(exported(rulesetOf([{ key: 'f', variations, ...flag }]))).toMatchObject({ defaultRule: { variation: 'on' } })
})

test.each<[reason: string, flag: object]>([
  ['its values have several types, or one is null', { variations: { on: true, off: null } }],
  ['users without a matching rule get no variation', { rules: [staff], fallthrough: undefined }],
  [
    'it has percentages, and users without "targetingKey" would lose the variation of its other rules',
    { rules: [staff], fallthrough: share },
  ],
  [
    'its percentages identify users by several attributes',
    { rules: [{ ...staff, serve: { rollout: { ...share.rollout, bucketBy: 'plan' } } }], fallthrough: share },
  ],
  ['its percentages have a salt', { fallthrough: { rollout: { ...share.rollout, salt: 'x' } } }],
  [
    'its percentages have another order, or change in another way, than GO Feature Flag supports',
    { fallthrough: { rollout: { algorithm: 'goff', weights: half.toReversed() } } },
  ],
  [
    'its percentages use the algorithm "flagd", and GO Feature Flag has only "goff"',
    { fallthrough: { rollout: { algorithm: 'flagd', weights: half } } },
  ],
  ['it compares versions', { rules: [{ ...staff, if: { attribute: 'v', op: 'semverGt', values: ['1.0.0'] } }] }],
  [
    'it reads an attribute that GO Feature Flag replaces',
    { rules: [{ ...staff, if: { attribute: 'key', op: 'eq', values: ['a'] } }] },
  ],
  [
    'it compares the subject with an empty text, which is a missing one there',
    { rules: [{ ...staff, if: { attribute: 'targetingKey', op: 'neq', values: [''] } }] },
  ],
  ['it has a schedule', { switchSchedule: [{ at: '2090-01-01', enabled: false }] }],
])('the export explains: %s', (reason, flag) => {
  const fallthrough = { variation: 'off' }
  expect(exported(rulesetOf([{ key: 'f', variations, enabled: true, fallthrough, ...flag }]))).toBe(reason)
})

function longestList(value: unknown): number {
  if (typeof value !== 'object' || value === null) return 0
  const own = Array.isArray(value) ? value.length : 0
  return Math.max(own, ...Object.values(value).map(longestList))
}

test('the engine of GO Feature Flag accepts long lists and many conditions', () => {
  const users = Array.from({ length: 2 * queryLimits.listItems + 500 }, (_, index) => `user-${index}`)
  const countries = users.slice(0, queryLimits.listItems + 1)
  const conditions = [
    { segment: 'staff' },
    { attribute: 'country', op: 'in', values: countries },
    { attribute: 'country', op: 'goff:in', values: countries },
    { flag: 'many-rules', variations: ['on'] },
  ]
  const [plain, serve] = [
    { enabled: true, offVariation: 'off', fallthrough: { variation: 'off' } },
    { variation: 'on' },
  ]
  const ids = Object.fromEntries(users.map((_, index) => [String(index), 'on']))
  const rules = users.slice(0, 600).map((plan) => ({ if: { attribute: 'plan', op: 'eq', values: [plan] }, serve }))
  const flags = [
    ...conditions.map((condition, index) => ({ ...plain, key: `f${index}`, rules: [{ if: condition, serve }] })),
    { ...plain, key: 'ids', overrides: { targetingKey: ids } },
    { ...plain, key: 'many-rules', rules },
  ]
  const ruleset = rulesetOf(flags, [{ key: 'staff', included: users }])
  const contexts = [
    { targetingKey: users.at(-1) },
    { targetingKey: '2400', country: countries.at(-1), plan: 'user-599' },
    { targetingKey: 'nobody', country: 'DE', plan: 'x' },
  ]
  for (const { key } of flags) {
    const flag = exported(ruleset, key)
    expect(flag, key).toBeTypeOf('object')
    for (const { query = '' } of (flag as GoffFlag).targeting ?? []) {
      const lists = query?.startsWith('{') ? JSON.parse(query) : JSON.parse(`[${/\[.*?\]/.exec(query ?? '')}]`)
      expect(longestList(lists), key).toBeLessThanOrEqual(queryLimits.listItems)
    }
    // The import limits the size of a flag.
    const { document, skipped } = vendorToDocument('goff', { [key]: flag }, 'default', { skipInvalid: true })
    const twin = rulesetOf(document.flags as object[])
    if (skipped.length === 0)
      for (const context of contexts)
        expect(variationOf(twin, key, context), key).toBe(variationOf(ruleset, key, context))
  }
})

test.each([{}, { bucketingKey: 'team' }, { targeting: [{ query: 'staff eq true', variation: 'on' }] }])(
  'an imported flag at zero percent is off without a user, and exports unchanged: %j',
  (rest) => {
    const f = { variations, defaultRule: { percentage: { on: 0, off: 100 } }, ...rest }
    const ruleset = imported({ f })
    expect(variationOf(ruleset, 'f', {})).toBe('off')
    expect(exported(ruleset)).toEqual(f)
  },
)
