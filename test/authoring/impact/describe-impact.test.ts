import { expect, test } from 'vitest'
import { describeImpact, listImpactLines } from '../../../src/authoring/impact/describe-impact.ts'
import { heavy } from '../../support/heavy.ts'
import { compare, type State } from './compare.ts'

const [on, off] = [{ variation: 'on' }, { variation: 'off' }]
const weigh = (shares: Record<string, number>) =>
  Object.entries(shares).map(([variation, share]) => ({ variation, weight: Math.round(share * 100) }))
const split = (shares: Record<string, number>, rest = {}) => ({ rollout: { weights: weigh(shares), ...rest } })
const percent = (share: number, rest = {}) => split({ on: share, off: 100 - share }, rest)
const is = (attribute: string, ...values: unknown[]) => ({ attribute, op: 'in', values })
const has = (attribute: string, op: string, ...values: unknown[]) => ({ attribute, op, values })
const rule = (condition: object, serve: object = on) => ({ if: condition, serve })
const flag = (settings: object) => ({ key: 'f', enabled: true, fallthrough: off, ...settings })
const colors = { type: 'string', variations: { red: 'red', blue: 'blue', green: 'green' }, offVariation: 'red' }
const beta = { key: 'beta', included: ['ann', 'bob', 'cy'] }
const forBeta = { rules: [rule({ segment: 'beta' })] }
const step = (day: number, share: number) => ({
  at: `2027-02-0${day}T09:00:00Z`,
  weights: weigh({ on: share, off: 100 - share }),
})
const users = (count: number, first = 0) => Array.from({ length: count }, (_, index) => `user-${first + index}`)

function describeWrite(before: State, after: State, options = {}): string {
  return listImpactLines(describeImpact(compare(before, after, options).impact, (at) => at.slice(0, 10))).join('\n')
}

function describeEdit(settings: object, edit: object): string {
  const state = (own: object) => ({ flags: [flag(own)], segments: [beta] })
  return describeWrite(state(settings), state({ ...settings, ...edit }))
    .replace('f in default\n', '')
    .replace(/^ +/gm, '')
}

test('a percentage behind a rule for everyone affects nobody', () => {
  expect(describeEdit({ rules: [rule({ all: [] }, percent(25))] }, { fallthrough: percent(50) })).toMatchInlineSnapshot(
    `"Nobody is affected, now or later."`,
  )
})

test('the default percentage leaves out the users whom a rule serves', () => {
  expect(
    describeEdit({ rules: [rule(is('country', 'DE'), percent(25))] }, { fallthrough: percent(50) }),
  ).toMatchInlineSnapshot(`"50% of users gain the feature, except users where country is DE (still 25% on)."`)
  expect(describeEdit({ ...forBeta, fallthrough: percent(25) }, { fallthrough: percent(10) })).toMatchInlineSnapshot(
    `"15% of users lose the feature (making it 10% on), except users in segment beta (still on)."`,
  )
})

test('shares are exact, down to a single bucket', () => {
  expect(describeEdit({ fallthrough: percent(25) }, { fallthrough: percent(25.01) })).toMatchInlineSnapshot(
    `"0.01% of users gain the feature (making it 25.01% on)."`,
  )
  expect(
    describeEdit({ fallthrough: percent(25) }, { fallthrough: percent(25, { salt: 'new' }) }),
  ).toMatchInlineSnapshot(`"18.75% of users lose the feature and 18.75% gain the feature (making it 25% on)."`)
})

test('a split names everyone who moves', () => {
  const before = { ...colors, fallthrough: split({ red: 80, blue: 10, green: 10 }) }
  expect(describeEdit(before, { fallthrough: split({ red: 60, blue: 20, green: 20 }) })).toMatchInlineSnapshot(
    `"10% of users get green instead of blue and 20% get blue instead of red (making it 20% green, 20% blue, 60% red)."`,
  )
})

test('turning a flag on or off names the users whom its rules serve', () => {
  expect(describeEdit({ ...forBeta, enabled: false }, { enabled: true })).toMatchInlineSnapshot(
    `"Users in segment beta gain the feature."`,
  )
  expect(describeEdit({ ...forBeta, enabled: false, fallthrough: on }, { enabled: true })).toMatchInlineSnapshot(
    `"Everyone gains the feature."`,
  )
  expect(describeEdit({ ...forBeta, fallthrough: percent(25) }, { enabled: false })).toMatchInlineSnapshot(`
    "Users in segment beta lose the feature.
    25% of other users lose the feature (making it off for all of them)."
  `)
})

test('an edited condition names only the users on whom its versions disagree', () => {
  const edit = (before: object, after: object) => describeEdit({ rules: [rule(before)] }, { rules: [rule(after)] })
  expect(edit(is('country', 'DE', 'AT'), is('country', 'DE', 'FR', 'IT'))).toMatchInlineSnapshot(`
    "Users where country is AT lose the feature.
    Users where country is FR or IT gain the feature."
  `)
  expect(edit(is('country', 'DE'), { all: [is('country', 'DE'), is('plan', 'pro')] })).toMatchInlineSnapshot(
    `"Users where country is DE lose the feature, except users where country is DE and plan is pro (still on)."`,
  )
  expect(edit(has('app', 'semverGte', '2.4.0'), has('app', 'semverGte', '2.0.0'))).toMatchInlineSnapshot(
    `"Users where app is at least version 2.0.0 gain the feature, unless they already have it."`,
  )
})

test('individual targets are named', () => {
  const targets = (targetingKey: object) => ({ overrides: { targetingKey } })
  expect(
    describeEdit({ ...forBeta, ...targets({ dan: 'on' }) }, targets({ ann: 'off', dan: 'on', eve: 'on', fay: 'on' })),
  ).toMatchInlineSnapshot(`
    "User ann loses the feature.
    Users eve and fay gain the feature."
  `)
})

test('a change that only reaches users with a list of values, or without a subject, is still reported', () => {
  const testers = rule(is('groups', 'testers'))
  expect(
    describeEdit({ rules: [testers] }, { rules: [rule(is('groups', 'banned'), off), testers] }),
  ).toMatchInlineSnapshot(
    `"Users where groups is banned and groups is testers (if groups is a list) lose the feature."`,
  )
  expect(
    describeEdit({ fallthrough: on }, { fallthrough: percent(100, { bucketBy: 'company' }) }),
  ).toMatchInlineSnapshot(`"Users where company is not set lose the feature."`)
})

test('a scheduled launch says whether anything will launch', () => {
  const launch = { fallthrough: percent(0, { schedule: [step(1, 25), step(2, 100)] }) }
  expect(describeEdit({}, launch)).toMatchInlineSnapshot(`
    "From 2027-02-01, 25% of users gain the feature.
    From 2027-02-02, everyone gains the feature."
  `)
  expect(describeEdit({ enabled: false }, launch)).toMatchInlineSnapshot(
    `"Nobody is affected, now or later: f is off in default."`,
  )
  expect(describeEdit(forBeta, { switchSchedule: [{ at: step(1, 0).at, enabled: true }] })).toMatchInlineSnapshot(
    `"Nobody is affected, now or later."`,
  )
})

test('canceling or postponing a launch is a change', () => {
  const launchOn = (day: number) => ({
    enabled: false,
    fallthrough: on,
    switchSchedule: [{ at: step(day, 0).at, enabled: true }],
  })
  expect(describeEdit(launchOn(1), { switchSchedule: undefined })).toMatchInlineSnapshot(
    `"From 2027-02-01, everyone stays without the feature instead of gaining it."`,
  )
  expect(describeEdit(launchOn(1), launchOn(8))).toMatchInlineSnapshot(
    `"From 2027-02-01 until 2027-02-08, everyone stays without the feature instead of gaining it."`,
  )
})

test('steps that wait for evidence are mentioned', () => {
  const waitingSteps = { variation: 'on', percentages: [5, 25, 100], everyMs: 60_000, minUsers: 10 }
  expect(describeEdit({}, { fallthrough: percent(5, { waitingSteps }) })).toMatchInlineSnapshot(`
    "5% of users gain the feature.
    Later, the rollout advances to 25% and 100% automatically."
  `)
})

test('opening hours are part of an audience', () => {
  const during = { days: ['mon'], from: '09:00', to: '17:00' }
  expect(describeEdit({ fallthrough: on }, { rules: [rule({ not: { during } }, off)] })).toMatchInlineSnapshot(
    `"Users at times other than Mon 09:00–17:00 UTC lose the feature."`,
  )
})

test('a new value shows only the fields that differ', () => {
  const limits = (max: number) => ({
    type: 'json',
    offVariation: 'off',
    variations: { on: { retry: { max, delay: 5 } }, off: {} },
  })
  expect(describeEdit({ ...forBeta, ...limits(3) }, limits(4))).toMatchInlineSnapshot(
    `"Users in segment beta get a new value for on (retry.max: 3 → 4)."`,
  )
})

test('new and deleted flags are compared with the default in the code', () => {
  const [empty, full] = [{ flags: [] }, { flags: [flag(forBeta)], segments: [beta] }]
  expect(describeWrite(empty, full)).toMatchInlineSnapshot(`
    "f in default
      Users in segment beta gain the feature.
      Everyone else gets off."
  `)
  expect(describeWrite(full, empty)).toMatchInlineSnapshot(`
    "f in default
      Users in segment beta get the application's default instead of on.
      Everyone else gets the application's default instead of off."
  `)
})

test('a segment reaches its flags, their dependents, and every environment in which they are on', () => {
  const environments = { staging: { enabled: true }, production: { enabled: true }, qa: { enabled: false } }
  const flags = [
    flag({ ...forBeta, enabled: false, environments }),
    flag({ key: 'child', fallthrough: on, prerequisites: [{ flag: 'f', variations: ['on'] }] }),
    flag({ key: 'unrelated' }),
  ]
  expect(
    describeWrite({ flags, segments: [beta] }, { flags, segments: [{ ...beta, included: ['ann', 'dan'] }] }),
  ).toMatchInlineSnapshot(`
    "f and child in production and staging
      Users bob and cy lose the feature.
      User dan gains the feature."
  `)
})

test('long segments are compared by the users who differ, wherever they overlap', heavy, () => {
  const flags = [flag({ rules: [rule({ segment: 'paying' }), ...forBeta.rules] })]
  const state = (included: string[]) => ({
    flags,
    segments: [
      { key: 'paying', included: users(4_999) },
      { key: 'beta', included },
    ],
  })
  expect(describeWrite(state(users(5_000)), state([]))).toMatchInlineSnapshot(`
    "f in default
      The 5,000 users removed from segment beta lose the feature, except users in segment paying (still on)."
  `)
  expect(describeWrite(state(users(5_000)), state(users(2_000, 3_000)))).toMatchInlineSnapshot(
    `"Nobody is affected, now or later."`,
  )
})

test('a rule that no example reaches is named instead of claiming that nobody is affected', () => {
  expect(describeEdit({}, { rules: [rule(has('email', 'matches', '^[a-z]+@shop\\.example$'))] })).toMatchInlineSnapshot(
    `"Users where email matches "^[a-z]+@shop\\\\.example$" gain the feature."`,
  )
  expect(describeEdit({}, { rules: [rule(has('name', 'matches', '^\\p{Greek}+$'))] })).toMatchInlineSnapshot(
    `"Could not fully check users where name matches "^\\\\p{Greek}+$". They may be affected."`,
  )
})

test('a change that exceeds the budget is checked in production first, and says so', () => {
  const state = (enabled: boolean) => ({
    flags: users(40).map((key) => flag({ key, enabled, fallthrough: on, environments: { production: { enabled } } })),
  })
  expect(describeWrite(state(true), state(false), { workMax: 1_000 })).toMatchInlineSnapshot(`
    "user-0 and user-1 in production
      Everyone loses the feature.
    The change is too large to check completely. Users of 40 flags may be affected in other ways."
  `)
})

test('a listed user whom an earlier percentage also includes is never divided', () => {
  const withShare = (share: number) => ({
    rules: [
      rule({ bucket: { algorithm: 'unleash', salt: 'odd', below: share * 100 } }),
      rule(is('targetingKey', 'ann', 'bob', 'cy', 'dee', 'eve')),
    ],
  })
  expect(describeEdit(withShare(20), withShare(50))).toMatchInlineSnapshot(
    `"30% of users gain the feature (making it 50% on), except users ann, bob, cy, dee and eve (already on)."`,
  )
  expect(describeEdit(withShare(20), { enabled: false })).toMatchInlineSnapshot(`
    "Users ann, bob, cy, dee and eve lose the feature.
    20% of other users lose the feature (making it off for all of them)."
  `)
})

test('a split by company says what happens to users without one', () => {
  expect(
    describeEdit({ fallthrough: percent(5) }, { fallthrough: percent(65, { bucketBy: 'company' }) }),
  ).toMatchInlineSnapshot(`
    "1.75% of users lose the feature and 61.75% gain the feature (making it 65% on).
    5% of users where company is not set lose the feature (making it off for all of them)."
  `)
})

test('deleting a flag with a percentage takes one sentence', () => {
  expect(describeWrite({ flags: [flag({ fallthrough: percent(5) })] }, { flags: [] })).toMatchInlineSnapshot(`
    "f in default
      Everyone gets the application's default instead of 5% on and 95% off."
  `)
})

test('an override reads like an edit of its segment', () => {
  const shared = { key: 'beta', included: users(500) }
  const override = { key: 'beta:override:staging', included: users(510, 1) }
  const withOverride = (own = {}) => ({
    flags: [flag({ ...forBeta, environments: { staging: { rules: [rule({ segment: override.key })], ...own } } })],
    segments: [shared, override],
  })
  expect(describeWrite({ flags: [flag(forBeta)], segments: [shared] }, withOverride())).toMatchInlineSnapshot(`
    "f in staging
      User user-0 loses the feature.
      The 11 users added to segment beta gain the feature."
  `)
  expect(describeWrite(withOverride(), withOverride({ enabled: false }))).toMatchInlineSnapshot(`
    "f in staging
      Users in segment beta lose the feature."
  `)
})

test('a new variation that restarts an experiment says so', () => {
  const experiment = { control: 'red', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
  const running = { ...colors, experiment, fallthrough: split({ red: 50, blue: 50 }) }
  expect(describeEdit(running, { variations: { ...colors.variations, pink: 'pink' } })).toContain('starts over')
})
