import { expect, test } from 'vitest'
import { runAtOnce } from '../../src/base/pauses/steps.ts'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { approvalsOf } from '../features/approvals/approvals-of.ts'
import { connect, startTestbed, until } from '../sdk/testbed.ts'
import { writeAs } from '../support/write-as.ts'
import { adminKey, createGuardedTestbed } from './access-keys.ts'
import { createTestbed } from './testbed.ts'

test('flags are disabled in a created environment, also new ones, until they are enabled there', async () => {
  const { send } = await createTestbed()
  const value = async (key: string, environment: string) => {
    const { json, headers } = await send('GET', `/flags/${key}/evaluate?environment=${environment}`)
    expect(headers['flags-warning']).toBeUndefined()
    return (json as { value: unknown }).value
  }
  const before = (await send('POST', '/flags', { key: 'old', enabled: true })).json as Flag
  expect((await send('PUT', '/environments/production')).json).toEqual({ name: 'production', startsOff: true })
  const { headers, json } = await send('GET', '/flags/old')
  const old = json as Flag
  expect(old.environments).toEqual({ production: { enabled: false } })
  // The switch is stored, because nodes of earlier releases read nothing else.
  expect((await send('GET', '/flags/old/history')).json).toMatchObject({
    versions: [{ version: old.version }, { version: before.version }],
  })

  await send('POST', '/flags', { key: 'new', enabled: true })
  await send('POST', '/import', { flags: [{ key: 'imported', enabled: true }] })
  for (const key of ['old', 'new', 'imported'])
    expect([await value(key, 'production'), await value(key, 'default')]).toEqual([false, true])
  await send('PATCH', '/flags/old', { description: 'Changed' })
  expect(await value('old', 'production')).toBe(false)
  await send('PATCH', '/flags/old?environment=production', { enabled: true })
  expect(await value('old', 'production')).toBe(true)
  expect((await send('GET', '/flags/old', undefined, { 'if-none-match': String(headers.etag) })).status).toBe(200)
  // Files do not name the environment, and change nothing there.
  const plan = await send('POST', '/import?dryRun=true', { flags: [{ key: 'new', enabled: true }] })
  expect(plan.json).toMatchObject({ flags: { updated: 0, unchanged: 1 } })
})

test('the preconditions of a new environment do not apply to its flags', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  expect((await send('PUT', '/environments/qa', undefined, { 'if-match': '*' })).status).toBe(412)
  expect((await send('GET', '/flags/a')).json).not.toHaveProperty('environments')
  expect((await send('PUT', '/environments/qa', undefined, { 'if-none-match': '*' })).status).toBe(200)
})

test('an entity tag changes with the environments, and writes accept it', async () => {
  const { send } = await createTestbed()
  const { headers } = await send('POST', '/flags', { key: 'a', enabled: true })
  const ifKnown = { 'if-none-match': String(headers.etag) }
  expect((await send('GET', '/flags/a', undefined, ifKnown)).status).toBe(304)
  await send('PUT', '/environments/qa')
  const read = await send('GET', '/flags/a', undefined, ifKnown)
  expect(read.status).toBe(200)
  const ifUnchanged = { 'if-match': String(read.headers.etag) }
  expect((await send('PATCH', '/flags/a', { enabled: false }, ifUnchanged)).status).toBe(200)
  expect((await send('PATCH', '/flags/a', { enabled: true }, ifUnchanged)).status).toBe(412)
})

test('a deleted environment has the settings of default', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true, environments: { prodction: { enabled: false } } })
  await send('POST', '/flags', { key: 'b', enabled: true })
  await send('PUT', '/environments/qa')
  const names = async () =>
    ((await send('GET', '/environments')).json as { environments: { name: string }[] }).environments.map(
      ({ name }) => name,
    )
  expect(await names()).toEqual(['default', 'prodction', 'qa'])
  for (const name of ['qa', 'prodction']) expect((await send('DELETE', `/environments/${name}`)).status).toBe(204)
  expect(await names()).toEqual(['default'])
  expect((await send('GET', '/flags/a')).json).not.toHaveProperty('environments')
  expect((await send('GET', '/flags/b/evaluate?environment=qa')).json).toMatchObject({ value: true })
  for (const name of ['qa', 'default']) expect((await send('DELETE', `/environments/${name}`)).status).toBe(404)
})

test('an existing environment keeps its settings, and a protected one needs an administrator', async () => {
  const { send, catalog } = await createTestbed()
  await send('POST', '/flags', { key: 'a', environments: { staging: { enabled: true } } })
  await send('POST', '/flags', { key: 'inheriting', enabled: true })
  expect((await send('PUT', '/environments/staging')).json).toEqual({ name: 'staging', startsOff: true })
  await send('POST', '/flags', { key: 'later', enabled: true })
  for (const [key, value] of Object.entries({ a: true, inheriting: true, later: false }))
    expect((await send('GET', `/flags/${key}/evaluate?environment=staging`)).json).toMatchObject({ value })
  expect((await send('PUT', '/environments/default')).status).toBe(422)
  const actor = { id: 'admin', name: 'admin', from: '' }
  await approvalsOf(catalog).protections.set(
    { namespace: 'default', environment: 'production', approvals: 1 },
    writeAs(actor),
  )
  expect((await send('PUT', '/environments/production')).status).toBe(403)
  await send('POST', '/flags', { key: 'named', environments: { production: { rules: [] } } })
  expect((await send('PUT', '/environments/production')).status).toBe(403)
  expect((await send('GET', '/flags/named')).json).toMatchObject({ environments: { production: { rules: [] } } })
  expect((await send('GET', '/environments')).json).toMatchObject({
    environments: [{}, { name: 'production', startsOff: false }, { name: 'staging' }],
  })
})

test('a client in a created environment receives the change', async () => {
  const { send, url } = await startTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  const client = await connect({ urls: [url], environment: 'qa' })
  expect([client.isEnabled('a'), client.status.warning?.code]).toEqual([true, 'WARNING'])
  await send('PUT', '/environments/qa')
  await until(() => !client.isEnabled('a'))
  expect(client.status.warning).toBeUndefined()
})

test('a key for one environment changes flags there, and keeps the others', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  for (const name of ['staging', 'production']) await as(adminKey, 'PUT', `/environments/${name}`)
  await as(adminKey, 'POST', '/flags', { key: 'a' })
  await as(adminKey, 'PATCH', '/flags/a?environment=production', { enabled: true })
  const key = await makeKey({ name: 'agent', role: 'write', environments: ['staging'] })
  const states = async () => {
    const { environments } = (await as(adminKey, 'GET', '/flags/a')).json as Flag
    return [environments?.staging?.enabled, environments?.production?.enabled]
  }
  const changed = async (...request: [method: 'PATCH' | 'PUT' | 'POST', url: string, body: unknown]) => {
    const { status, text } = await as(key, ...request)
    expect(status === 200 ? '' : `${request[0]} ${request[1]}: ${text}`).toBe('')
    return states()
  }
  expect(await changed('PATCH', '/flags/a?environment=staging', { enabled: true })).toEqual([true, true])
  expect(await changed('PATCH', '/flags?environment=staging', { a: { enabled: false } })).toEqual([false, true])
  expect(await changed('POST', '/flags/a/rollout', { percentage: 5, environment: 'staging' })).toEqual([false, true])
  const exported = (await as(key, 'GET', '/export')).json
  // The key reads the flag as seen in its environment.
  const seen = (await as(key, 'GET', '/flags/a')).json as Flag
  expect(await changed('PUT', '/flags/a', { ...seen, enabled: true })).toEqual([true, true])
  expect(await changed('POST', '/import', exported)).toEqual([false, true])
})

test('an inheriting environment costs one register and one entry, and enlarges no flag', async () => {
  const { send, catalog } = await createTestbed()
  await send('POST', '/import', { flags: Array.from({ length: 50 }, (_, i) => ({ key: `f-${i}`, enabled: true })) })
  const [flags, { entries }, bytes] = [await send('GET', '/flags'), catalog.log.size(), catalog.ruleset.bytes()]
  const compiled = catalog.ruleset.all('default', 'default')
  for (let i = 0; i < 30; i++)
    expect((await send('PUT', `/environments/pr-${i}?inherit=true`)).json).toEqual({
      name: `pr-${i}`,
      startsOff: false,
    })
  expect((await send('GET', '/flags')).text).toBe(flags.text)
  expect(catalog.ruleset.all('default', 'default')).toBe(compiled)
  expect((await send('POST', '/flags', { key: 'later' })).json).not.toHaveProperty('environments')
  await send('DELETE', '/flags/later')
  for (let i = 0; i < 30; i++) expect((await send('DELETE', `/environments/pr-${i}`)).status).toBe(204)
  expect([catalog.log.size().entries, catalog.ruleset.bytes()]).toEqual([entries + 62, bytes])
  expect((await send('GET', '/environments')).json).toEqual({ environments: [{ name: 'default', startsOff: false }] })
})

test('flags follow default in an inheriting environment until they change there, without warnings', async () => {
  const { send } = await createTestbed()
  const environments = { production: { enabled: false } }
  await send('POST', '/import', { flags: ['a', 'b'].map((key) => ({ key, enabled: true, environments })) })
  await send('PUT', '/environments/pr-1?inherit=true')
  const evaluate = (key: string) => send('GET', `/flags/${key}/evaluate?environment=pr-1`)
  const { json, headers } = await evaluate('a')
  expect([json, headers['flags-warning']]).toMatchObject([{ value: true }, undefined])
  expect((await send('PATCH', '/flags/a?environment=pr-1', { enabled: false })).json).not.toHaveProperty('warnings')
  expect([(await evaluate('a')).json, (await evaluate('b')).json]).toMatchObject([{ value: false }, { value: true }])
  await send('DELETE', '/environments/pr-1')
  expect((await send('GET', '/flags/a')).json).toHaveProperty('environments', environments)
})

test('flags did not start off in the past of an inheriting environment', async () => {
  const { send, catalog } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  await send('PUT', '/environments/pr-1?inherit=true')
  const atMs = Date.now()
  await until(() => Date.now() > atMs)
  await send('DELETE', '/environments/pr-1')
  expect((await catalog.exportAt(atMs)).flags).toEqual(runAtOnce(catalog.exportDocument()).flags)
  expect((await send('GET', '/audit/verify')).json).toMatchObject({ broken: [] })
  expect((await send('GET', '/audit')).text).not.toContain('"conflict":true')
})

test('an inheriting environment can become one in which flags start off, but not the reverse', async () => {
  const { send } = await createTestbed()
  await send('PUT', '/environments/qa?inherit=true')
  expect((await send('PUT', '/environments/qa')).json).toEqual({ name: 'qa', startsOff: true })
  expect((await send('PUT', '/environments/qa?inherit=true')).status).toBe(409)
  await send('DELETE', '/environments/qa')
  expect((await send('DELETE', '/environments/qa')).status).toBe(404)
})

test('many environments in which flags start off cause a warning', async () => {
  const { send } = await createTestbed()
  const create = async (name: string) => (await send('PUT', `/environments/${name}`)).headers['flags-warning']
  for (let i = 0; i < 20; i++) expect(await create(`pr-${i}`)).toBeUndefined()
  expect(await create('pr-20')).toContain('inherit=true')
})

test.each([
  ['PUT', '/environments/production', undefined],
  ['POST', '/init', { environments: ['production'] }],
] as const)(
  'undoing the deletion of an environment from %s %s makes new flags start off again',
  async (method, url, body) => {
    const { send, catalog } = await createTestbed()
    await send('POST', '/flags', { key: 'old', enabled: true })
    await send(method, url, body)
    const creation = await send('POST', '/undo', { version: catalog.flags.get('default', 'old')?.version })
    expect(creation).toMatchObject({ status: 422, text: expect.stringContaining('Delete the environment instead') })
    await send('PATCH', '/flags/old?environment=production', { enabled: false })
    const listed = (await send('GET', '/environments')).json
    const { headers } = await send('DELETE', '/environments/production')
    await send('POST', '/flags', { key: 'meanwhile', enabled: true })
    expect((await send('POST', '/undo', { version: headers['flags-write'] })).status).toBe(200)
    await send('POST', '/flags', { key: 'new', enabled: true })
    expect((await send('GET', '/environments')).json).toEqual(listed)
    const isOn = (key: string) => catalog.ruleset.find('default', 'production', key)?.isOn(0)
    expect(['old', 'meanwhile', 'new'].map(isOn)).toEqual([false, true, false])
  },
)
