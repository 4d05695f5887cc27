import { expect, test } from 'vitest'
import { createTestbed } from './testbed.ts'

const flag = { key: 'f', enabled: true, offVariation: 'off', fallthrough: { variation: 'on' } }
const contexts = [{ targetingKey: 'ann' }]

test('a draft answers in an environment that no stored flag names as it does once it is stored', async () => {
  const { send } = await createTestbed()
  const draft = { ...flag, environments: { qa: { enabled: false } } }
  const preview = await send('POST', '/whatif?environment=qa', { flag: draft, contexts })
  expect(preview.json).toMatchObject({ results: [{ before: null, after: { variation: 'off', reason: 'DISABLED' } }] })
  await send('PUT', '/flags/f', draft)
  const response = await send('POST', '/evaluate?environment=qa', { flagKey: 'f', context: contexts[0] })
  expect(response.json).toMatchObject({ variation: 'off', reason: 'DISABLED' })
})

test('a patch is judged by all that it does, such as ending the schedule of a switch', async () => {
  const { send } = await createTestbed()
  const switchSchedule = [{ at: '2026-01-01T00:00:00Z', enabled: true }]
  await send('POST', '/flags', { ...flag, enabled: false, switchSchedule })
  const patch = { enabled: false }
  const preview = await send('POST', '/whatif', { key: 'f', patch, contexts })
  expect(preview.json).toMatchObject({ changed: 1, results: [{ after: { variation: 'off' } }] })
  await send('PATCH', '/flags/f', patch)
  expect((await send('POST', '/evaluate', { flagKey: 'f' })).json).toMatchObject({ variation: 'off' })
})

test('what if takes a flag, or the key of one with a patch', async () => {
  const { send } = await createTestbed()
  expect((await send('POST', '/whatif', { key: 'gone', patch: {}, contexts })).status).toBe(404)
  for (const body of [{}, { key: 'f' }, { flag, key: 'f', patch: {} }]) {
    expect((await send('POST', '/whatif', { ...body, contexts })).status).toBe(400)
  }
})

test('a draft with references that a write rejects has their fault', async () => {
  const { send } = await createTestbed()
  const requires = (other: string) => ({ prerequisites: [{ flag: other, variations: ['on'] }] })
  await send('POST', '/flags', { ...flag, key: 'a' })
  await send('POST', '/flags', { ...flag, key: 'b', ...requires('a') })
  const draft = { ...flag, key: 'a', ...requires('b') }
  const { json } = await send('POST', '/whatif', { flag: draft, contexts })
  expect(json).toMatchObject({ fault: expect.stringContaining('refers back to this one') })
  expect((await send('PUT', '/flags/a', draft)).status).toBe(422)
})

test('a patch of a former key is judged at the renamed flag, like the write', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', { ...flag, enabled: false })
  await send('POST', '/flags/f/rename', { to: 'g' })
  const preview = await send('POST', '/whatif', { key: 'f', patch: { enabled: true }, contexts })
  expect(preview.json).toMatchObject({ key: 'g', results: [{ after: { variation: 'on' } }] })
})

test('a draft without a created environment warns about the dependents that it turns off there', async () => {
  const { send } = await createTestbed()
  await send('PUT', '/environments/qa')
  const environments = { qa: { enabled: true } }
  await send('POST', '/flags', { ...flag, environments })
  await send('POST', '/flags', { ...flag, key: 'g', environments, prerequisites: [{ flag: 'f', variations: ['on'] }] })
  const preview = await send('POST', '/whatif', { flag: { ...flag, environments: {} }, contexts })
  expect(preview.json).toMatchObject({ warnings: [{ code: 'DEPENDENTS_OFF' }] })
})

test('the dry run of an import warns about dependents in an environment that only this import names', async () => {
  const { send } = await createTestbed()
  await send('POST', '/flags', flag)
  const environments = { qa: { prerequisites: [{ flag: 'f', variations: ['on'] }] } }
  const flags = [
    { ...flag, enabled: false },
    { ...flag, key: 'g', environments },
  ]
  for (const url of ['/import?dryRun=true', '/import'])
    expect((await send('POST', url, { flags })).text).toContain('DEPENDENTS_OFF')
})
