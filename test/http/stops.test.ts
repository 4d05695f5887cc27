import { expect, test } from 'vitest'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createNode, proposed, served } from './protected-node.ts'

const split = (on: number) => [
  { variation: 'on', weight: on },
  { variation: 'off', weight: 10_000 - on },
]
const release = {
  rollout: { weights: split(3_000), schedule: [{ at: '2099-01-01T00:00:00Z', weights: split(10_000) }] },
}
const file = { key: 'pay', enabled: true, fallthrough: release, environments: { production: { enabled: true } } }

interface Body extends Flag {
  readonly warnings?: readonly { readonly code: string; readonly message: string }[]
  readonly stops: readonly object[]
  readonly secret: string
}

async function withFlag(flag: object = file) {
  const bed = await createGuardedTestbed()
  const call = async (...request: Parameters<typeof bed.send>) => {
    const { status, json, headers } = await bed.as(adminKey, ...request)
    expect(status, JSON.stringify(json)).toBeLessThan(300)
    return { ...(json as Body), header: headers['flags-warning'] }
  }
  const { version } = await call('POST', '/flags', flag)
  const read = (environment = 'production') => call('GET', `/flags/pay?environment=${environment}`)
  const alert = async (action: 'off' | 'back') => {
    const secret = await bed.makeKey({
      name: 'monitor',
      role: 'alert',
      alert: { flag: 'pay', action },
      environments: ['production'],
    })
    return (await bed.send('POST', `/alerts/${secret}`, { title: 'Errors' })).json
  }
  return { ...bed, call, read, alert, version }
}

type Bed = Awaited<ReturnType<typeof withFlag>>
const hold = ({ call }: Bed) =>
  call('PATCH', '/flags/pay?environment=production&hold=true&reason=incident', { enabled: false })
const codesOf = ({ warnings = [] }: Pick<Body, 'warnings'>) => warnings.map(({ code }) => code)

const everydayWrites: readonly (readonly [string, (bed: Bed) => Promise<Body>])[] = [
  ['an import', ({ call }) => call('POST', '/import', { flags: [file] })],
  [
    'an import without the environment',
    ({ call }) => call('POST', '/import', { flags: [{ ...file, environments: {} }] }),
  ],
  ['a copy', ({ call }) => call('PATCH', '/flags?from=default&environment=production', {})],
  ['a rollback', ({ call, version }) => call('POST', '/flags/pay/rollback', { version })],
  [
    'a schedule',
    ({ call }) =>
      call('PATCH', '/flags/pay?environment=production', {
        switchSchedule: [{ at: '2020-01-01T00:00:00Z', enabled: true }],
      }),
  ],
  [
    'a deletion and a new creation',
    ({ call }) => call('DELETE', '/flags/pay').then(() => call('POST', '/flags', file)),
  ],
]

test.each(everydayWrites)('%s succeeds, leaves a held flag off, and says why', async (_, write) => {
  const bed = await withFlag()
  await hold(bed)
  const { warnings = [] } = await write(bed)
  expect(warnings).toContainEqual(
    expect.objectContaining({
      code: 'STOP_HOLDS',
      message: expect.stringMatching(/admin turned it off in production at 2.*incident/),
    }),
  )
  expect(await bed.read()).toMatchObject({ enabled: false })
  expect(await bed.read()).not.toHaveProperty('switchSchedule')
  expect(await bed.read('default')).toMatchObject({ enabled: true, fallthrough: release })
})

test('an environment with a held flag is deleted only if the flag stays off', async () => {
  const bed = await withFlag()
  await hold(bed)
  await expect(bed.call('DELETE', '/environments/production')).rejects.toThrow('would get stopped flags')
  expect(await bed.read()).toMatchObject({ enabled: false })
  await bed.call('PATCH', '/flags/pay', { enabled: false })
  await bed.call('DELETE', '/environments/production')
  expect(JSON.stringify([await bed.call('GET', '/environments'), await bed.call('GET', '/stops')])).not.toContain(
    'production',
  )
})

test('a held stop of default also holds in an environment that gets its own switch', async () => {
  const bed = await withFlag({ key: 'pay', enabled: true })
  await bed.call('PATCH', '/flags/pay?hold=true', { enabled: false })
  for (const enabled of [false, true])
    await bed.call('POST', '/import', { flags: [{ key: 'pay', environments: { production: { enabled } } }] })
  expect(await bed.read()).toMatchObject({ enabled: false })
  await bed.call('PATCH', '/flags/pay?environment=production', { enabled: true })
  expect([(await bed.read()).enabled, (await bed.read('default')).enabled]).toEqual([true, false])
})

test.each<[string, Parameters<Bed['call']>]>([
  ['PATCH', ['PATCH', '/flags/pay?environment=production', { enabled: true }]],
  ['PATCH of several flags', ['PATCH', '/flags?environment=production', { pay: { enabled: true } }]],
  ['PUT', ['PUT', '/flags/pay', file]],
  ['PUT of the environment', ['PUT', '/flags/pay?environment=production', { enabled: true }]],
  ['an import with turnOn', ['POST', '/import?turnOn=true', { flags: [file] }]],
])('%s ends a held stop', async (_, request) => {
  const bed = await withFlag()
  await hold(bed)
  expect(codesOf(await bed.call(...request))).not.toContain('STOP_HOLDS')
  expect([(await bed.read()).enabled, (await bed.call('GET', '/stops')).stops]).toEqual([true, []])
})

test('a held stop ends the schedule of the rollout, also against an import, and the flag resumes at its percentage', async () => {
  const bed = await withFlag()
  await hold(bed)
  await bed.call('POST', '/import', { flags: [file] })
  await bed.call('PATCH', '/flags/pay?environment=production', { enabled: true })
  expect((await bed.read()).fallthrough).toEqual({ rollout: { weights: split(3_000) } })
})

test('a held stop of default leaves the schedule of an environment that stays on', async () => {
  const bed = await withFlag()
  await bed.call('PATCH', '/flags/pay?hold=true', { enabled: false })
  expect((await bed.read('default')).fallthrough).toEqual({ rollout: { weights: split(3_000) } })
  expect(await bed.read()).toMatchObject({ enabled: true, fallthrough: release })
})

test('a person can lower the percentage of a stopped flag', async () => {
  const bed = await withFlag()
  await hold(bed)
  await bed.call('POST', '/flags/pay/rollout?environment=production', { percentage: 5 })
  expect(await bed.read()).toMatchObject({ enabled: false, fallthrough: { rollout: { weights: split(500) } } })
})

test('an import after a plain switch-off turns the flag on, and names who had turned it off', async () => {
  const bed = await withFlag()
  await bed.call('PATCH', '/flags/pay?environment=production&reason=slow', { enabled: false })
  for (const path of ['/import?dryRun=true', '/import'])
    expect((await bed.call('POST', path, { flags: [file] })).warnings).toMatchObject([
      { code: 'SWITCH_OFF_ENDED', message: expect.stringMatching(/admin turned it off in production at .* \(slow\)/) },
    ])
  expect(await bed.read()).toMatchObject({ enabled: true, fallthrough: release })
})

test('an import that leaves the switch to others does not turn a flag on through its schedule', async () => {
  const sale = { key: 'pay', switchSchedule: [{ at: '2020-01-01T00:00:00Z', enabled: true }] }
  const bed = await withFlag(sale)
  await bed.call('PATCH', '/flags/pay', { enabled: false })
  expect(codesOf(await bed.call('POST', '/import?keepUnset=true', { flags: [sale] }))).toEqual(['STOP_HOLDS'])
  expect(await bed.call('GET', '/flags/pay/evaluate')).toMatchObject({ value: false })
})

test.each(['an alert', 'a person'])('an undo keeps the later switch-off of %s that found the flag off', async (who) => {
  const bed = await withFlag({ ...file, fallthrough: { variation: 'on' } })
  const off = (reason: string) =>
    bed.call('PATCH', `/flags/pay?environment=production&reason=${reason}`, { enabled: false })
  const mistake = await off('cleanup')
  if (who === 'a person') await off('incident')
  else
    expect(await bed.alert('off')).toEqual({
      changed: false,
      because: 'the flag was already off, and this alert now holds it',
    })
  await expect(bed.call('POST', '/undo', { version: mistake.version })).rejects.toThrow('would override a switch-off')
  expect(await bed.read()).toMatchObject({ enabled: false })
})

test.each([
  { from: 5, to: 100, status: 200, result: 'reduces' },
  { from: 50, to: 5, status: 412, result: 'does not increase' },
])('an undo $result the percentage of a held flag, which stays off', async ({ from, to, status }) => {
  const bed = await withFlag({ ...file, fallthrough: { variation: 'on' } })
  const rollout = (percentage: number) => bed.call('POST', '/flags/pay/rollout?environment=production', { percentage })
  await rollout(from)
  const { version } = await rollout(to)
  await bed.alert('off')
  expect(await bed.as(adminKey, 'POST', '/undo', { version })).toMatchObject({ status })
  expect(await bed.read()).toMatchObject({ enabled: false, fallthrough: { rollout: { weights: split(500) } } })
  expect((await bed.call('GET', '/stops')).stops).toMatchObject([{ held: true }])
})

test.each([
  { variation: 'off', time: 'before', status: 200 },
  { variation: 'on', time: 'before', status: 412 },
  { variation: 'on', time: 'after', status: 200 },
])(
  'an undo to "$variation" of a percentage from $time a held stop returns $status',
  async ({ variation, time, status }) => {
    const bed = await withFlag({ ...file, fallthrough: { variation } })
    if (time === 'after') await bed.alert('off')
    const { version } = await bed.call('POST', '/flags/pay/rollout?environment=production', { percentage: 20 })
    if (time === 'before') await bed.alert('off')
    expect(await bed.as(adminKey, 'POST', '/undo', { version })).toMatchObject({ status })
    const fallthrough = status === 200 ? { variation } : { rollout: { weights: split(2_000) } }
    expect(await bed.read()).toMatchObject({ enabled: false, fallthrough })
  },
)

test('an undo of a plain switch-off turns the flag on without a warning', async () => {
  const bed = await withFlag()
  const { version } = await bed.call('PATCH', '/flags/pay?environment=production', { enabled: false })
  expect(codesOf(await bed.call('POST', '/undo', { version }))).toEqual([])
  expect(await bed.read()).toMatchObject({ enabled: true })
})

test('an alert sets all percentages back, names the rules that remain, and holds against an import', async () => {
  const staff = { id: 'staff', if: { attribute: 'staff', op: 'eq', values: [true] }, serve: { variation: 'on' } }
  const beta = { if: { attribute: 'beta', op: 'eq', values: [true] }, serve: { rollout: { weights: split(9_000) } } }
  const bed = await withFlag({ ...file, rules: [staff, beta] })
  await bed.call('POST', '/flags/pay/rollout?environment=production', { percentage: 10, keepExisting: 'signedUp' })
  const document = await bed.call('GET', '/export')
  expect(await bed.alert('back')).toEqual({ changed: true, stillServedBy: ['rule staff'] })
  const none = { rollout: { weights: split(0) } }
  const setBack = { enabled: true, fallthrough: none, rules: [staff, { ...beta, serve: none }] }
  expect(await bed.read()).toMatchObject(setBack)
  expect(codesOf(await bed.call('POST', '/import', document))).toEqual(['STOP_HOLDS'])
  expect(await bed.read()).toMatchObject(setBack)
  await bed.call('POST', '/flags/pay/rollout?environment=production', { percentage: 1 })
  expect((await bed.call('GET', '/stops')).stops).toEqual([])
})

test('the alert of a restricted key changes no environment that its creator could not change', async () => {
  const bed = await withFlag({
    key: 'pay',
    enabled: true,
    environments: { production: { rolloutPercentage: 100 }, secret: { enabled: true } },
  })
  const team = await bed.makeKey({ role: 'admin', environments: ['default'] })
  const made = await bed.as(team, 'POST', '/keys', {
    name: 'own',
    role: 'alert',
    alert: { flag: 'pay' },
    environments: ['default'],
  })
  expect(JSON.stringify((made.json as Body).warnings ?? [])).not.toContain('secret')
  expect(await bed.send('POST', `/alerts/${(made.json as Body).secret}`, {})).toMatchObject({ status: 403 })
  expect(await bed.read()).toMatchObject({ enabled: true })
})

test('the list of stops has author, time and reason, but no author for a key of one environment', async () => {
  const bed = await withFlag()
  const { version, updatedAt: at } = await hold(bed)
  await bed.call('PATCH', '/flags/pay?environment=qa', { enabled: false })
  const stop = { key: 'pay', environment: 'production', action: 'off', held: true, at, version }
  expect((await bed.call('GET', '/stops?held=true')).stops).toEqual([{ ...stop, by: 'admin', reason: 'incident' }])
  const own = await bed.makeKey({ environments: ['production'] })
  expect((await bed.as(own, 'GET', '/stops')).json).toEqual({ stops: [stop] })
})

test('only a proposal from after a stop can turn the flag on', async () => {
  const node = await createNode()
  const off = (query: string) =>
    node.as(adminKey, 'PATCH', `/flags/checkout?environment=production${query}`, { enabled: false })
  const on = { environments: { production: { enabled: true } } }
  await off('')
  const earlier = await proposed(node, node.ada, on)
  await off('&hold=true')
  const applied = await node.as(node.bob, 'POST', `/proposals/${earlier}/approve`)
  expect([codesOf(applied.json as Body), await served(node)]).toEqual([['STOP_HOLDS'], false])
  await node.as(node.bob, 'POST', `/proposals/${await proposed(node, node.ada, on)}/approve`)
  expect(await served(node)).toBe(true)
})

test('an alert for a former key stops the renamed flag', async () => {
  const bed = await withFlag()
  await bed.call('POST', '/flags/pay/rename', { to: 'payment' })
  await bed.alert('off')
  expect(await bed.call('GET', '/flags/payment?environment=production')).toMatchObject({ enabled: false })
  expect((await bed.call('GET', '/stops?key=pay')).stops).toMatchObject([{ key: 'payment', held: true }])
})

test('a repeated import keeps the stopped percentage in an environment that had inherited it', async () => {
  const bed = await withFlag({ key: 'pay', enabled: true, fallthrough: release })
  const monitor = {
    name: 'monitor',
    role: 'alert',
    alert: { flag: 'pay', action: 'back' },
    environments: ['default'],
  } as const
  await bed.send('POST', `/alerts/${await bed.makeKey(monitor)}`, {})
  const flags = [{ ...file, environments: { production: { enabled: true, fallthrough: { variation: 'on' } } } }]
  for (const _ of ['first', 'second']) {
    expect(codesOf(await bed.call('POST', '/import', { flags }))).toContain('STOP_HOLDS')
    expect((await bed.read()).fallthrough).toEqual({ rollout: { weights: split(0) } })
  }
})

test.each([
  ['PATCH', '/flags/pay?environment=production', { enabled: true }, 409],
  ['PATCH', '/flags?environment=production', { pay: { enabled: true } }, 409],
  ['PUT', '/flags/pay', file, 409],
  ['POST', '/import?turnOn=true', { flags: [file] }, 200],
  ['PATCH', '/flags/pay', { owner: 'ann' }, 200],
] as const)('%s %s with %j does not end a stop that its caller has not seen', async (method, path, body, status) => {
  const bed = await withFlag()
  const { headers } = await bed.as(adminKey, 'GET', '/whoami')
  await hold(bed)
  const marks: Record<string, string>[] = [
    { 'flags-seen': String(headers['flags-latest']) },
    { 'flags-seen': `"${bed.version}"` },
    { 'flags-started': '1' },
  ]
  for (const mark of marks) {
    expect((await bed.as(adminKey, method, path, body, mark)).status).toBe(status)
    expect((await bed.read()).enabled).toBe(false)
  }
  const latest = String((await bed.as(adminKey, 'GET', '/whoami')).headers['flags-latest'])
  await bed.call(method, path, body, { 'flags-seen': latest })
  expect((await bed.read()).enabled).toBe(!('owner' in body))
})

test.each(['flags-seen', 'flags-started'])('a malformed %s is rejected', async (name) => {
  const bed = await withFlag()
  expect((await bed.as(adminKey, 'PATCH', '/flags/pay', { enabled: true }, { [name]: 'now' })).status).toBe(400)
})
