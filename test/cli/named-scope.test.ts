import { expect, test } from 'vitest'
import { vendorFiles } from '../support/generators/vendor-files.ts'
import { createMesh, failure } from './scripted-mesh.ts'

const init = 'init staging production'

test.each(Object.entries(vendorFiles))('%s files for two environments add up, and can be repeated', async (_, file) => {
  const { call, value } = await createMesh(init)
  const send = async (environment: string, country: string) =>
    (await call('POST', `/import?environment=${environment}`, file('f', country, 0))).json
  const values = (environment: string) =>
    Promise.all(['DE', 'FR'].map((country) => value(`f -e ${environment} -c country=${country}`)))
  await send('production', 'FR')
  expect(await values('staging')).not.toContain(true)
  await send('staging', 'FR')
  await send('production', 'DE')
  expect([await values('production'), await values('staging')]).toEqual([
    [true, false],
    [false, true],
  ])
  expect(await send('production', 'DE')).toMatchObject({ flags: { unchanged: 1 }, segments: { updated: 0 } })
  expect(await send('staging', 'FR')).toMatchObject({ flags: { unchanged: 1 }, segments: { updated: 0 } })
})

test.each(['?environment=production', ''])("/import%s without segments uses each environment's own", async (query) => {
  const { call, value } = await createMesh(init)
  const send = async (path: string, body: object) => expect((await call('POST', path, body)).status).toBe(200)
  const { key: _, variations, ...settings } = vendorFiles.launchdarkly('f', 'FR', 0).flags.f!
  const item = {
    variations: variations.map((value) => ({ value })),
    environments: { staging: settings, production: settings },
  }
  await send('/import?environment=staging', vendorFiles.launchdarkly('f', 'FR', 0))
  await send('/import?environment=production', vendorFiles.launchdarkly('f', 'DE', 0))
  await send(`/import${query}`, { items: ['f', 'new'].map((key) => ({ key, ...item })) })
  expect(await value('f -e production -c country=DE')).toBe(true)
  expect(await value('new -e production -c country=DE')).toBe(true)
  expect(await value('f -e staging -c country=DE')).toBe(false)

  // This returns the flag to the segment that it shares with staging.
  await send('/import?environment=production', vendorFiles.launchdarkly('f', 'FR', 0))
  await send(`/import${query}`, { items: [{ key: 'f', ...item }] })
  expect(await value('f -e production -c country=FR')).toBe(true)
})

test('list --for says that it has checked only default', async () => {
  const { run } = await createMesh(init)
  expect((await run('list --for flagd')).err).toContain('Add -e for production or staging')
  expect((await run('list --for flagd -e production')).err).toBe('')
})

test('a variation can have a different value in the file of each environment', async () => {
  const { call, value } = await createMesh(init)
  for (const [environment, url] of [
    ['production', 'old'],
    ['staging', 'test'],
    ['production', 'live'],
  ])
    await call('POST', `/import?environment=${environment}`, {
      flags: { api: { state: 'ENABLED', variants: { url }, defaultVariant: 'url' } },
    })
  expect([await value('api -e production'), await value('api -e staging')]).toEqual(['live', 'test'])
})

test('an environment keeps its settings while the flag is off there', async () => {
  const { run, call, value } = await createMesh(
    init,
    'create f',
    'rollout f 0 -e production',
    'create g',
    'rollout g 0 -e default',
  )
  expect((await call('PUT', '/flags/f', { environments: { staging: { enabled: true } } })).status).toBe(200)
  await run('on f g -e production')
  expect([await value('f -e production'), await value('g -e production')]).toEqual([false, true])
})

test('repeating enabled: true keeps a schedule, and `on` cancels it', async () => {
  const { run, call } = await createMesh('create sale --on', 'off sale --at +2h')
  expect((await call('PATCH', '/flags/sale', { enabled: true, rolloutPercentage: 50 })).json).toMatchObject({
    switchSchedule: [{ enabled: false }],
  })
  await run('on sale')
  expect((await call('GET', '/flags/sale')).json).not.toHaveProperty('switchSchedule')
})

test('environment commands without a namespace leave other teams alone', async () => {
  const { run, env } = await createMesh(
    init,
    'environments create eu -n billing',
    'environments create eu',
    'environments create canary',
    'environments delete eu',
  )
  expect((await run('environments -n billing')).out).toBe('default\neu\nproduction\nstaging\n')
  env.FLAGS_API_KEY = (await run('keys create developer --role write')).out.trim()
  expect(await run('environments create qa -n *')).toMatchObject(failure('role admin'))
})

test.each(['why', 'eval'])('%s names the environments with another answer', async (command) => {
  const { run } = await createMesh(init, 'create pay', 'on pay -e production')
  expect((await run(`${command} pay -u ann`)).err).toBe(
    'This is the answer for default. The same user gets on in production.\n',
  )
})

test('copying a larger percentage with another hash keeps the users who have the feature', async () => {
  const { run, call } = await createMesh(
    init,
    'create f',
    'on f -e production',
    'rollout f 50 -e production',
    'default-algorithm launchdarkly',
    'on f -e staging',
    'rollout f 60 -e staging',
  )
  async function findUsers() {
    const requests = Array.from({ length: 100 }, (_, i) => ({ flagKey: 'f', context: { targetingKey: `user-${i}` } }))
    const { results } = (await call('POST', '/evaluate/batch?environment=production', { requests })).json as {
      results: { value: boolean }[]
    }
    return results.flatMap(({ value }, i) => (value ? i : []))
  }
  const before = await findUsers()
  await run('copy f -e staging --to production')
  const after = await findUsers()
  expect(after).toEqual(expect.arrayContaining(before))
  expect(after.length).toBeGreaterThan(before.length)
})

test('removing a user succeeds although a store has the same id', async () => {
  const { run, call } = await createMesh()
  await call('POST', '/segments', {
    key: 's',
    included: ['42'],
    if: { attribute: 'storeId', op: 'in', values: ['42'] },
  })
  expect(await run('user 42 --remove --yes')).toMatchObject({ code: 0, out: expect.stringContaining('storeId') })
})

test('Unleash SDKs keep a dependent flag when its parent gets variants in another environment', async () => {
  const { call } = await createMesh(init)
  const on = { enabled: true, strategies: [{ name: 'default' }] }
  const variantsIn = { production: [], staging: [{ name: 'x', weight: 1_000 }] }
  for (const [environment, variants] of Object.entries(variantsIn))
    await call('POST', `/import?environment=${environment}`, {
      version: 2,
      features: [
        { name: 'a', ...on, variants },
        { name: 'b', ...on, dependencies: [{ feature: 'a' }] },
      ],
    })
  for (const environment in variantsIn)
    expect((await call('GET', `/api/client/features?environment=${environment}`)).json).toMatchObject({
      features: [{ name: 'a' }, { name: 'b' }],
    })
})

test('LaunchDarkly SDKs get the percentage that a segment has in their environment', async () => {
  const { call } = await createMesh(init)
  const weights = Object.entries({ staging: 90_000, production: 50_000 })
  const download = async (environment: string) =>
    (await call('GET', `/ld/sdk/latest-all?environment=${environment}`)).json
  for (const [environment, weight] of weights) {
    const file = vendorFiles.launchdarkly('f', 'DE', 0)
    Object.assign(file.segments.local.rules[0]!, { weight })
    await download(environment)
    expect(JSON.stringify((await call('POST', `/import?environment=${environment}`, file)).json)).not.toContain(
      'SDKs of LaunchDarkly',
    )
  }
  for (const [environment, weight] of weights)
    expect(await download(environment)).toMatchObject({
      flags: { f: { on: true } },
      segments: { local: { rules: [{ weight }] } },
    })
})

test("an existing flag accepts computed variants, the code's default and a switch-off from flagd", async () => {
  const { call, value } = await createMesh(init, 'create f', 'on f -e production')
  const flag = { variants: { on: 'yes' }, defaultVariant: null, targeting: { var: 'choice' } }
  await call('POST', '/import?environment=staging', { flags: { f: { ...flag, state: 'ENABLED' } } })
  expect(await Promise.all(['f -e production', 'f -e staging -c choice=on', 'f -e staging'].map(value))).toEqual([
    true,
    'yes',
    null,
  ])
  await call('POST', '/import?environment=staging', { flags: { f: { ...flag, state: 'DISABLED' } } })
  expect(await value('f -e staging -c choice=on')).toBe(false)
})

test('an import into default cannot give other environments an off variation', async () => {
  const { call } = await createMesh(init)
  await call('POST', '/import?environment=production', vendorFiles.flagd('f', 'DE', 0))
  expect((await call('POST', '/import', vendorFiles.launchdarkly('f', 'DE', 0))).status).toBe(422)
})

test("a staging import takes no flag from production's browsers or flagd providers", async () => {
  const { call } = await createMesh(init, 'create f', 'on f -e production')
  const flag = { key: 'f', availableTo: ['server'], variations: { big: 9 }, fallthrough: { variation: 'big' } }
  expect((await call('POST', '/import?environment=staging', { flags: [flag] })).status).toBe(200)
  expect((await call('GET', '/flags/f')).json).not.toHaveProperty('availableTo')
  expect((await call('GET', '/export?format=flagd&environment=production')).json).toHaveProperty('flags.f.variants', {
    on: true,
    off: false,
  })
})
