import { expect, test } from 'vitest'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'

const ruled = (condition: object) => ({ key: 'a', rules: [{ if: condition, serve: { variation: 'on' } }] })
/** Returns a condition with this many levels. */
const nested = (levels: number): object => (levels === 1 ? { all: [] } : { not: nested(levels - 1) })
const weights = [{ variation: 'on', weight: 10_000 }]
const rolled = (more: object) => ({ key: 'a', fallthrough: { rollout: { weights, ...more } } })
const blue = 'refers to the variation "blue", which does not exist'
const [notAnInstant, notLater] = ['must be a valid RFC 3339 date-time', 'must be later than the previous step']

const senseless: [name: string, body: object, fault: string][] = [
  [
    'a rule that serves what is not there',
    { key: 'a', rules: [{ if: { all: [] }, serve: { variation: 'blue' } }] },
    `rules[0].serve.variation ${blue}`,
  ],
  ['an unknown off variation', { key: 'a', offVariation: 'blue' }, `offVariation ${blue}`],
  ['an unknown fallthrough', { key: 'a', fallthrough: { variation: 'blue' } }, `fallthrough.variation ${blue}`],
  ['an unknown override', { key: 'a', overrides: { group: { 'g 1': 'blue' } } }, `overrides.group["g 1"] ${blue}`],
  [
    'an unknown variation in a rollout',
    rolled({ weights: [{ variation: 'blue', weight: 10_000 }] }),
    `fallthrough.rollout.weights[0].variation ${blue}`,
  ],
  [
    'weights that do not sum',
    rolled({ weights: [{ variation: 'on', weight: 9_999 }] }),
    'fallthrough.rollout.weights must sum to 10000, not 9999',
  ],
  [
    'weights in percent',
    rolled({ weights: ['on', 'off'].map((variation) => ({ variation, weight: 50 })) }),
    'fallthrough.rollout.weights must sum to 10000, not 100: the weight of 25 % is 2500',
  ],
  [
    'a number of buckets of our own',
    rolled({ buckets: 5 }),
    'fallthrough.rollout.buckets is not available for the algorithm "flags", which always has 10000',
  ],
  [
    'a share of the subjects by a number of buckets of our own',
    ruled({ bucket: { salt: '', below: 5, buckets: 5 } }),
    'rules[0].if.bucket.buckets is not available for the algorithm "flags", which always has 10000',
  ],
  [
    'a coverage for the hash of another server',
    rolled({ coverage: 5, algorithm: 'goff' }),
    'fallthrough.rollout.coverage is not available for the algorithm "goff"',
  ],
  [
    'an unknown variation in an environment',
    { key: 'a', environments: { qa: { fallthrough: { variation: 'blue' } } } },
    `environments.qa.fallthrough.variation ${blue}`,
  ],
  [
    'an unknown operator',
    ruled({ attribute: 'a', op: 'like', values: ['x'] }),
    'rules[0].if.op "like" is not an operator',
  ],
  [
    'a bad value deep in a condition',
    ruled({ any: [{ not: { attribute: 'ip', op: 'cidr', values: ['10.0.0.0/8', '10.0.0.0/40'] } }] }),
    'rules[0].if.any[0].not.values[1] must be an IPv4 or IPv6 address or CIDR block such as 10.0.0.0/8',
  ],
  [
    'two rules of one id',
    { key: 'a', rules: ['r', 'r'].map((id) => ({ id, if: { all: [] }, serve: { variation: 'on' } })) },
    'rules[1].id "r" is the id of an earlier rule',
  ],
  [
    'two rules of one id in an environment',
    {
      key: 'a',
      environments: {
        qa: { rules: ['r', 's', 's'].map((id) => ({ id, if: { all: [] }, serve: { variation: 'on' } })) },
      },
    },
    'environments.qa.rules[2].id "s" is the id of an earlier rule',
  ],
  [
    'an environment default',
    { key: 'a', environments: { default: { enabled: true } } },
    'environments.default is not allowed: the top level of the flag is this environment',
  ],
  ['another namespace', { key: 'a', namespace: 'other' }, 'namespace is "other", but the request is for "default"'],
  [
    'a flag of more than 64 KiB',
    { key: 'a', description: 'd', variations: { on: 'x'.repeat(65_452) }, fallthrough: { variation: 'on' } },
    'it is 65537 bytes of JSON, and at most 65536 are allowed: most of it is its variations. Store large values elsewhere, and serve their URL or id',
  ],
  [
    'a thousand and one conditions',
    ruled({ any: Array.from({ length: 1_000 }, () => ({ all: [] })) }),
    'rules[0].if.any[999] exceeds the limit of 1000 conditions per flag',
  ],
  [
    'a condition of more than 32 levels',
    ruled(nested(33)),
    `rules[0].if${'.not'.repeat(32)} nests deeper than 32 levels`,
  ],
  [
    'a percentage of a variation that is not there',
    { key: 'a', variations: { red: 1, green: 2 }, rolloutPercentage: 1 },
    'rolloutPercentage requires a variation "on". Use a complete rollout instead',
  ],
  [
    'a percentage that leaves the others without a variation',
    { key: 'a', variations: { on: 1, green: 2, red: 3 }, environments: { qa: { rolloutPercentage: 1 } } },
    'environments.qa.rolloutPercentage requires an off variation for the other users. Use a complete rollout instead',
  ],
  [
    'a schedule that does not ascend',
    rolled({ schedule: ['2026-01-02', '2026-01-02'].map((at) => ({ at, weights })) }),
    `fallthrough.rollout.schedule[1].at ${notLater}`,
  ],
  [
    'a schedule from a day that does not exist',
    rolled({ schedule: [{ at: '2026-01-32', weights }] }),
    `fallthrough.rollout.schedule[0].at ${notAnInstant}`,
  ],
  [
    'a schedule with a step that does not sum',
    rolled({ schedule: [{ at: '2026-01-01', weights: [{ variation: 'on', weight: 1 }] }] }),
    'fallthrough.rollout.schedule[0].weights must sum to 10000, not 1',
  ],
  [
    'a ramp from one variation to another',
    rolled({
      curve: 'linear',
      schedule: [
        { at: '2026-01-02', weights },
        { at: '2026-01-03', weights: [{ variation: 'off', weight: 10_000 }] },
      ],
    }),
    'fallthrough.rollout.schedule[1].weights must have the same variations in the same order as the first step, because the curve is linear',
  ],
  [
    'a switch on a day that does not exist',
    { key: 'a', switchSchedule: [{ at: '2026-02-30', enabled: true }] },
    `switchSchedule[0].at ${notAnInstant}`,
  ],
  [
    'switches that do not ascend',
    {
      key: 'a',
      environments: { qa: { switchSchedule: [true, false].map((enabled) => ({ at: '2026-01-02', enabled })) } },
    },
    `environments.qa.switchSchedule[1].at ${notLater}`,
  ],
]

test.each(senseless)('%s makes no sense, and the issue says where and why', (_name, body, issue) => {
  const expected = { code: 'INVALID', status: 422, message: `The flag "a" is invalid: ${issue}. Nothing was stored.` }
  expect(() => parseFlag('default', body)).toThrow(expect.objectContaining(expected))
})

test('at its limits a flag is taken, and a schedule without a ramp may name what it likes', () => {
  expect(() => parseFlag('default', ruled(nested(32)))).not.toThrow()
  expect(() => parseFlag('default', ruled({ any: Array(999).fill({ all: [] }) }))).not.toThrow()
  const variations = { on: 'x'.repeat(65_451) }
  expect(() =>
    parseFlag('default', { key: 'a', description: 'd', variations, fallthrough: { variation: 'on' } }),
  ).not.toThrow()
  const schedule = [
    { at: '2026-01-02', weights },
    { at: '2026-01-03', weights: [{ variation: 'off', weight: 10_000 }] },
  ]
  expect(() => parseFlag('default', rolled({ schedule }))).not.toThrow()
  expect(() => parseFlag('default', rolled({ curve: 'linear' }))).not.toThrow()
})
