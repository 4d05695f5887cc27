import { afterEach, expect, test, vi } from 'vitest'
import { describeChanges, formatChange } from '../../../src/authoring/description/describe-changes.ts'
import { adminKey } from '../../http/access-keys.ts'
import { createPeopleTestbed, type PeopleTestbed } from '../../http/signed-in.ts'

afterEach(() => {
  vi.useRealTimers()
})

const forRole = (role: string) => ({
  rules: [{ id: 'r', if: { attribute: 'role', op: 'eq', values: [role] }, serve: { variation: 'on' } }],
})
const emergency = 'emergency=true&reason=setup'

async function createNode(): Promise<PeopleTestbed> {
  const node = await createPeopleTestbed()
  expect(await node.as(adminKey, 'PUT', '/protections/production', { approvals: 1 })).toMatchObject({ status: 200 })
  return node
}

interface Shown {
  readonly kind: string
  readonly key: string
  readonly before?: object
  readonly after?: object
}

/** Proposes a change, and returns what another person reads. */
async function shownBy(node: PeopleTestbed, path: string, body: object): Promise<readonly string[]> {
  const { status, json } = await node.as(node.session('ada'), 'PATCH', `${path}?propose=true`, body)
  expect([status, json]).toEqual([202, expect.anything()])
  const { id } = json as { readonly id: string }
  const read = (await node.as(node.session('bob'), 'GET', `/proposals/${id}`)).json
  const { changes } = read as { readonly changes: readonly Shown[] }
  return changes.flatMap(({ kind, key, before, after }) =>
    describeChanges(before ?? null, after ?? null).map((one) => `${kind} ${key} ${formatChange(one)}`),
  )
}

async function write(node: PeopleTestbed, path: string, body: object): Promise<void> {
  expect(await node.as(node.session('ada'), 'PATCH', path, body)).toMatchObject({ status: 200 })
}

test('a proposal to turn a flag on again shows what changed while it was off', async () => {
  const node = await createNode()
  const flag = { key: 'refund', enabled: true, fallthrough: { variation: 'off' }, ...forRole('manager') }
  await node.as(adminKey, 'POST', `/flags?${emergency}`, flag)
  await write(node, '/flags/refund', { enabled: false })
  await write(node, '/flags/refund', forRole('cashier'))
  await write(node, '/flags/refund', { variations: { beta: true } })
  expect(await shownBy(node, '/flags/refund', { enabled: true })).toEqual([
    'flag refund variations: nothing -> beta: true',
    'flag refund enabled: false -> true',
    'flag refund environments.production.rules: 1. r: if role is "manager", serve on -> 1. r: if role is "cashier", serve on (inherited)',
  ])
})

test('a proposal to turn on a new flag shows all of its settings', async () => {
  const node = await createNode()
  expect(await node.as(node.session('ada'), 'POST', '/flags', { key: 'refund', ...forRole('cashier') })).toMatchObject({
    status: 201,
  })
  expect(await shownBy(node, '/flags/refund', { enabled: true })).toEqual([
    'flag refund variations: nothing -> on: true; off: false',
    'flag refund enabled: false -> true',
    'flag refund environments.production.offVariation: nothing -> off (inherited)',
    'flag refund environments.production.rules: nothing -> 1. r: if role is "cashier", serve on (inherited)',
    'flag refund environments.production.fallthrough: nothing -> on (inherited)',
  ])
})

test('a proposal shows what changed in a segment while no flag used it', async () => {
  const node = await createNode()
  await node.as(adminKey, 'POST', '/segments', { key: 'staff', included: ['ann'] })
  const rules = [{ if: { segment: 'staff' }, serve: { variation: 'on' } }]
  await node.as(adminKey, 'POST', `/flags?${emergency}`, { key: 'refund', enabled: true, rules })
  await write(node, '/flags/refund', { enabled: false })
  await write(node, '/segments/staff', { included: ['ann', 'mallory'] })
  expect(await shownBy(node, '/flags/refund', { enabled: true })).toEqual([
    'flag refund enabled: false -> true',
    'segment staff included: nothing -> "mallory"',
  ])
})

test('a proposal shows a segment that no flag has used yet', async () => {
  const node = await createNode()
  await node.as(adminKey, 'POST', '/segments', { key: 'staff', included: ['ann'] })
  await node.as(adminKey, 'POST', `/flags?${emergency}`, { key: 'refund', enabled: true })
  const rules = [{ if: { segment: 'staff' }, serve: { variation: 'off' } }]
  expect(await shownBy(node, '/flags/refund', { rules })).toEqual([
    'flag refund rules: nothing -> 1. if in segment staff, serve off',
    'segment staff included: nothing -> "ann"',
  ])
})

test('a proposal is outdated an hour after its planned time, so that a late approval releases nothing', async () => {
  const node = await createNode()
  await node.as(adminKey, 'POST', '/flags', { key: 'sale' })
  const inMinutes = (minutes: number) => Date.now() + minutes * 60_000
  const switchSchedule = [{ at: new Date(inMinutes(10)).toISOString(), enabled: true }]
  const propose = '/flags/sale?propose=true'
  const { id } = (await node.as(node.session('ada'), 'PATCH', propose, { switchSchedule })).json as { id: string }
  const stateAt = async (ms: number) => {
    vi.useFakeTimers({ now: ms, toFake: ['Date'] })
    return (await node.as(node.session('bob'), 'GET', `/proposals/${id}`)).json
  }
  const [soon, late] = [inMinutes(69), inMinutes(71)]
  expect(await stateAt(soon)).toMatchObject({ state: 'open' })
  expect(await stateAt(late)).toMatchObject({ state: 'outdated' })
  expect((await node.as(node.session('bob'), 'POST', `/proposals/${id}/approve`)).status).toBe(412)
})

test('an administrator of one environment can change it in an emergency, and no other one', async () => {
  const node = await createNode()
  await node.as(adminKey, 'POST', `/flags?${emergency}`, { key: 'sale', enabled: true })
  const key = await node.makeKey({ role: 'admin', environments: ['production'] })
  const change = (environment: string) =>
    node.as(key, 'PATCH', `/flags/sale?environment=${environment}&${emergency}`, { fallthrough: { variation: 'off' } })
  expect([(await change('production')).status, (await change('staging')).status]).toEqual([200, 403])
})
