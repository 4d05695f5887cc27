import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('deleted flags can be restored, and a whole write undone', async () => {
  const { run } = await createMeshToAsk()
  for (const key of ['a', 'b']) await run('create', key, '--owner', 'web')
  expect((await run('delete', 'a', 'b')).out).toBe('Deleted a, b.\n')
  expect((await run('restore', 'a')).out).toBe('Restored a.\ndefault: Off\n')
  expect(await run('restore', 'a')).toMatchObject({ code: 1, err: expect.stringContaining('a is not a deleted flag') })
  const [, newest = ''] = (await run('history', 'b')).out.split('\n')
  const version = newest.split(' ')[0] as string
  expect((await run('undo', version, '--dry-run')).out).toContain('An undo would have this effect: 1 restored')
  expect((await run('undo', version, '--reason', 'still in use')).out).toContain('Undone: 1 restored, 0 changed')
  expect((await run('list')).out).toMatch(/^a .*\nb /m)
})

test('a restored flag names a schedule that has turned it on in the meantime', async () => {
  const { run } = await createMeshToAsk()
  const warning = /^warning: The on\/off schedule.* ended at .*, so the flag is already on\. Check the date\.$/m
  await run('create', 'a')
  const at = new Date(Date.now() + 300).toISOString()
  await run('on', 'a', '--at', at)
  const { version } = JSON.parse((await run('get', 'a', '--json')).out)
  await run('delete', 'a')
  await expect.poll(() => Date.now() > Date.parse(at)).toBe(true)
  expect((await run('restore', 'a')).out).toMatch(warning)
  await run('off', 'a')
  expect((await run('copy', 'a', '--to', 'qa')).out).not.toMatch(warning)
  expect((await run('rollback', 'a', version)).out).toMatch(warning)
  expect((await run('copy', 'a', '--to', 'qa')).out).toMatch(warning)
})

test('a new environment starts with all flags off or like another one, and settings can be copied', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'a', '--on')
  expect((await run('environment', 'staging')).out).toBe('Created staging.\nstaging: Off\n')
  expect((await run('environment', 'qa', '--from', 'default')).out).toBe(
    'Created qa like default.\ndefault: On for everyone\nqa: On for everyone\n',
  )
  expect(await run('environment', 'qa')).toMatchObject({ code: 1, err: expect.stringContaining('already exists') })
  await run('set', 'a', 'environments.live.enabled=true')
  expect((await run('environments', 'create', 'live')).out).toBe(
    'New flags are now off in live. Existing ones keep their state.\n',
  )
  const enabledIn = async (name: string) => JSON.parse((await run('get', 'a', '-e', name, '--json')).out).enabled
  expect([await enabledIn('staging'), await enabledIn('qa')]).toEqual([false, true])
  expect((await run('copy', 'a', '-e', 'qa', '--to', 'staging')).out).toMatch(
    /^Copied a from qa to staging\.\nwarning: .* even though admin turned it off in staging .*\nqa: .*\nstaging: On for everyone\n$/,
  )
  expect(await enabledIn('staging')).toBe(true)
  expect(await run('copy', 'none', '--to', 'qa')).toMatchObject({
    code: 1,
    err: expect.stringContaining('There is no flag "none"'),
  })
  await run('off', 'a', '-e', 'qa')
  const plan = await run('environments', 'copy', 'qa', 'staging', '--dry-run')
  expect(plan.out).toMatch(
    /^a in staging\n {2}Everyone loses the feature.\n+~ flag a\n {4}environments.staging.enabled: true -> false\n/,
  )
  expect(await enabledIn('staging')).toBe(true)
  expect((await run('environments', 'copy', 'qa', 'staging')).out).toBe(
    'Copied all flags from qa to staging.\nstaging: Off\n',
  )
  expect(await enabledIn('staging')).toBe(false)
})

test('a misspelled environment is no source of settings, and a new target is named', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'a', '--on')
  await run('off', 'a', '-e', 'production')
  for (const argv of [
    ['environments', 'copy', 'stagin', 'production'],
    ['copy', 'a', '-e', 'stagin', '--to', 'production'],
    ['environment', 'qa', '--from', 'stagin'],
  ])
    expect(await run(...argv)).toMatchObject({ code: 1, out: '', err: expect.stringMatching(/stagin.*Nothing was/) })
  expect(JSON.parse((await run('get', 'a', '-e', 'production', '--json')).out).enabled).toBe(false)
  const copied = await run('copy', 'a', '--to', 'prodution')
  expect(copied.out).toBe(
    'Copied a from default to prodution, which is a new environment.\ndefault: On for everyone\nprodution: On for everyone\n',
  )
})

test('on, off, set and tag change several flags in one write, all or none', async () => {
  const { run, env } = await createMeshToAsk()
  for (const key of ['a', 'b', 'c']) await run('create', key, '--tag', 'web')
  const flagsNow = async () => JSON.parse((await run('list', '--json')).out).flags
  const count = async () => JSON.parse((await run('audit', '--json')).out).entries.length

  expect((await run('on', 'a', 'b', '-e', 'qa', '--reason', 'launch')).out).toBe(
    'a, b are on in qa.\na in qa: On for everyone\nb in qa: On for everyone\n',
  )
  expect((await run('set', 'a', 'b', 'owner=payments', 'metadata.ticket=7')).out).toBe(
    'Changed a, b.\na in default: Off\na in qa: On for everyone\nb in default: Off\nb in qa: On for everyone\n',
  )
  expect((await run('tag', 'a', 'c', '--add', 'shop', 'old', '--remove', 'web')).out).toBe(
    'Changed the tags of a, c.\na in default: Off\na in qa: On for everyone\nc in default: Off\nc in qa: Off\n',
  )
  expect(await flagsNow()).toMatchObject([
    { owner: 'payments', metadata: { ticket: 7 }, tags: ['shop', 'old'], environments: { qa: { enabled: true } } },
    { owner: 'payments', metadata: { ticket: 7 }, tags: ['web'], environments: { qa: { enabled: true } } },
    { tags: ['shop', 'old'] },
  ])
  const before = await count()
  expect(await run('on', 'a', 'none', 'c')).toMatchObject({
    code: 1,
    out: '',
    err: expect.stringMatching(/Nothing was stored.*\n.*flags\.none: There is no flag "none"\.\n$/),
  })
  expect(await count()).toBe(before)
  expect(await run('set', 'a', 'b')).toMatchObject({ code: 2, err: expect.stringContaining('not b') })
  expect((await run('tag', 'a', 'a', '--add', 'shop')).out).toBe(
    'Changed the tags of a.\ndefault: Off\nqa: On for everyone\n',
  )
  expect((await run('tag', 'a', '--remove', 'shpo')).out).toBe(
    'Changed the tags of a. No tag of a was shpo.\ndefault: Off\nqa: On for everyone\n',
  )
  expect(await run('tag', 'a')).toMatchObject({ code: 2, err: expect.stringContaining('--add') })

  // The default environment of a profile does not concern properties that all environments share.
  env.FLAGS_ENVIRONMENT = 'qa'
  expect((await run('set', 'a', 'owner=')).out).toBe('Changed a.\nqa: On for everyone\n')
  expect((await run('set', 'a', 'offVariation=on')).out).toBe('Changed a in qa.\nqa: On for everyone\n')
  expect((await run('set', 'a', 'owner=web', '-e', 'qa')).err).toContain('shared by all environments')
  const contexts = join(temporaryFolder(), 'contexts')
  writeFileSync(contexts, '{"targetingKey": "ann"}')
  const output = await run('whatif', 'a', 'variations.on=false', '--contexts', contexts)
  expect(output).toMatchObject({ code: 0, out: expect.stringContaining('1 of 1 users') })
})

test('on and off with a time become steps of the schedule', async () => {
  const { run } = await createMeshToAsk()
  for (const key of ['a', 'b']) await run('create', key)
  const [start, end] = ['2099-01-01T00:00:00Z', '2099-02-01T00:00:00Z']
  expect((await run('off', 'a', 'b', '--at', end, '-e', 'qa')).out).toBe(
    `a, b are off in qa from ${end}.\na in qa: Off\nb in qa: Off\n`,
  )
  await run('on', 'a', '--at', start, '-e', 'qa')
  expect((await run('rollout', 'a', '50', '--at', start)).out).toBe(
    `Set a to 50% of users from ${start}.\ndefault: Off\nqa: Off (on from 2099-01-01 00:00 UTC)\n`,
  )
  const { flags } = JSON.parse((await run('list', '--json')).out)
  const off = { at: end, enabled: false }
  expect(flags).toMatchObject([
    { environments: { qa: { switchSchedule: [{ at: start, enabled: true }, off] } } },
    { environments: { qa: { switchSchedule: [off] } } },
  ])
  for (const verb of [
    ['on', 'a'],
    ['rollout', 'a', '10'],
  ]) {
    for (const at of ['noon', '2099-01-01', '2099-01-01 10:00', ''])
      expect(await run(...verb, '--at', at)).toMatchObject({
        code: 2,
        err: expect.stringContaining('timestamp with a time zone'),
      })
    const past = await run(...verb, '--at', '2020-01-01T00:00:00Z')
    expect(past).toMatchObject({ code: 2, err: expect.stringContaining('in the past') })
  }
})

test('a variation that set renames is renamed in the flags that require it', async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as }] = beds as [(typeof beds)[number]]
  const cart = { key: 'cart', type: 'string', variations: { new: '2', old: '1' }, offVariation: 'old', enabled: true }
  await as(adminKey, 'POST', '/flags', { ...cart, fallthrough: { variation: 'new' } })
  await as(adminKey, 'POST', '/flags', { key: 'checkout', prerequisites: [{ flag: 'cart', variations: ['new'] }] })
  const renamed = await run('set', 'cart', 'variations.new=', 'variations.v2=2', 'fallthrough.variation=v2')
  expect(renamed).toMatchObject({
    code: 0,
    err: expect.stringMatching(/^cart in default\n {2}Everyone gets v2 instead of new \(same value\)/),
  })
  expect(renamed.out).toContain('Also renamed the variation in the conditions of checkout.')
  expect((await as(adminKey, 'GET', '/flags/checkout')).json).toMatchObject({
    prerequisites: [{ flag: 'cart', variations: ['v2'] }],
  })
})
