// @module-tag heavy

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createMesh, failure } from './scripted-mesh.ts'
import { temporaryFolder } from './temporary-folder.ts'

function fileWith(text: string, name = 'file'): string {
  const file = join(temporaryFolder(), name)
  writeFileSync(file, text)
  return file
}

test.each(['PUT', 'apply'])('%s with a former key changes the renamed flag, and keeps its users', async (way) => {
  const { call, apply, value } = await createMesh('create a --on', 'rename a b')
  const send = (flag: object) => (way === 'PUT' ? call('PUT', '/flags/a', flag) : apply(flag))
  await send({ key: 'a', enabled: false })
  expect([await value('a'), await value('b')]).toEqual([false, false])
  await send({ key: 'a', enabled: true, rolloutPercentage: 50 })
  expect((await call('GET', '/flags/b')).json).toMatchObject({
    enabled: true,
    fallthrough: { rollout: { salt: 'a' } },
  })
})

test('the removal of a user fails while a place can still name them', async () => {
  const { run } = await createMesh('create a')
  for (const name of ['customer', 'company', 'buyer']) await run('rule add a --serve off --if', `${name} in ann,bob`)
  expect(await run('user ann --remove --yes')).toMatchObject({ code: 1, out: expect.stringContaining('from 1 place') })
  expect(await run('user ann --remove --yes --attribute buyer')).toMatchObject({ code: 0 })
})

test.each([0, 1])('an undo of a repeated switch-off turns the flag on, with version %i', async (index) => {
  const { run, value } = await createMesh('create a --on')
  const off = async () => JSON.parse((await run('off a --json')).out).version
  expect(await run('undo', [await off(), await off()][index])).toMatchObject({ code: 0 })
  expect(await value('a')).toBe(true)
})

test('an undo that a stop prevents fails', async () => {
  const { run } = await createMesh('create a --on')
  const { version } = JSON.parse((await run('off a --hold --json')).out)
  expect(await run('undo', version)).toMatchObject(failure('Nothing was undone'))
})

test('a file with a switch overrules the past steps of a schedule, and keeps later ones', async () => {
  const { call, apply, value } = await createMesh()
  const switchSchedule = ['2001', '2099'].map((year) => ({ at: `${year}-01-01T00:00:00Z`, enabled: true }))
  await call('PUT', '/flags/sale', { switchSchedule })
  await apply({ key: 'sale', enabled: false }, '--keep-unset')
  expect(await value('sale')).toBe(false)
  expect((await call('GET', '/flags/sale')).json).toMatchObject({ switchSchedule: switchSchedule.slice(1) })
})

test.each(['default', 'qa'])('a definition from before an emergency in %s does not end it', async (name) => {
  const { run, call, value } = await createMesh('create pay', `on pay -e ${name}`)
  const paths = ['/flags/pay', `/flags/pay?environment=${name}`]
  const read = await Promise.all(paths.map(async (path) => (await call('GET', path)).json))
  await run(`off pay --hold -e ${name}`)
  for (const [i, path] of paths.entries()) expect((await call('PUT', path, read[i])).text).toContain('STOP_HOLDS')
  expect(await value(`pay -e ${name}`)).toBe(false)
})

test('the first switch of an environment writes no targeting, which a concurrent percentage could lose to', async () => {
  const { call } = await createMesh('create pay --on', 'off pay -e qa')
  expect((await call('GET', '/audit?limit=1')).json).toMatchObject({ entries: [{ registers: ['switch|qa'] }] })
  const { json } = await call('PATCH', '/flags/pay?environment=qa', { enabled: null })
  expect([json, (await call('GET', '/flags/pay')).json]).toMatchObject([
    { enabled: true },
    { environments: { qa: {} } },
  ])
})

test('a saved log without its first and last lines is incomplete', async () => {
  const file = fileWith('')
  const { run } = await createMesh('create a', 'create b', 'create c', `audit export ${file}`)
  const cut = fileWith(readFileSync(file, 'utf8').split('\n').slice(1, -2).join('\n'))
  expect(await run('audit verify', cut)).toMatchObject(failure('entries are missing'))
})

test('the abbreviation of a time zone has a warning', async () => {
  const { run } = await createMesh('create pay --on')
  expect((await run('hours pay 09:00-17:00 --time-zone MST')).out).toContain('America/Denver')
})

test('the apps of LaunchDarkly learn which rule has matched, also without an id', async () => {
  const { call } = await createMesh()
  const rules = ['DE', 'FR'].map((one) => ({
    if: { attribute: 'country', op: 'eq', values: [one] },
    serve: { variation: 'on' },
  }))
  await call('PUT', '/flags/base', { enabled: true, rules })
  const prerequisites = [{ flag: 'base', variations: ['on'] }]
  await call('PUT', '/flags/pay', { enabled: true, rules, prerequisites, overrides: { targetingKey: { ann: 'on' } } })
  for (const [ruleIndex, country] of ['DE', 'FR'].entries()) {
    const context = Buffer.from(JSON.stringify({ kind: 'user', key: 'ann', country })).toString('base64url')
    expect((await call('GET', `/ld/msdk/evalx/contexts/${context}?withReasons=true`)).json).toMatchObject({
      base: { reason: { kind: 'RULE_MATCH', ruleIndex, ruleId: `${ruleIndex}` } },
      pay: { reason: { kind: 'TARGET_MATCH' } },
    })
  }
})

test('a key that looks like the part of a segment must match the pattern', async () => {
  const { run } = await createMesh('key-pattern ^[a-z-]+$')
  for (const line of ['create menu:part-2', 'segments set Menu:part-2 --add ann'])
    expect(await run(line)).toMatchObject(failure('must match'))
})

test('the SDKs of LaunchDarkly receive the former key of a flag with three variations, and its changes', async () => {
  const { run, call } = await createMesh('create f --on --variation a=a b=b c=c', 'rename f g')
  const sent = async () => (await call('GET', '/ld/sdk/latest-all')).json
  expect(await sent()).toMatchObject({ flags: { f: { on: true } } })
  await run('off g')
  expect(await sent()).toMatchObject({ flags: { f: { on: false } } })
})

test('the SDKs of LaunchDarkly keep the percentages of a former key, and a rename warns of the new one', async () => {
  const { run, call } = await createMesh('create f --on', 'rollout f 30 --algorithm launchdarkly')
  const sent = async () => (await call('GET', '/ld/sdk/latest-all')).json as { flags: { f: Record<string, unknown> } }
  const { fallthrough, salt } = (await sent()).flags.f
  expect((await run('rename f g')).err).toContain('LaunchDarkly SDKs will not receive g')
  expect((await sent()).flags.f).toMatchObject({ fallthrough, salt })
  await run('rollout g 60')
  expect(JSON.stringify((await sent()).flags.f)).toContain('60000')
})

test('a former key that an alert uses cannot be deleted', async () => {
  const { run } = await createMesh('create f --on', 'keys create pager --role alert --flag f', 'rename f g')
  expect(await run('delete f --yes')).toMatchObject(failure('An alert turns "g" off'))
})

test('a table without rows has no users', async () => {
  const { run } = await createMesh()
  expect((await run('segments set s --users', fileWith('user_id,name\n'))).out).toContain('with 0 users')
})

test('an offset without a colon is stored with one', async () => {
  const at = '2099-03-04T09:00:00+0100'
  const { call } = await createMesh('create a', 'rollout a 1', `on a --at ${at}`, `freeze qa --until ${at} -n shop`)
  expect((await call('POST', '/flags/a/rollout', { percentage: 5, at })).text).toContain('"schedule"')
  expect((await call('PATCH', '/flags/a?environment=dev', { switchSchedule: [{ at, enabled: true }] })).text).toContain(
    '+01:00',
  )
  expect((await call('GET', '/flags/a')).text.match(/2099-03-04T(09:00:00\+01:00|08:00:00[.0]*Z)/g)).toHaveLength(3)
})

test('a feature of Unleash without a switch is off', async () => {
  const file = fileWith('{"version": 1, "features": [{"name": "a", "strategies": [{"name": "default"}]}]}', 'a.json')
  const { value } = await createMesh(`import ${file}`)
  expect(await value('a')).toBe(false)
})
