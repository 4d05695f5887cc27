import { expect, onTestFinished, test } from 'vitest'
import type { AssignmentStorage, EvaluationContext } from '../../src/sdk/index.ts'
import { RemoteFlagsClient } from '../../src/sdk/remote.ts'
import { connect, startTestbed, until } from './testbed.ts'

function createStorage(): AssignmentStorage & { readonly items: Map<string, string> } {
  const items = new Map<string, string>()
  return { items, getItem: (name) => items.get(name) ?? null, setItem: (name, text) => void items.set(name, text) }
}

const users = (name: string) => Array.from({ length: 400 }, (_, index) => ({ targetingKey: `${name}-${index}` }))

async function startRollout() {
  const { send, url } = await startTestbed()
  await send('POST', '/flags', { key: 'new-checkout', enabled: true })
  await send('POST', '/flags', { key: 'new', enabled: true, rolloutPercentage: 50 })
  await send('POST', '/flags/new-checkout/rollout', { percentage: 50 })
  return { send, url }
}

test('users with a stored variation keep it when the rollout shrinks, and new users get the new share', async () => {
  const { send, url } = await startRollout()
  const storage = createStorage()
  const client = await connect({ urls: [url], assignments: storage })
  const isOn = (context: { targetingKey: string }) => client.isEnabled('new-checkout', context)
  const had = users('old').filter(isOn)
  client.isEnabled('new', { targetingKey: 'old-1' })
  expect(had.length).toBeGreaterThan(150)
  const { json } = await send('POST', '/flags/new-checkout/rollout', { percentage: 10, keepExisting: 'assigned' })
  await until(() => client.getMetadata('new-checkout')?.version === (json as { version: string }).version)
  expect(users('old').filter(isOn)).toEqual(had)
  const share = users('other').filter(isOn).length / 400
  expect(share).toBeGreaterThan(0.04)
  expect(share).toBeLessThan(0.18)
  expect(storage.items.get('flags/default/default/old-1')?.split('\n').sort()).toEqual([
    expect.stringMatching(/^new-checkout=o/),
    expect.stringMatching(/^new=o/),
  ])
})

/** A page knows visitors by their device, and users by their id after they sign in. */
const visitor = (i: number) => ({ targetingKey: `device-${i}`, deviceId: `device-${i}` })
const member = (i: number) => ({ targetingKey: `member-${i}`, deviceId: `device-${i}`, userId: `member-${i}` })
const signedIn = (i: number) => ({ ...member(i), formerTargetingKey: `device-${i}` })

async function startExperiment(bucketBy: string | string[] = ['userId', 'deviceId']) {
  const { send, url } = await startTestbed()
  const weights = ['on', 'off'].map((variation) => ({ variation, weight: 5000 }))
  const fallthrough = { rollout: { bucketBy, weights } }
  const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
  await send('POST', '/flags', { key: 'compared', enabled: true, fallthrough, experiment })
  await send('POST', '/flags/compared/rollout', { percentage: 50, keepExisting: 'assigned' })
  return { send, url }
}

test('an experiment by device counts the events of users who have signed in', async () => {
  const { send, url } = await startExperiment('deviceId')
  const client = await connect({ urls: [url], assignments: createStorage() })
  for (let i = 0; i < 20; i++) {
    client.getVariation('compared', visitor(i))
    client.getVariation('compared', signedIn(i))
    client.track('buy', signedIn(i))
  }
  await client.flush()
  const { json } = await send('GET', '/flags/compared/experiment')
  const { subjects, events } = json as { subjects: number; events: { variations: { outcomes: number }[] }[] }
  expect([subjects, events[0]?.variations.reduce((sum, { outcomes }) => sum + outcomes, 0)]).toEqual([20, 20])
})

test('users keep their variation when they sign in, also later, and a returning user keeps the own one', async () => {
  const client = await connect({ urls: [(await startExperiment()).url], assignments: createStorage() })
  const all = Array.from({ length: 400 }, (_, i) => i)
  const variations = (contextOf: (i: number) => EvaluationContext) =>
    all.map((i) => client.getVariation('compared', contextOf(i)))
  const before = variations(visitor)
  expect(new Set(before).size).toBe(2)
  expect(variations(signedIn)).toEqual(before)
  expect(variations(member)).toEqual(before)
  const onOtherDevice = (i: number) => ({ ...signedIn(i), formerTargetingKey: `device-${399 - i}` })
  expect(variations(onOtherDevice)).toEqual(before)
})

test('a page with a remote client keeps its variations after a sign-in', async () => {
  const { url } = await startExperiment()
  const [assignments, changed] = [createStorage(), [] as boolean[]]
  const page = await RemoteFlagsClient.connect({ urls: [url], context: visitor(0), assignments })
  onTestFinished(() => page.close())
  for (let i = 0; i < 20; i++) {
    await page.setContext(visitor(i))
    const before = page.getVariation('compared')
    await page.setContext(signedIn(i))
    changed.push(page.getVariation('compared') !== before)
    await page.setContext(member(i))
    changed.push(page.getVariation('compared') !== before)
  }
  expect(changed).not.toContain(true)
})

test('other clients send the stored variation in the context', async () => {
  const { send } = await startRollout()
  await send('POST', '/flags/new-checkout/rollout', { percentage: 0, keepExisting: 'assigned' })
  const variationOf = async (context: object) => {
    const { json } = await send('POST', '/ofrep/v1/evaluate/flags/new-checkout', { context })
    return (json as { variant: string }).variant
  }
  expect(await variationOf({ targetingKey: 'a', assigned: ['new=on', 'new-checkout=on'] })).toBe('on')
  expect(await variationOf({ targetingKey: 'a', assigned: ['new=on', 'new-checkout=off'] })).toBe('off')
  expect(await variationOf({ targetingKey: 'a' })).toBe('off')
  const asked = await send('GET', '/flags/new-checkout/evaluate?user_id=a&assigned=new-checkout=on')
  expect(asked.json).toMatchObject({ variation: 'on' })
})

test('users from before the change keep their variation by a date', async () => {
  const { send, catalog } = await startTestbed()
  await send('POST', '/flags', { key: 'f', enabled: true, rolloutPercentage: 50 })
  const isOn = (signedUp: string) => (context: object) =>
    catalog.ruleset.find('default', 'default', 'f')?.evaluate({ ...context, signedUp }, Date.now()).value === true
  const had = users('u').filter(isOn('2020-01-01T00:00:00Z'))
  await send('POST', '/flags/f/rollout', { percentage: 0, keepExisting: 'signedUp' })
  expect(had.length).toBeGreaterThan(150)
  expect(users('u').filter(isOn('2020-01-01T00:00:00Z'))).toEqual(had)
  expect(users('u').filter(isOn('2999-01-01T00:00:00Z'))).toEqual([])
  const grown = await send('POST', '/flags/f/rollout', { percentage: 20, keepExisting: 'signedUp' })
  expect((grown.json as { rules: unknown[] }).rules).toHaveLength(1)
})

test('a failing storage does not affect evaluations', async () => {
  const { url } = await startRollout()
  const reject = () => {
    throw new Error('quota exceeded')
  }
  const client = await connect({ urls: [url], assignments: { getItem: reject, setItem: reject } })
  const errors: string[] = []
  client.on('error', ({ message }) => errors.push(message))
  expect(client.evaluate('new-checkout', { targetingKey: 'a' }).reason).toBe('SPLIT')
  expect(errors).toEqual(['Cannot use the storage of assignments: quota exceeded'])
})

test('a rollout by workspace keeps its variation for the workspace, not for the other workspaces of a user', async () => {
  const { send, url } = await startTestbed()
  const requiring = { key: 'cards', enabled: true, prerequisites: [{ flag: 'boards', variations: ['on'] }] }
  await send('POST', '/import', { flags: [{ key: 'boards', enabled: true }, requiring] })
  await send('POST', '/flags/boards/rollout', { percentage: 50, bucketBy: 'workspace' })
  const { text } = await send('POST', '/flags/boards/rollout', { percentage: 40, keepExisting: 'assigned' })
  expect(text).toContain('KEPT_BY_USER')
  const [plain, client] = [await connect({ urls: [url] }), await connect({ urls: [url], assignments: createStorage() })]
  const visits = Array.from({ length: 40 }, (_, i) => ({ targetingKey: 'user-1', workspace: `w${i}` }))
  const expected = visits.map((context) => plain.isEnabled('boards', context))
  expect(new Set(expected).size).toBe(2)
  expect(visits.map((context) => client.isEnabled('boards', context))).toEqual(expected)

  const { json } = await send('POST', '/flags/boards/rollout', { percentage: 0, keepExisting: 'assigned' })
  await until(() => client.getMetadata('boards')?.version === (json as { version: string }).version)
  for (const key of ['boards', 'cards'])
    for (const user of [{ targetingKey: 'colleague' }, {}])
      expect(visits.map(({ workspace }) => client.isEnabled(key, { ...user, workspace }))).toEqual(expected)
})
