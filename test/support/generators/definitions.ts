import fc from 'fast-check'
import {
  companyIds,
  countries,
  defined,
  flagKeys,
  laterTime,
  otherEnvironment,
  percentage,
  segmentKey,
  sometimes,
  someUsers,
  text,
  user,
  variation,
} from './names.ts'

/** A flag or segment in a request. */
export interface Definition {
  readonly key: string
  readonly [property: string]: unknown
}

const comparison = fc.oneof(
  fc.subarray([...countries], { minLength: 1 }).map((values) => ({ attribute: 'country', op: 'in', values })),
  fc.subarray([...companyIds], { minLength: 1 }).map((values) => ({ attribute: 'company', op: 'in', values })),
  someUsers.map((values) => ({ attribute: 'targetingKey', op: 'in', values })),
)

const condition: fc.Arbitrary<object> = fc.oneof(
  { weight: 4, arbitrary: comparison },
  { weight: 3, arbitrary: segmentKey.map((segment) => ({ segment })) },
  fc.tuple(comparison, comparison).map((all) => ({ all })),
  comparison.map((not) => ({ not })),
)

function weightsOf(percent: number): readonly object[] {
  return [
    { variation: 'on', weight: percent * 100 },
    { variation: 'off', weight: 10_000 - percent * 100 },
  ]
}

const split = fc.record({
  weights: percentage.map(weightsOf),
  bucketBy: fc.constantFrom<unknown>(undefined, undefined, 'company', 'company', ['device', 'company']),
})
const fixed = variation.map((name) => ({ variation: name }))
const rule = fc.record({
  if: condition,
  serve: fc.oneof(
    { weight: 3, arbitrary: fixed },
    split.map((rollout) => ({ rollout: defined(rollout) })),
  ),
})

const rolloutExtras = fc.oneof(
  { weight: 4, arbitrary: fc.constant({}) },
  fc.record({ at: laterTime, weights: percentage.map(weightsOf) }).map((step) => ({ schedule: [step] })),
  // biome-ignore lint/suspicious/noThenProperty: the action of a guard
  fc.constant({ guards: [{ event: 'error', against: 'off', then: 'off' }] }),
  fc.constant({ coverage: 5_000 }),
)
const fallthrough = fc.oneof(
  fixed,
  fc.tuple(split, rolloutExtras).map(([rollout, extras]) => ({ rollout: defined({ ...rollout, ...extras }) })),
)

const enabled = fc.constantFrom(true, true, true, false)
const switchSchedule = fc.record({ at: laterTime, enabled: fc.boolean() }).map((step) => [step])

/** Returns the settings of one environment of a flag. */
function settingsOf(key: string) {
  const earlier = flagKeys.slice(0, Math.max(0, flagKeys.indexOf(key as never)))
  const prerequisites: fc.Arbitrary<readonly object[]> =
    earlier.length === 0 ? fc.constant([]) : fc.constantFrom(...earlier).map((flag) => [{ flag, variations: ['on'] }])
  return {
    enabled,
    switchSchedule,
    fallthrough,
    prerequisites,
    rules: fc.array(rule, { maxLength: 2 }),
    overrides: fc.tuple(user, variation).map(([id, name]) => ({ targetingKey: { [id]: name } })),
  }
}

/** Returns a merge patch of one or two settings of an environment. */
export function settingsPatch(key: string): fc.Arbitrary<Readonly<Record<string, unknown>>> {
  const all: Record<string, fc.Arbitrary<unknown>> = { ...settingsOf(key), enabled: fc.boolean() }
  return fc
    .uniqueArray(fc.constantFrom('enabled', ...Object.keys(all)), { minLength: 1, maxLength: 2 })
    .chain((names) => fc.record(Object.fromEntries(names.map((name) => [name, all[name] as fc.Arbitrary<unknown>]))))
}

/** A merge patch that changes no evaluation. */
export const descriptionPatch = fc.oneof(
  fc.record({ description: text }),
  fc.record({ owner: fc.constantFrom('payments', 'web') }),
  fc.record({ tags: fc.subarray(['web', 'mobile']) }),
)

/** Returns a flag with the variations `on` and `off`. Those of `theme` are texts. */
export function flag(key: string): fc.Arbitrary<Definition> {
  const settings = settingsOf(key)
  const optional = {
    switchSchedule: sometimes(sometimes(settings.switchSchedule)),
    prerequisites: sometimes(settings.prerequisites),
    rules: sometimes(settings.rules),
    overrides: sometimes(settings.overrides),
  }
  const own = fc
    .record({ ...optional, enabled: fc.option(enabled, { nil: undefined }), fallthrough: sometimes(fallthrough) })
    .map(defined)
  const values = key === 'theme' ? { type: 'string', variations: { on: 'dark', off: 'light' } } : {}
  return fc
    .record({
      ...optional,
      enabled,
      fallthrough,
      description: sometimes(text),
      // No flag refers to the last one, so pages can evaluate all others.
      availableTo: key === 'search' ? sometimes(fc.constant(['server'])) : fc.constant(undefined),
      environments: fc.dictionary(otherEnvironment, own, { maxKeys: 3, noNullPrototype: true }),
    })
    .map((properties) => defined({ key, ...values, offVariation: 'off', ...properties }))
}

/** Returns a segment. One of twenty is so long that the node stores it in parts. */
export function segment(key: string): fc.Arbitrary<Definition> {
  return fc
    .record({
      ids: someUsers,
      isLong: fc.noBias(fc.nat({ max: 19 })).map((number) => number === 19),
      excluded: sometimes(user.map((id) => [id])),
      if: sometimes(comparison),
      description: sometimes(text),
    })
    .map(({ ids, isLong, ...rest }) => defined({ key, included: isLong ? ['{{many-ids}}', ...ids] : ids, ...rest }))
}

/** Returns a document of Unleash whose flag begins at a time. People write such times with and without a zone. */
export function unleashDocument(name: string): fc.Arbitrary<object> {
  return fc.constantFrom('{{time:120}}', '{{local-time:120}}', '{{local-time:-120}}').map((value) => {
    const constraints = [{ contextName: 'currentTime', operator: 'DATE_AFTER', value }]
    return { version: 2, features: [{ name, enabled: true, strategies: [{ name: 'default', constraints }] }] }
  })
}
