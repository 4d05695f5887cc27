import { expect, test } from 'vitest'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { createTestbed } from './testbed.ts'

function weightsOf(json: unknown): object | undefined {
  const { fallthrough } = json as Flag
  return fallthrough && 'rollout' in fallthrough
    ? fallthrough.rollout.weights.map(({ variation, weight }) => [variation, weight])
    : undefined
}

test('a rollout serves the flag’s main variation to a percentage and the off variation to the rest', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  const rolled = await send('POST', '/flags/a/rollout', { percentage: 25.01 })
  expect(rolled.status).toBe(200)
  expect(weightsOf(rolled.json)).toEqual([
    ['on', 2501],
    ['off', 7499],
  ])
})

test('growing a rollout keeps everyone who was in, whichever side of the split they were on', async () => {
  const { send, catalog } = await createTestbed()
  const split = (weight: number) => [
    { variation: 'off', weight: 10_000 - weight },
    { variation: 'on', weight },
  ]
  await send('POST', '/flags', {
    key: 'a',
    enabled: true,
    fallthrough: { rollout: { salt: 's', bucketBy: 'company', weights: split(2_000) } },
  })
  const isIn = (company: number) =>
    catalog.ruleset.find('default', 'default', 'a')?.evaluate({ company: String(company) }, Date.now()).value === true
  const subjects = Array.from({ length: 1_000 }, (_, i) => i)
  const before = subjects.filter(isIn)
  const rolled = await send('POST', '/flags/a/rollout', { percentage: 50 })
  expect((rolled.json as Flag).fallthrough).toMatchObject({
    rollout: { salt: 's', bucketBy: 'company', weights: split(5_000) },
  })
  expect(before.length).toBeGreaterThan(100)
  expect(before.filter((subject) => !isIn(subject))).toEqual([])
  expect(subjects.filter(isIn).length).toBeGreaterThan(before.length)
})

test('the first rollout of a flag that is off does not reach all existing users', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  const rollout = { percentage: 10, keepExisting: 'signedUp' }
  expect((await send('POST', '/flags/a/rollout', rollout)).json).not.toHaveProperty('rules')
  await send('POST', '/flags', { key: 'b', enabled: true })
  expect((await send('POST', '/flags/b/rollout', rollout)).json).toHaveProperty('rules.length', 1)
})

test('a rollout in one environment leaves the others alone', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  const rolled = await send('POST', '/flags/a/rollout', { percentage: 10, environment: 'qa' })
  const { fallthrough, environments } = rolled.json as Flag
  expect(fallthrough).toEqual({ variation: 'on' })
  expect(weightsOf({ fallthrough: environments?.qa?.fallthrough })).toEqual([
    ['on', 1_000],
    ['off', 9_000],
  ])
})

test('a rollout names any variation, and replaces a schedule', async () => {
  const { send } = await createTestbed()
  const weights = [
    { variation: 'red', weight: 5_000 },
    { variation: 'blue', weight: 5_000 },
  ]
  const schedule = [{ at: '2031-01-01T00:00:00Z', weights }]
  const flag = {
    key: 'a',
    type: 'string',
    variations: { red: '#f00', blue: '#00f' },
    fallthrough: { rollout: { weights, schedule } },
  }
  expect((await send('POST', '/flags', flag)).status).toBe(201)
  const rolled = await send('POST', '/flags/a/rollout', { percentage: 1, variation: 'blue' })
  expect(weightsOf(rolled.json)).toEqual([
    ['red', 9_900],
    ['blue', 100],
  ])
  expect(JSON.stringify(rolled.json)).not.toContain('schedule')
})

test('a flag with three variations and no off variation takes a percentage of one, or the weights of all', async () => {
  const { send } = await createTestbed()
  const weights = (red: number, green: number, blue: number) => [
    { variation: 'red', weight: red },
    { variation: 'green', weight: green },
    { variation: 'blue', weight: blue },
  ]
  const flag = { type: 'string', variations: { red: '#f00', green: '#0f0', blue: '#00f' }, enabled: true }
  const rollout = { algorithm: 'goff', weights: weights(4_000, 4_000, 2_000) }
  await send('POST', '/flags', { key: 'color', ...flag, fallthrough: { rollout } })
  const shrink = { percentage: 10, variation: 'red', keepExisting: 'assigned' }
  expect((await send('POST', '/flags/color/rollout', shrink)).json).toMatchObject({
    fallthrough: { rollout: { algorithm: 'goff', weights: weights(1_000, 6_000, 3_000) } },
    rules: [{ id: 'keep-red' }, { id: 'keep-green' }, { id: 'keep-blue' }],
  })
  const all = await send('POST', '/flags/color/rollout', { weights: weights(0, 5_000, 5_000), keepExisting: 'since' })
  expect(all.json).toMatchObject({
    fallthrough: { rollout: { algorithm: 'goff', weights: weights(0, 5_000, 5_000) } },
    rules: [{}, {}, {}, { serve: { rollout: { weights: weights(1_000, 6_000, 3_000) } } }],
  })

  // Users without red get what all others have.
  await send('POST', '/flags', { key: 'one', ...flag, fallthrough: { variation: 'green' } })
  const red = { percentage: 10, variation: 'red' }
  expect(weightsOf((await send('POST', '/flags/one/rollout', red)).json)).toEqual([
    ['red', 1_000],
    ['green', 9_000],
  ])
  await send('POST', '/flags', { key: 'all', ...flag, fallthrough: { variation: 'red' } })
  expect(await send('POST', '/flags/all/rollout', red)).toMatchObject({
    status: 422,
    json: {
      errors: [{ path: 'variation', message: expect.stringContaining('percentage of each variation (`weights`)') }],
    },
  })
})

test('a rollout with a time becomes a step of the schedule, and the percentage in force stays', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true, fallthrough: { variation: 'off' } })
  const step = async (at: string, percentage: number) => {
    const { fallthrough } = (await send('POST', '/flags/a/rollout', { percentage, at })).json as Flag
    return fallthrough && 'rollout' in fallthrough ? fallthrough.rollout : undefined
  }
  const split = (on: number) => [
    { variation: 'on', weight: on },
    { variation: 'off', weight: 10_000 - on },
  ]
  const [first, last] = ['2099-01-01T00:00:00Z', '2099-02-01T00:00:00Z']
  expect(await step(last, 100)).toEqual({ weights: split(0), schedule: [{ at: last, weights: split(10_000) }] })
  await step('2099-01-01T01:00:00+01:00', 5)
  expect(await step(first, 10)).toEqual({
    weights: split(0),
    schedule: [
      { at: first, weights: split(1_000) },
      { at: last, weights: split(10_000) },
    ],
  })
})

test.each([
  ['a percentage above 100', { percentage: 100.01 }, 422],
  ['a percentage below 0', { percentage: -1 }, 422],
  ['a percentage finer than 0.01', { percentage: 0.001 }, 422],
  ['a variation that does not exist', { percentage: 10, variation: 'nope' }, 422],
  ['a variation that every object inherits', { percentage: 10, variation: 'constructor' }, 422],
  ['a percentage in a string', { percentage: '10' }, 400],
  ['an unknown property', { percentage: 10, percent: 10 }, 400],
  ['no percentage', {}, 400],
  ['a time that is no date-time', { percentage: 10, at: 'tomorrow' }, 400],
  ['a percentage with weights', { percentage: 10, weights: [{ variation: 'on', weight: 10_000 }] }, 400],
  ['weights that do not add up', { weights: [{ variation: 'on', weight: 9_000 }] }, 422],
])('%s is rejected and changes nothing', async (_what, body, status) => {
  const { send } = await createTestbed()
  const { headers } = await send('POST', '/flags', { key: 'a' })
  const rejected = await send('POST', '/flags/a/rollout', body)
  expect(rejected.status).toBe(status)
  expect((rejected.json as { errors: object[] }).errors[0]).toMatchObject({
    path: expect.any(String),
    message: expect.any(String),
  })
  expect((await send('GET', '/flags/a')).headers.etag).toBe(headers.etag)
})

test('rollouts at the same time all come through, one after the other', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  const responses = await Promise.all([1, 2, 3].map((percentage) => send('POST', '/flags/a/rollout', { percentage })))
  expect(responses.map((response) => response.status)).toEqual([200, 200, 200])
})

const halves = ['on', 'off'].map((variation) => ({ variation, weight: 5_000 }))
const covered = { enabled: true, fallthrough: { rollout: { coverage: 2_000, weights: halves } } }
const removed = { code: 'COVERAGE_REMOVED', message: expect.stringContaining('all users instead of 20 %') }
const smaller = (share: string) => ({ code: 'ROLLOUT_SMALLER', message: expect.stringContaining(share) })
const at = '2099-01-01T00:00:00Z'

test.for([
  ['PATCH', '/flags/a', { rolloutPercentage: 50 }, [removed]],
  ['PATCH', '/flags', { a: { rolloutPercentage: 50 } }, [removed]],
  ['POST', '/flags/a/rollout', { percentage: 50, environment: 'qa' }, [removed]],
  ['POST', '/flags/a/rollout', { percentage: 30 }, [smaller('6 % of the users, not to 30 %')]],
  ['POST', '/flags/a/rollout', { percentage: 100 }, [smaller('20 % of the users, not to 100 %')]],
  ['POST', '/flags/a/rollout', { percentage: 80, at }, [smaller('16 % of the users, not to 80 %')]],
  ['POST', '/flags/a/rollout', { percentage: 0 }, []],
  ['PATCH', '/flags/a', { description: 'new' }, []],
] as const)('%s %s with %j says what becomes of the coverage', async ([method, path, body, expected]) => {
  const { send } = await createTestbed()
  await send('PUT', '/flags/a', covered)
  const { warnings = [] } = (await send(method, path, body)).json as { warnings?: { path: string }[] }
  expect(warnings.filter(({ path }) => path.endsWith('.coverage'))).toMatchObject(expected)
})

test('a later step in an environment keeps the coverage and the curve that it inherits', async () => {
  const { send } = await createTestbed()
  const schedule = [{ at: '2098-01-01T00:00:00Z', weights: halves }]
  const rollout = { ...covered.fallthrough.rollout, curve: 'linear', schedule }
  await send('PUT', '/flags/a', { enabled: true, fallthrough: { rollout } })
  const { json } = await send('POST', '/flags/a/rollout', { percentage: 80, at, environment: 'qa' })
  expect((json as Flag).environments?.qa?.fallthrough).toMatchObject({
    rollout: { ...rollout, schedule: [...schedule, { at }] },
  })
})
