import { afterEach, beforeEach, expect, test, vi } from 'vitest'
import { adminKey } from '../../http/access-keys.ts'
import { createTestbed } from '../../http/testbed.ts'

const admin = { 'x-api-key': adminKey }

beforeEach(() => {
  vi.useFakeTimers({ toFake: ['Date'], now: Date.parse('2027-11-20T00:00:00Z') })
})
afterEach(() => {
  vi.useRealTimers()
})

async function frozenShop() {
  const { send } = await createTestbed({ adminKey })
  const ask = (method: 'GET' | 'POST' | 'PUT' | 'PATCH' | 'DELETE', path: string, body?: object) =>
    send(method, path, body, admin)
  const production = { enabled: true, rules: [{ if: { segment: 'testers' }, serve: { variation: 'on' } }] }
  await ask('POST', '/segments', { key: 'testers', included: ['ann'] })
  await ask('POST', '/flags', { key: 'checkout', enabled: true, environments: { production, staging: {} } })
  const period = { from: '2027-11-26T00:00:00Z', until: '2027-12-01T00:00:00Z' }
  expect((await ask('PUT', '/freezes/production?reason=sale', period)).status).toBe(200)
  return ask
}

test('a frozen environment rejects changes in its period only, and other environments accept them', async () => {
  const ask = await frozenShop()
  let percentage = 10
  const rollout = (environment: string) =>
    ask('POST', '/flags/checkout/rollout', { percentage: ++percentage, environment })
  const statuses: number[] = []
  for (const at of ['2027-11-25T23:59:59Z', '2027-11-26T00:00:00Z', '2027-11-30T23:59:59Z', '2027-12-01T00:00:00Z']) {
    vi.setSystemTime(Date.parse(at))
    statuses.push((await rollout('production')).status)
    expect((await rollout('staging')).status).toBe(200)
  }
  expect(statuses).toEqual([200, 403, 403, 200])
})

test('no way around a freeze changes what the environment serves, but turning a flag off works', async () => {
  const ask = await frozenShop()
  vi.setSystemTime(Date.parse('2027-11-27T00:00:00Z'))
  const flag = { key: 'checkout', enabled: true, environments: { production: { enabled: true } } }
  for (const [method, path, body] of [
    ['PUT', '/flags/checkout', flag],
    ['DELETE', '/flags/checkout', undefined],
    ['POST', '/import', { flags: [flag] }],
    ['POST', '/segments/testers/users', { add: ['bob'] }],
    ['DELETE', '/environments/production', undefined],
    ['POST', '/flags', { key: 'new', enabled: true }],
  ] as const) {
    const response = await ask(method, path, body)
    expect([path, response.status]).toEqual([path, 403])
    expect(response.text).toContain('is frozen until 2027-12-01T00:00:00.000Z')
  }
  expect((await ask('PATCH', '/flags/checkout?environment=production', { enabled: false })).status).toBe(200)
  expect((await ask('PATCH', '/flags/checkout?environment=production', { enabled: true })).status).toBe(403)
  const emergency = '/flags/checkout?environment=production&emergency=true&reason=outage'
  expect((await ask('PATCH', emergency, { enabled: true })).status).toBe(200)
})

test('an emergency during a freeze is in the audit log and the metrics, and its author can undo it', async () => {
  const ask = await frozenShop()
  vi.setSystemTime(Date.parse('2027-11-27T00:00:00Z'))
  const counted = async () =>
    (await ask('GET', '/metrics')).text.match(/^flags_protected_changes_total\{because="emergency"\} (\d+)$/m)?.[1]
  const before = Number(await counted())
  const change = { rules: [], fallthrough: { variation: 'off' } }
  const path = '/flags/checkout?environment=production&emergency=true&reason=outage'
  const { version } = (await ask('PATCH', path, change)).json as { version: string }
  const { entries } = (await ask('GET', '/audit?limit=1')).json as { entries: object[] }
  expect(entries).toMatchObject([{ key: 'checkout', reason: 'outage', approval: { because: 'emergency' } }])
  expect(Number(await counted())).toBe(before + 1)
  expect((await ask('POST', '/undo', { version })).status).toBe(200)

  // In an environment that is not frozen, nothing needs to be overridden.
  await ask('PATCH', path.replace('production', 'staging'), { enabled: false })
  expect(Number(await counted())).toBe(before + 1)
})

test('an undo returns a frozen environment only to what it served when the freeze began', async () => {
  const ask = await frozenShop()
  const turn = async (enabled: boolean) =>
    (await ask('PATCH', '/flags/checkout?environment=production', { enabled })).json as { version: string }
  const undo = async ({ version }: { version: string }) => (await ask('POST', '/undo', { version })).status
  vi.setSystemTime(Date.parse('2027-11-25T23:58:00Z'))
  const before = await turn(false)
  vi.setSystemTime(Date.parse('2027-11-26T00:01:00Z'))
  expect(await undo(before)).toBe(403)
  await ask('PATCH', '/flags/checkout?environment=production&emergency=true&reason=outage', { enabled: true })
  const during = await turn(false)
  expect(await undo(during)).toBe(200)
})

test('a freeze is listed with its author, and ends when it is removed', async () => {
  const ask = await frozenShop()
  vi.setSystemTime(Date.parse('2027-11-27T00:00:00Z'))
  const listed = { environment: 'production', until: '2027-12-01T00:00:00.000Z', createdBy: 'admin' }
  expect((await ask('GET', '/freezes')).json).toMatchObject({ freezes: [listed] })
  expect((await ask('DELETE', '/freezes/production')).status).toBe(204)
  expect((await ask('PATCH', '/flags/checkout?environment=production', { enabled: false })).status).toBe(200)
  expect((await ask('PATCH', '/flags/checkout?environment=production', { enabled: true })).status).toBe(200)
  expect((await ask('PUT', '/freezes/production', { until: '2027-11-01T00:00:00Z' })).status).toBe(422)
})

test('a dry run warns that a frozen environment rejects the changes', async () => {
  const ask = await frozenShop()
  vi.setSystemTime(Date.parse('2027-11-27T00:00:00Z'))
  const warnings = [{ code: 'ENVIRONMENT_FROZEN', path: 'environments.production' }]
  const flag = { key: 'checkout', enabled: true, environments: { production: { enabled: true } } }
  expect((await ask('POST', '/import?dryRun=true', { flags: [flag] })).json).toMatchObject({ warnings })
  const copied = await ask('PATCH', '/flags?dryRun=true&from=staging&environment=production', { checkout: {} })
  expect(copied.json).toMatchObject({ updated: 1, warnings })
  const other = { ...flag, environments: { production: { enabled: false } } }
  expect((await ask('POST', '/import?dryRun=true', { flags: [other] })).json).not.toHaveProperty('warnings')
})

test('a freeze warns of a misspelled environment, and of other namespaces with the same one', async () => {
  const ask = await frozenShop()
  const until = '2027-12-01T00:00:00Z'
  const warnedOf = async (path: string) => (await ask('PUT', path, { until })).headers['flags-warning']
  expect(await warnedOf('/freezes/production')).toBeUndefined()
  expect(await warnedOf('/freezes/prodction')).toContain(
    'no flag of the namespace default has the environment prodction',
  )
  await ask('POST', '/flags?namespace=shop', { key: 'cart', environments: { production: {} } })
  expect(await warnedOf('/freezes/production')).toContain('and not to production in shop')
  expect(await warnedOf('/freezes/production?namespace=shop')).toBeUndefined()
})

test('a new period warns if it ends an earlier one too soon', async () => {
  const ask = await frozenShop()
  const warningOf = async (period: object) => (await ask('PUT', '/freezes/production', period)).headers['flags-warning']
  vi.setSystemTime(Date.parse('2027-11-27T00:00:00Z'))
  const replaced = 'this replaces the period from 2027-11-26T00:00:00.000Z until 2027-12-01T00:00:00.000Z'
  expect(await warningOf({ from: '2027-12-20T00:00:00Z', until: '2028-01-02T00:00:00Z' })).toBe(replaced)
  expect(await warningOf({ until: '2028-01-03T00:00:00Z' })).toBeUndefined()
  vi.setSystemTime(Date.parse('2028-01-04T00:00:00Z'))
  expect(await warningOf({ until: '2028-01-05T00:00:00Z' })).toBeUndefined()
})

test('a freeze names the flags that a schedule changes in its period', async () => {
  const ask = await frozenShop()
  const step = (at: string) => ({ environments: { production: { switchSchedule: [{ at, enabled: true }] } } })
  await ask('POST', '/flags', { key: 'sale', ...step('2027-11-26T08:00:00Z') })
  await ask('POST', '/flags', { key: 'later', ...step('2027-12-01T00:00:00Z') })
  const period = { from: '2027-11-26T00:00:00Z', until: '2027-12-01T00:00:00Z' }
  const warningOf = async (name: string) => (await ask('PUT', `/freezes/${name}`, period)).headers['flags-warning']
  expect(await warningOf('production')).toBe(
    'schedules still change flags in this period: sale at 2027-11-26T08:00:00.000Z',
  )
  expect(await warningOf('staging')).toBeUndefined()
})

test('a freeze rejects the undo of a rename, instead of leaving a part of it', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'old', enabled: true })
  await send('POST', '/flags/old/rename', { to: 'new' })
  const { version } = (await send('GET', '/flags/new')).json as { readonly version: string }
  await send('PUT', '/freezes/default', { until: '2099-01-01T00:00:00Z' })
  expect((await send('POST', '/undo', { version })).json).toMatchObject({
    code: 'FORBIDDEN',
    detail: expect.stringContaining('frozen'),
  })
})

test.each([
  ['succeeds', {}, 200, 'new'],
  ['fails instead of losing a later change', { rolloutPercentage: 0 }, 412, 'old'],
])('undoing the return to a former key %s', async (_name, patch, status, key) => {
  const { send, catalog } = await createTestbed()
  await send('POST', '/flags', { key: 'old', enabled: true })
  await send('PATCH', '/flags/old', { enabled: false })
  await send('POST', '/flags/old/rename', { to: 'new' })
  const { headers } = await send('POST', '/flags/new/rename', { to: 'old' })
  await send('PATCH', '/flags/old', patch)
  expect((await send('POST', '/undo', { version: headers['flags-write'] })).status).toBe(status)
  expect(catalog.currentKey('default', 'old')).toBe(key)
})
