// @module-tag heavy

import { expect, onTestFinished, test, vi } from 'vitest'
import { createNewTestbed, type Testbed } from '../../http/testbed.ts'

const weights = [
  { variation: 'on', weight: 5_000 },
  { variation: 'off', weight: 5_000 },
]
/** The linter rejects it as the name of a property. */
const action = 'then'
const guards = [{ event: 'payment-failed', against: 'off', [action]: 'off' }]
const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }

async function createGuarded(rollout: object = {}): Promise<Testbed> {
  const bed = await createNewTestbed()
  const fallthrough = { rollout: { weights, guards, ...rollout } }
  const flag = { key: 'checkout', enabled: true, fallthrough, experiment }
  expect(await bed.send('POST', '/flags', flag)).toMatchObject({ status: 201 })
  return bed
}

const evaluate = async ({ send }: Testbed, users: number) => {
  for (let i = 0; i < users; i++) await send('GET', `/flags/checkout/evaluate?user_id=${i}`)
}
const track = ({ send }: Testbed, event: string, targetingKey: string) =>
  send('POST', '/track', { events: [{ event, context: { targetingKey } }] })

/** Returns the warnings where users look for them. */
async function warningsOf({ send }: Testbed) {
  const read = async (url: string) => (await send('GET', url)).json as { warnings: string[]; hints: string[] }
  return {
    guards: (await read('/flags/checkout/guards')).warnings,
    experiment: (await read('/flags/checkout/experiment')).warnings,
    hints: (await read('/mesh')).hints,
    metrics: (await send('GET', '/metrics')).text.match(/^flags_comparison_data_missing\{.*$/gm) ?? [],
  }
}

test('a comparison with its data, and a new one, have no warnings', async () => {
  const bed = await createGuarded()
  const none = { guards: [], experiment: [], hints: [], metrics: [] }
  expect(await warningsOf(bed)).toEqual(none)
  await evaluate(bed, 20)
  expect(await warningsOf(bed)).toEqual(none)
})

test('clients that evaluate but do not report who got what are named', async () => {
  const bed = await createGuarded({ algorithm: 'unleash' })
  const toggles = { checkout: { yes: 200, no: 100 } }
  const bucket = { start: '2026-06-01T00:00:00Z', stop: '2026-06-01T00:01:00Z', toggles }
  await bed.send('POST', '/api/client/metrics', { appName: 'shop', instanceId: 'a', bucket }, { 'user-agent': 'shop' })
  const message = expect.stringMatching(/^300 evaluations by shop, but no client reported which user got which/)
  const { hints, metrics, ...warnings } = await warningsOf(bed)
  expect(warnings).toEqual({ guards: [message], experiment: [message] })
  expect(hints).toEqual([
    expect.stringMatching(/^the experiment of "checkout" lacks data: 300 evaluations by shop/),
    expect.stringMatching(/^the guard of "checkout" lacks data: 300 evaluations by shop/),
  ])
  expect(metrics).toHaveLength(2)
  expect(metrics[1]).toContain('kind="guards",missing="exposures",flag="checkout"')
  await bed.send('PATCH', '/flags/checkout', { enabled: false })
  expect(await warningsOf(bed), 'after a switch-off').toMatchObject({ hints: [], metrics: [] })
})

test('an event that arrives for a flag without evaluations is named', async () => {
  const bed = await createGuarded()
  await track(bed, 'purchase', 'ann')
  expect((await warningsOf(bed)).experiment).toEqual([
    expect.stringMatching(/^The event "purchase" is arriving, but no application has evaluated this flag/),
  ])
})

test('missing data names the event that no client sends, and the most similar one that arrives', async () => {
  const bed = await createGuarded()
  await evaluate(bed, 120)
  await track(bed, 'payment_failed', '1')
  await track(bed, 'purchase', 'a user who did not evaluate the flag')
  expect(await warningsOf(bed)).toMatchObject({
    guards: ['No application reported the event "payment-failed" yet. Is it "payment_failed", which arrives?'],
    experiment: [expect.stringMatching(/^The event "purchase" is arriving, but not for users who evaluated the flag/)],
  })
  await track(bed, 'purchase', '1')
  await track(bed, 'payment-failed', '2')
  expect(await warningsOf(bed)).toMatchObject({ guards: [], experiment: [] })
})

test('a guard whose control no user gets, and an event that stops, are named', async () => {
  const bed = await createGuarded()
  vi.useFakeTimers({ toFake: ['Date'] })
  onTestFinished(() => void vi.useRealTimers())
  const failing = async (from: number, to: number) => {
    for (let i = from; i < to; i += 2) await track(bed, 'payment-failed', `${i}`)
  }
  await evaluate(bed, 120)
  await failing(0, 120)
  vi.setSystemTime(Date.now() + 3_600_000)
  await evaluate(bed, 130)
  expect((await warningsOf(bed)).guards).toEqual([])
  await evaluate(bed, 160)
  expect((await warningsOf(bed)).guards).toEqual([
    expect.stringMatching(/^No user has had the event "payment-failed" since .*, but many should have/),
  ])
  await failing(130, 160)
  expect((await warningsOf(bed)).guards).toEqual([])
  await bed.send('PUT', '/flags/full', {
    enabled: true,
    fallthrough: {
      rollout: {
        weights: [
          { variation: 'on', weight: 10_000 },
          { variation: 'off', weight: 0 },
        ],
        guards,
      },
    },
  })
  for (let i = 0; i < 120; i++) await bed.send('GET', `/flags/full/evaluate?user_id=${i}`)
  expect((await bed.send('GET', '/flags/full/guards')).json).toMatchObject({
    warnings: ['The rollout serves one variation and has no further step, so its guards have ended.'],
  })
  const weights = Object.entries({ on: 5000, also: 5000, off: 0 }).map(([variation, weight]) => ({ variation, weight }))
  await bed.send('PUT', '/flags/split', {
    enabled: true,
    variations: { on: true, also: true, off: false },
    offVariation: 'off',
    fallthrough: { rollout: { weights, guards } },
  })
  for (let i = 0; i < 120; i++) await bed.send('GET', `/flags/split/evaluate?user_id=${i}`)
  expect((await bed.send('GET', '/flags/split/guards')).json).toMatchObject({
    warnings: ['No user got "off", with which the others are compared. Give it a share of the users.'],
  })
})

test('an experiment without a percentage is named', async () => {
  const { send } = await createNewTestbed()
  await send('POST', '/flags', { key: 'fixed', enabled: true, fallthrough: { variation: 'on' }, experiment })
  for (let i = 0; i < 20; i++) await send('GET', `/flags/fixed/evaluate?user_id=${i}`)
  expect((await send('GET', '/flags/fixed/experiment')).json).toMatchObject({
    warnings: ['No percentage decides who gets which variation. Give each variation a share of the users.'],
  })
})

test('an event whose amounts an experiment adds up, but that has none, is named', async () => {
  const bed = await createGuarded()
  const events = [{ name: 'purchase', kind: 'value', better: 'up' }]
  await bed.send('PATCH', '/flags/checkout', { experiment: { events } })
  await evaluate(bed, 120)
  await track(bed, 'purchase', '1')
  expect((await warningsOf(bed)).experiment).toEqual([
    'The event "purchase" arrives without a value, so its total is 0. Report the amount as "value".',
  ])
  await bed.send('POST', '/track', { events: [{ event: 'purchase', context: { targetingKey: '2' }, value: 5 }] })
  expect((await warningsOf(bed)).experiment).toEqual([])
})

test('a change that restarts an experiment says how many users no longer count, and undo brings them back', async () => {
  const bed = await createGuarded()
  await evaluate(bed, 20)
  const second = { name: 'refund', kind: 'conversion', better: 'down' }
  const patch = { experiment: { events: [...experiment.events, second] } }
  const subjects = async () =>
    ((await bed.send('GET', '/flags/checkout/experiment')).json as { subjects: number }).subjects
  const restarted = {
    warnings: [{ code: 'EXPERIMENT_RESTARTED', path: 'experiment', message: expect.stringContaining('its 20 users') }],
  }
  expect((await bed.send('POST', '/whatif', { key: 'checkout', patch, contexts: [] })).json).toMatchObject(restarted)
  expect((await bed.send('PATCH', '/flags/checkout', { description: 'new' })).json).not.toHaveProperty('warnings')
  const changed = (await bed.send('PATCH', '/flags/checkout', patch)).json as { version: string }
  expect(changed).toMatchObject(restarted)
  expect(await subjects()).toBe(0)
  expect((await bed.send('POST', '/undo', { version: changed.version })).status).toBe(200)
  expect(await subjects()).toBe(20)
  expect((await bed.send('PATCH', '/flags', { checkout: patch })).json).toMatchObject({
    warnings: [{ code: 'EXPERIMENT_RESTARTED', path: 'flags.checkout.experiment' }],
  })
})

test('the creation of an experiment warns if the mesh cannot compare its variations', async () => {
  const { send } = await createNewTestbed()
  const names = ['off', ...Array.from({ length: 15 }, (_, i) => `v${i}`)]
  const variations = Object.fromEntries(names.map((name, i) => [name, i]))
  const rollout = { weights: names.map((variation) => ({ variation, weight: 625 })) }
  const codes: string[][] = []
  for (let i = 0; i < 13; i++) {
    const flag = { key: `f${i}`, enabled: true, variations, offVariation: 'off', fallthrough: { rollout }, experiment }
    const { warnings = [] } = (await send('POST', '/flags', flag)).json as { warnings?: { code: string }[] }
    codes.push(warnings.map(({ code }) => code))
    await send('GET', `/flags/f${i}/evaluate?user_id=ann`)
  }
  expect(codes.findIndex((some) => some.includes('COMPARISON_NOT_COUNTED'))).toBe(12)
})
