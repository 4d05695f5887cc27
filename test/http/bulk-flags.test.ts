import { expect, test, vi } from 'vitest'
import { changeBy } from '../support/write-as.ts'
import { createTestbed } from './testbed.ts'

const keysIn = (response: { json: unknown }) =>
  (response.json as { flags: { key: string }[] }).flags.map(({ key }) => key)

test('several flags change and disappear in one write, which the history shows as one', async () => {
  const { send } = await createTestbed()
  for (const key of ['a', 'b', 'c']) await send('POST', '/flags', { key, owner: 'web' })
  const response = await send('PATCH', '/flags?reason=launch', {
    a: { enabled: true },
    b: { enabled: false, owner: 'web' },
    c: null,
  })
  expect(response.json).toMatchObject({ created: 0, updated: 1, unchanged: 1, deleted: 1 })
  const version = response.headers['flags-write']
  const { entries } = (await send('GET', '/audit')).json as { entries: Record<string, unknown>[] }
  const own = entries.filter((entry) => entry.version === version)
  expect(own.map(({ key, change, reason }) => [key, change, reason]).sort()).toEqual([
    ['a', 'updated', 'launch'],
    // A switch-off is recorded even if the flag is off.
    ['b', 'updated', 'launch'],
    ['c', 'deleted', 'launch'],
  ])
  expect(keysIn(await send('GET', '/flags'))).toEqual(['a', 'b'])
})

test('a change of one environment leaves the others alone, and ends the schedule of the switch', async () => {
  const { send } = await createTestbed()
  const switchSchedule = [{ at: '2099-01-01T00:00:00Z', enabled: true }]
  await send('POST', '/flags', { key: 'a', environments: { qa: { enabled: false, switchSchedule } } })
  await send('PATCH', '/flags?environment=qa', { a: { enabled: true } })
  expect((await send('GET', '/flags/a')).json).toMatchObject({
    enabled: false,
    environments: { qa: { enabled: true } },
  })
  expect((await send('GET', '/flags/a')).text).not.toContain('2099')
})

test('a write with a fault stores nothing, and names each flag that is in the way', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'base' })
  await send('POST', '/flags', { key: 'top.flag', prerequisites: [{ flag: 'base', variations: ['on'] }] })
  await send('POST', '/flags', { key: 'other' })
  expect((await send('PATCH', '/flags', { base: null, other: { enabled: true } })).json).toMatchObject({
    status: 422,
    errors: [{ path: 'flags["top.flag"].prerequisites[0].flag', message: 'refers to the flag "base"' }],
  })
  expect((await send('PATCH', '/flags', { missing: { enabled: true }, other: { rules: 5 } })).json).toMatchObject({
    errors: [{ path: 'flags.missing' }, { path: 'flags.other.rules' }],
  })
  expect((await send('GET', '/flags/other')).json).toMatchObject({ enabled: false })
  // Together, both can go.
  expect((await send('PATCH', '/flags', { base: null, 'top.flag': null })).json).toMatchObject({ deleted: 2 })
})

test('the settings of an environment are copied to another one in one write, after a dry run', async () => {
  const { send } = await createTestbed()
  const rules = [{ id: 'de', if: { attribute: 'country', op: 'eq', values: ['DE'] }, serve: { variation: 'on' } }]
  await send('POST', '/flags', { key: 'a', enabled: true, environments: { production: { rules } } })
  await send('POST', '/flags', { key: 'b', enabled: true, environments: { staging: { enabled: false } } })
  await send('POST', '/flags', { key: 'c', enabled: true })
  const copy = '/flags?from=production&environment=staging'
  const plan = await send('PATCH', `${copy}&dryRun=true`, {})
  expect(plan.json).toMatchObject({
    updated: 2,
    unchanged: 1,
    changes: [
      { key: 'a', differs: [{ path: 'environments.staging', after: { rules: [{ id: 'de' }] } }] },
      { key: 'b', differs: [{ path: 'environments.staging.enabled', before: false, after: true }] },
    ],
  })
  expect((await send('GET', '/flags/b?environment=staging')).json).toMatchObject({ enabled: false })
  expect((await send('PATCH', copy, { b: {} })).json).toMatchObject({ updated: 1 })
  expect((await send('GET', '/flags/a?environment=staging')).json).not.toHaveProperty('rules')
  expect((await send('PATCH', copy, {})).json).toMatchObject({ updated: 1, unchanged: 2 })
  expect((await send('GET', '/flags/a?environment=staging')).json).toMatchObject({ enabled: true, rules })
})

test('a copy to a new environment gives every flag a switch of its own there', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true })
  await send('PATCH', '/flags?from=default&environment=new', {})
  await send('PATCH', '/flags/a?environment=default', { enabled: false })
  expect((await send('GET', '/flags/a?environment=new')).json).toMatchObject({ enabled: true })
})

test('a copy without a target changes the default environment', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a', enabled: true, environments: { staging: { enabled: false } } })
  expect((await send('PATCH', '/flags?from=staging', {})).json).toMatchObject({ updated: 1 })
  expect((await send('GET', '/flags/a')).json).toMatchObject({ enabled: false })
})

test('a copy from an environment without settings is rejected, because its name can be misspelled', async () => {
  const { send } = await createTestbed()
  const environments = { production: { enabled: false }, staging: { enabled: false } }
  await send('POST', '/flags', { key: 'a', enabled: true, environments })
  expect(await send('PATCH', '/flags?from=prodcution&environment=staging', {})).toMatchObject({
    status: 422,
    json: { errors: [{ path: 'query.from' }] },
  })
  expect((await send('GET', '/flags/a')).json).toMatchObject({ environments })
})

test.each([
  ['from=qa&environment=qa', {}],
  ['from=qa', { a: { enabled: true } }],
  ['from=qa', { a: null }],
])('a copy with %s and the body %j is rejected', async (query, body) => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { key: 'a' })
  expect((await send('PATCH', `/flags?${query}`, body)).json).toMatchObject({ status: 400 })
  expect((await send('GET', '/flags/a')).json).toMatchObject({ enabled: false })
})

test('a copy of all flags leaves out those that are deleted while it waits', async () => {
  const { catalog, send } = await createTestbed()
  for (const key of ['a', 'b', 'c']) await send('POST', '/flags', { key, enabled: true })
  const actor = { id: 'ci', name: 'ci', from: '' }
  const queued = Promise.withResolvers<void>()
  void catalog.write(changeBy(actor), (options) =>
    queued.promise.then(() => catalog.flags.remove('default', 'b', options)),
  )
  const { write } = catalog
  vi.spyOn(catalog, 'write').mockImplementationOnce((request, work) => {
    queued.resolve()
    return write(request, work)
  })
  const copy = await send('PATCH', '/flags?from=default&environment=qa', {})
  expect(copy).toMatchObject({ status: 200, json: { updated: 2, unchanged: 0 } })
  expect(keysIn(await send('GET', '/flags'))).toEqual(['a', 'c'])
})
