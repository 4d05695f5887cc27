import { expect, test } from 'vitest'
import { FlagsError } from '../../../src/base/errors.ts'
import { parseFlag } from '../../../src/evaluation/compile/check/parse.ts'

const three = { a: 1, b: 2, c: 3 }
const many = (count: number) => Object.fromEntries(Array.from({ length: count }, (_, i) => [`v${i}`, i]))
const share = (...names: string[]) =>
  names.map((variation, i) => ({ variation, weight: i === 0 ? 10_000 - 100 * (names.length - 1) : 100 }))
const rollout = (more: object, ...names: string[]) => ({ rollout: { weights: share(...names), ...more } })
// A constant, because the linter treats an object with the property `then` as a promise.
const action = 'then'
const guards = (against: string) => ({ guards: [{ event: 'error', against, [action]: 'off' }] })
const bandit = (more: object = {}) => ({ bandit: { event: 'buy', ...more } })
const event = (name: string) => ({ name, kind: 'conversion', better: 'up' })
const everybody = (serve: object) => ({ rules: [{ if: { all: [] }, serve }] })

function issues(flag: object): string[] {
  try {
    parseFlag('default', { key: 'f', variations: three, ...flag })
    return []
  } catch (error) {
    if (!(error instanceof FlagsError)) throw error
    return error.faults.map(({ path, message }) => `${path} ${message}`)
  }
}

const alone = 'cannot be combined with a schedule, guard or experiment, because it changes the weights'
const schedule = [{ at: '2026-01-01', weights: share('a', 'b') }]
const v = (count: number) => Object.keys(many(count))

test.each<[what: string, flag: object, faults: string[]]>([
  ['an experiment', { experiment: { control: 'a', events: [event('buy'), event('stay')] } }, []],
  [
    'a control that is no variation, and an event twice',
    { experiment: { control: 'x', events: [event('buy'), event('stay'), event('buy')] } },
    [
      'experiment.control refers to the variation "x", which does not exist',
      'experiment.events[2].name "buy" occurs twice',
    ],
  ],
  [
    'sixteen variations to compare',
    { variations: many(16), experiment: { control: 'v0', events: [event('buy')] } },
    [],
  ],
  [
    'seventeen variations to compare',
    { variations: many(17), experiment: { control: 'v0', events: [event('buy')] } },
    ['experiment.control compares 17 variations, more than the limit of 16'],
  ],
  ['a guard', { fallthrough: rollout(guards('a'), 'a', 'b') }, []],
  [
    'a guard against what is no variation, in an environment too',
    {
      fallthrough: rollout(guards('x'), 'a', 'b'),
      environments: { 'q.a': { fallthrough: rollout(guards('y'), 'a', 'b') } },
    },
    [
      'fallthrough.rollout.guards[0].against refers to the variation "x", which does not exist',
      'environments["q.a"].fallthrough.rollout.guards[0].against refers to the variation "y", which does not exist',
    ],
  ],
  [
    'a guard in a rule',
    { ...everybody(rollout(guards('a'), 'a', 'b')), environments: { qa: everybody(rollout(guards('a'), 'a', 'b')) } },
    [
      'rules[0].serve.rollout.guards are only allowed in the fallthrough',
      'environments.qa.rules[0].serve.rollout.guards are only allowed in the fallthrough',
    ],
  ],
  ['a bandit', { fallthrough: rollout(bandit(), 'a', 'b') }, []],
  [
    'a bandit in a rule',
    { ...everybody(rollout(bandit(), 'a', 'b')), environments: { qa: everybody(rollout(bandit(), 'a', 'b')) } },
    [
      'rules[0].serve.rollout.bandit is only allowed in the fallthrough',
      'environments.qa.rules[0].serve.rollout.bandit is only allowed in the fallthrough',
    ],
  ],
  [
    'a bandit beside a schedule',
    { fallthrough: rollout({ ...bandit(), schedule }, 'a', 'b') },
    [`fallthrough.rollout.bandit ${alone}`],
  ],
  [
    'a bandit beside a guard',
    { fallthrough: rollout({ ...bandit(), ...guards('a') }, 'a', 'b') },
    [`fallthrough.rollout.bandit ${alone}`],
  ],
  [
    'a bandit beside an experiment, in an environment',
    {
      experiment: { control: 'a', events: [event('buy')] },
      environments: { qa: { fallthrough: rollout(bandit(), 'a', 'b') } },
    },
    [`environments.qa.fallthrough.rollout.bandit ${alone}`],
  ],
  [
    'a bandit that names a variation twice',
    { fallthrough: rollout(bandit(), 'a', 'b', 'a') },
    ['fallthrough.rollout.bandit requires weights with each variation once'],
  ],
  [
    'a bandit with one arm',
    { fallthrough: rollout(bandit(), 'a') },
    ['fallthrough.rollout.bandit requires 2 to 16 weights'],
  ],
  ['a bandit with sixteen arms', { variations: many(16), fallthrough: rollout(bandit(), ...v(16)) }, []],
  [
    'a bandit with seventeen arms',
    { variations: many(17), fallthrough: rollout(bandit(), ...v(17)) },
    ['fallthrough.rollout.bandit requires 2 to 16 weights'],
  ],
  ['a floor that is all there is', { fallthrough: rollout(bandit({ floor: 0.5 }), 'a', 'b') }, []],
  [
    'a floor that leaves nothing',
    { fallthrough: rollout(bandit({ floor: 0.34 }), 'a', 'b', 'c') },
    ['fallthrough.rollout.bandit.floor is too large for 3 variations'],
  ],
])('%s: an invalid value is reported with its path', (_what, flag, expected) => {
  expect(issues(flag)).toEqual(expected)
})
