import fc from 'fast-check'

/** Random projects of LaunchDarkly with one environment, and random contexts for its SDKs. */

const plans = ['pro', 'free', 'trial', 'Pro', '21', 'true', '']
const versions = ['1.2.3', '1.2', '2', '1.2.3-beta.1', 'v1.2.3', '10.0.0', 'x']
const instants = ['2026-01-01T00:00:00Z', '2026-01-01T01:00:00+01:00', '2026-07-01T12:30:00.5Z', '2026-01-01', 'soon']
const numbers = [0, 1, 21, -3.5, 1_767_225_600_000]
const ids = ['u1', 'u2', 'u3', 'o1', 'o2', '21']
const scalar = fc.constantFrom<unknown>(...plans, ...versions, ...instants, ...numbers, ...ids, true, false)

const attributes = fc.record(
  {
    plan: fc.constantFrom<unknown>(...plans),
    age: fc.constantFrom<unknown>(...numbers, '21'),
    beta: fc.constantFrom<unknown>(true, false, 'true', null),
    tags: fc.array(scalar, { maxLength: 3 }),
    release: fc.constantFrom<unknown>(...versions),
    since: fc.constantFrom<unknown>(...instants, ...numbers),
    address: fc.record({ city: scalar }),
    'a/b': scalar,
    anonymous: fc.boolean(),
  },
  { requiredKeys: [] },
)
const kinds = ['user', 'organization', 'device'] as const
const contextOf = fc.tuple(fc.constantFrom(...ids), attributes).map(([key, more]) => ({ ...more, key }))

/** A context with some of the kinds, as an SDK accepts it. */
export const context = fc
  .record(Object.fromEntries(kinds.map((kind) => [kind, contextOf])), { requiredKeys: [] })
  .filter((all) => Object.keys(all).length > 0)
  .map((all) => ({ kind: 'multi', ...all }))

const contextKind = fc.constantFrom(...kinds)
const attribute = fc.constantFrom(
  ...['key', 'plan', 'age', 'beta', 'tags', 'release', 'since', '/address/city', '/a~1b', '/plan', 'missing'],
  ...['anonymous', 'plan', 'age', 'release', 'since'],
)
const comparison = fc.record({
  attribute,
  contextKind,
  op: fc.constantFrom(
    ...['in', 'in', 'in', 'contains', 'startsWith', 'endsWith', 'lessThan', 'lessThanOrEqual', 'greaterThan'],
    ...['greaterThanOrEqual', 'before', 'after', 'semVerEqual', 'semVerLessThan', 'semVerGreaterThan'],
  ),
  values: fc.array(scalar, { maxLength: 4 }),
  negate: fc.boolean(),
})
const pattern = comparison.chain((clause) =>
  fc.constantFrom('^p', 'o$', '^[0-9.]+$', 'r.e').map((source) => ({ ...clause, op: 'matches', values: [source] })),
)
const ofKind = fc.record({
  attribute: fc.constant('kind'),
  op: fc.constant('in'),
  values: fc.subarray([...kinds, 'other']),
  negate: fc.boolean(),
})
/** Data from before context kinds has no `contextKind`, and names instead of paths. */
const old = fc.record({
  attribute: fc.constantFrom('plan', 'a/b', 'key'),
  op: fc.constant('in'),
  values: fc.array(scalar, { maxLength: 4 }),
  negate: fc.boolean(),
})

function clausesWith(segments: readonly string[]) {
  const member = fc.record({
    attribute: fc.constant(''),
    op: fc.constant('segmentMatch'),
    values: fc.subarray([...segments, 'deleted']),
    negate: fc.boolean(),
  })
  const clause = fc.oneof({ weight: 6, arbitrary: comparison }, { weight: 2, arbitrary: member }, pattern, ofKind, old)
  return fc.array(clause, { maxLength: 2 })
}

const salt = fc.constantFrom('salt', '0f3a', '')
const bucketBy = fc.constantFrom(undefined, 'key', 'plan', 'age', 'beta', '/address/city')
const parts = fc.constantFrom(0, 1, 33_333, 50_000, 66_667, 99_999, 100_000)
const keys = fc.subarray(ids)

function segment(key: string, others: readonly string[]) {
  return fc.record({
    key: fc.constant(key),
    version: fc.constant(1),
    salt,
    included: keys,
    excluded: keys,
    includedContexts: fc.array(fc.record({ contextKind, values: keys }), { maxLength: 1 }),
    excludedContexts: fc.array(fc.record({ contextKind, values: keys }), { maxLength: 1 }),
    rules: fc.array(
      fc.record(
        { clauses: clausesWith(others), weight: parts, bucketBy, rolloutContextKind: contextKind },
        { requiredKeys: ['clauses', 'rolloutContextKind'] },
      ),
      { maxLength: 2 },
    ),
  })
}

const variation = fc.constantFrom(0, 1, 2)
const rollout = fc.record(
  {
    kind: fc.constantFrom('rollout', 'experiment'),
    contextKind,
    bucketBy,
    seed: fc.integer({ min: 1, max: 1_000 }),
    variations: fc.array(fc.record({ variation, weight: parts }), { minLength: 1, maxLength: 3 }),
  },
  { requiredKeys: ['kind', 'contextKind', 'variations'] },
)
const served = fc.oneof(fc.record({ variation }), fc.record({ rollout }))

/** The same id can occur in several targets. */
const targets = fc.array(fc.record({ variation, values: keys }), { maxLength: 3 })
const contextTargets = fc.array(fc.record({ variation, values: keys, contextKind }), { maxLength: 3 })

function flag(key: string, others: readonly string[], segments: readonly string[]) {
  const prerequisite = fc.record({ key: fc.constantFrom(...others, key), variation })
  return fc.record({
    key: fc.constant(key),
    version: fc.constant(1),
    on: fc.constantFrom(true, true, true, false),
    salt,
    variations: fc.constantFrom<unknown[]>([true, false, true], ['a', '1', 'a'], [0, 1.5, 2], [{ a: 1 }, [], 'x']),
    offVariation: variation,
    prerequisites: others.length > 0 ? fc.array(prerequisite, { maxLength: 1 }).map(without(key)) : fc.constant([]),
    targets,
    contextTargets: fc.oneof(fc.constant([]), contextTargets),
    rules: fc
      .array(fc.tuple(clausesWith(segments), served), { maxLength: 3 })
      .map((rules) => rules.map(([clauses, serve], index) => ({ id: `r${index}`, clauses, ...serve }))),
    fallthrough: served,
  })
}

function without(key: string) {
  return (prerequisites: { key: string; variation: number }[]) => prerequisites.filter((one) => one.key !== key)
}

/** The response of `/sdk/latest-all`. References point to earlier flags and segments, so none is circular. */
export const environment = fc
  .tuple(
    fc.tuple(segment('s0', []), segment('s1', ['s0']), segment('s2', ['s0', 's1'])),
    fc.tuple(
      flag('f0', [], ['s0', 's1', 's2']),
      flag('f1', ['f0'], ['s0', 's1', 's2']),
      flag('f2', ['f0', 'f1'], ['s0', 's1', 's2']),
    ),
  )
  .map(([segments, flags]) => ({
    flags: Object.fromEntries(flags.map((one) => [one.key, one])),
    segments: Object.fromEntries(segments.map((one) => [one.key, one])),
  }))
