import { conditions } from './conditions.ts'

const on = { variation: 'on' }
const off = { variation: 'off' }

const weights = (share: number) => [
  { variation: 'on', weight: share },
  { variation: 'off', weight: 10_000 - share },
]
const rollout = (more: object) => ({ fallthrough: { rollout: { weights: weights(5_000), ...more } } })

const purchase = { name: 'purchase', kind: 'conversion', better: 'up' }
const revenue = { name: 'revenue', kind: 'value', better: 'up' }
const error = { name: 'error', kind: 'conversion', better: 'down' }
const guard = { event: 'error', against: 'off', worseBy: { relative: 0.5 }, confidence: 0.99, minSubjects: 100_000 }
// A constant, because the linter treats an object with the property `then` as a promise.
const action = 'then'

export const segments: readonly object[] = [
  {
    key: 'beta',
    description: 'People who asked for it',
    included: ['user-1', 'user-2', 'user-77'],
    excluded: ['user-4'],
    if: { attribute: 'plan', op: 'eq', values: ['pro'] },
  },
  {
    key: 'europe',
    if: {
      any: [
        { attribute: 'country', op: 'in', values: ['DE', 'FR', 'ES'] },
        { attribute: 'ip', op: 'cidr', values: ['10.0.0.0/8'] },
      ],
    },
  },
  { key: 'both', if: { all: [{ segment: 'beta' }, { segment: 'europe' }] } },
]

/** Flags of the namespace `default`, in an order in which each names only earlier ones. Add new features at the end. */
export const flags: readonly object[] = [
  ...Object.entries(conditions).map(([name, condition]) => ({
    key: `op-${name}`,
    tags: ['operators'],
    rules: [{ id: 'r', if: condition, serve: on }],
    fallthrough: off,
  })),
  {
    key: 'text',
    type: 'string',
    description: 'A text – ü 日本 🎌',
    owner: 'payments',
    tags: ['t1', 't2'],
    metadata: { team: 'a', tier: 1, live: true },
    variations: { a: 'Ä', b: '', c: '42' },
    offVariation: 'b',
    rules: [{ id: 'pro', description: 'those who pay', if: conditions.eq, serve: { variation: 'c' } }],
    fallthrough: { variation: 'a' },
  },
  {
    key: 'number',
    type: 'number',
    variations: { zero: 0, small: -1.5e-7, big: Number.MAX_SAFE_INTEGER },
    offVariation: 'zero',
    fallthrough: {
      rollout: {
        weights: [
          { variation: 'zero', weight: 3333 },
          { variation: 'small', weight: 3333 },
          { variation: 'big', weight: 3334 },
        ],
      },
    },
  },
  {
    key: 'json',
    type: 'json',
    variations: { a: { deep: { er: [1, null, 'x', { y: false }] } }, b: [], c: null },
    offVariation: 'c',
    overrides: { targetingKey: { 'user-3': 'b' } },
    fallthrough: { variation: 'a' },
  },
  ...['größe/日本', 'team/checkout:v2', 'k'.repeat(128), "it's (new)! a+b@c"].map((key) => ({ key, fallthrough: on })),
  ...[0, 0.01, 10, 25, 50, 99.99, 100].map((share) => ({ key: `part-${share}`, rolloutPercentage: share })),
  ...['flags', 'flagd', 'unleash', 'unleashVariants', 'goff'].map((algorithm) => ({
    key: `by-${algorithm}`,
    ...rollout({ algorithm, salt: 's1', weights: weights(4_000) }),
  })),
  { key: 'by-company', ...rollout({ bucketBy: 'company', coverage: 8000 }) },
  { key: 'by-hundred', ...rollout({ algorithm: 'unleash', buckets: 100, salt: 's2' }) },
  {
    key: 'scheduled',
    ...rollout({
      weights: weights(0),
      schedule: [
        { at: '2026-01-01T00:00:00Z', weights: weights(2_000) },
        { at: '2026-02-01T00:00:00Z', weights: weights(6_000) },
        { at: '2099-01-01T00:00:00Z', weights: weights(10_000) },
      ],
    }),
  },
  {
    key: 'scheduled-line',
    ...rollout({
      weights: weights(1_000),
      curve: 'linear',
      schedule: [
        { at: '2026-01-01T00:00:00Z', weights: weights(3_000) },
        { at: '2026-02-01T00:00:00Z', weights: weights(7_000) },
      ],
    }),
  },
  {
    key: 'overridden',
    overrides: {
      version: { v1: 'on' },
      group: { g1: 'off' },
      targetingKey: { 'user-7': 'on', 'user-8': 'off' },
    },
    fallthrough: off,
  },
  {
    key: 'places',
    enabled: false,
    environments: {
      qa: { enabled: true, fallthrough: on },
      production: {
        enabled: true,
        rules: [{ id: 'de', if: { attribute: 'country', op: 'eq', values: ['DE'] }, serve: on }],
        fallthrough: off,
      },
      staging: { enabled: true, rolloutPercentage: 30 },
    },
  },
  {
    key: 'needs',
    prerequisites: [
      { flag: 'op-eq', variations: ['on'] },
      { flag: 'part-50', variations: ['on'] },
    ],
    fallthrough: on,
  },
  {
    key: 'needs-places',
    prerequisites: [{ flag: 'places', variations: ['on'] }],
    fallthrough: on,
    environments: { qa: { prerequisites: [] } },
  },
  { key: 'forever', name: 'A name', lifecycle: 'permanent', fallthrough: on },
  { key: 'short-lived', lifecycle: 'temporary', expectedUntil: '2026-06-01T00:00:00Z', fallthrough: on },
  {
    key: 'by-clock',
    enabled: false,
    switchSchedule: [
      { at: '2026-01-01T00:00:00Z', enabled: true },
      { at: '2099-01-01T00:00:00Z', enabled: false },
    ],
    fallthrough: on,
  },
  { key: 'compared', experiment: { control: 'off', events: [purchase, revenue] }, ...rollout({}) },
  {
    key: 'guarded',
    experiment: { control: 'off', events: [error] },
    ...rollout({ guards: [{ ...guard, [action]: 'off' }] }),
  },
  { key: 'bandit', ...rollout({ bandit: { event: 'purchase' } }) },
  { key: 'by-first', ...rollout({ bucketBy: ['company', 'email'] }) },
  {
    key: 'by-launchdarkly',
    ...rollout({
      algorithm: 'launchdarkly',
      salt: 'by-launchdarkly.s3',
      weights: [
        { variation: 'on', weight: 3_333.3 },
        { variation: 'off', weight: 6_666.7 },
      ],
    }),
  },
  {
    key: 'checked',
    type: 'json',
    schema: { type: 'object', properties: { max: { type: 'integer', minimum: 1 } }, required: ['max'] },
    variations: { a: { max: 10 }, b: { max: 20 } },
    fallthrough: { variation: 'a' },
  },
  { key: 'for-servers', availableTo: ['server'], fallthrough: on },
  {
    key: 'needs-enabled',
    prerequisites: [{ flag: 'places', variations: ['on', 'off'], enabled: true }],
    fallthrough: on,
  },
  {
    key: 'open-on-weekends',
    rules: [{ id: 'weekly-hours', if: { not: { during: { days: ['sat', 'sun'] } } }, serve: off }],
    fallthrough: on,
  },
]

/** Documents of other servers, by the format of the import. */
export const foreign: Readonly<Record<string, object>> = {
  flagd: {
    $evaluators: { pro: { '==': [{ var: 'plan' }, 'pro'] } },
    flags: {
      'from-flagd': {
        state: 'ENABLED',
        variants: { red: 'r', blue: 'b' },
        defaultVariant: 'red',
        targeting: {
          if: [
            { $ref: 'pro' },
            'blue',
            {
              fractional: [
                ['red', 50],
                ['blue', 50],
              ],
            },
          ],
        },
      },
    },
  },
  unleash: {
    version: 1,
    features: [
      {
        name: 'from-unleash',
        enabled: true,
        strategies: [
          {
            name: 'flexibleRollout',
            parameters: { rollout: 50, stickiness: 'default', groupId: 'g' },
            constraints: [{ contextName: 'country', operator: 'IN', values: ['DE', 'FR'] }],
          },
        ],
        variants: [
          { name: 'v1', weight: 500, payload: { type: 'string', value: 'x' } },
          { name: 'v2', weight: 500 },
        ],
      },
    ],
  },
  goff: {
    'from-goff': {
      variations: { A: 'a', B: 'b' },
      targeting: [{ query: 'plan eq "pro"', variation: 'B' }],
      defaultRule: { percentage: { A: 30, B: 70 } },
    },
  },
  launchdarkly: {
    environments: { production: launchDarklyEnvironment(true), staging: launchDarklyEnvironment(false) },
    descriptions: {
      'from-launchdarkly': {
        name: 'The shop',
        tags: ['web'],
        temporary: true,
        variations: [{ value: true, name: 'Shown' }, { value: false }],
      },
    },
  },
}

function launchDarklyEnvironment(enabled: boolean): object {
  const clause = (attribute: string, op: string, value: string) => ({ attribute, op, values: [value], negate: false })
  return {
    flags: {
      'from-launchdarkly': {
        on: enabled,
        salt: 's',
        variations: [true, false],
        offVariation: 1,
        targets: [{ variation: 0, values: ['user-3'] }],
        rules: [
          { id: 'beta', clauses: [clause('', 'segmentMatch', 'testers')], variation: 0 },
          { id: 'pro', clauses: [clause('plan', 'in', 'pro'), clause('app', 'semVerLessThan', '3.0.0')], variation: 1 },
        ],
        fallthrough: {
          rollout: {
            variations: [
              { variation: 0, weight: 33_333 },
              { variation: 1, weight: 66_667 },
            ],
          },
        },
      },
    },
    segments: { testers: { salt: 't', included: [enabled ? 'user-1' : 'user-2'] } },
  }
}
