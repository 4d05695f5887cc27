import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createNodeToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('on, off and rollout name the schedule that they end', async () => {
  const { run, flag } = await createNodeToAsk()
  const [first, second] = ['2999-01-01T00:00:00Z', '2999-02-01T00:00:00Z']
  await run('create', 'f', '--on')
  await run('create', 'g')
  for (const at of [first, second]) await run('off', 'f', '-e', 'qa', '--at', at)
  const ended = (key: string, at: string) => `This canceled the schedule for ${key}, whose next step was at ${at}.`
  expect((await run('on', 'f', 'g', '-e', 'qa')).out).toBe(
    `f, g are on in qa. ${ended('f', first)}\nf in qa: On for everyone\ng in qa: On for everyone\n`,
  )
  expect((await run('off', 'f', '-e', 'qa')).out).toBe('f is off in qa.\nqa: Off\n')
  await run('rollout', 'f', '20', '--at', second)
  expect((await run('rollout', 'f', '10')).out).toContain(`Set f to 10% of users. ${ended('f', second)}\n`)
  expect(JSON.stringify(await flag('f'))).not.toContain('2999')
})

test('create gives the variations values of the type of the flag', async () => {
  const { run, flag } = await createNodeToAsk()
  const created = { string: { on: 'on', off: 'off' }, number: { on: 1, off: 0 } }
  for (const [type, variations] of Object.entries(created)) {
    expect(await run('create', type, '--type', type)).toMatchObject({
      code: 0,
      out: `Created ${type}.\ndefault: Off\n`,
    })
    expect(await flag(type)).toMatchObject({ type, variations, offVariation: 'off', fallthrough: { variation: 'on' } })
  }
  await run('create', 'color', '--type', 'string', '--variation', 'red=#f00', 'blue=#00f')
  expect(await flag('color')).toMatchObject({ variations: { red: '#f00', blue: '#00f' } })
})

test('target --remove leaves nothing behind, unless an environment would inherit targets', async () => {
  const { run, flag } = await createNodeToAsk()
  await run('create', 'f')
  await run('target', 'f', 'ann', '--serve', 'on')
  await run('target', 'f', 'web', '--serve', 'on', '--by', 'team')
  await run('target', 'f', 'ann', '--remove')
  expect(await flag('f')).toMatchObject({ overrides: { team: { web: 'on' } } })
  expect(Object.keys((await flag('f')).overrides as object)).toEqual(['team'])
  await run('target', 'f', 'web', '--remove', '--by', 'team', '-e', 'qa')
  expect(await flag('f')).toMatchObject({ environments: { qa: { overrides: {} } } })
  await run('target', 'f', 'web', '--remove', '--by', 'team')
  expect(await flag('f')).not.toHaveProperty('overrides')
  await run('target', 'f', 'bob', '--serve', 'on', '-e', 'staging')
  await run('target', 'f', 'bob', '--remove', '-e', 'staging')
  expect(JSON.stringify((await flag('f')).environments)).not.toContain('bob')
  expect(await flag('f')).not.toHaveProperty('environments.staging.overrides')
})

test('segment --remove names users who are not in the segment', async () => {
  const { run } = await createNodeToAsk()
  await run('segment', 'beta', '--add', 'ann', 'bob')
  expect((await run('segment', 'beta', '--remove', 'bob', 'dan')).out).toBe(
    'beta includes 1 user. It did not include dan.\n',
  )
})

test('list shows the next scheduled change', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('off', 'f', '--at', '2999-03-01T00:00:00Z')
  await run('rollout', 'f', '20', '--at', '2999-02-01T10:00:00+01:00')
  expect((await run('list')).out).toMatch(/^f +boolean +On for everyone \(20% from 2999-02-01 09:00 UTC\) /m)
})

test('groups of commands list their content without a further word', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  await run('on', 'f', '-e', 'staging')
  expect(await run('environments')).toMatchObject({ code: 0, out: 'default\nstaging\n' })
  for (const group of ['keys', 'webhooks', 'people', 'proposals'])
    expect([group, await run(group)]).toEqual([group, await run(group, 'list')])
  expect(await run('keys', 'lst')).toMatchObject({ code: 2 })
})

test('a change of one environment does not warn that another one exists in no other flag', async () => {
  const { run } = await createNodeToAsk()
  for (const key of ['f', 'g']) {
    await run('create', key)
    await run('on', key, '-e', 'production')
  }
  expect((await run('on', 'f', '-e', 'prodution')).out).toContain('check the spelling')
  expect((await run('off', 'f', '-e', 'production')).out).toBe('f is off in production.\nproduction: Off\n')
})

test('the first misspelled environment of a mesh causes a warning', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f', '--on')
  expect((await run('on', 'f', '-e', 'production')).out).toBe(
    'f is on in production.\ndefault: On for everyone\nproduction: On for everyone\n',
  )
  expect((await run('off', 'f', '-e', 'Production')).out).toContain(
    'The environment Production is in no other flag, and is similar to production',
  )
})

test('the error for a misspelled key names a similar one', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'new-checkout')
  for (const command of ['on', 'get', 'eval', 'delete'])
    expect(await run(command, 'New-Checkuot')).toMatchObject({
      code: 1,
      err: 'There is no flag "New-Checkuot". Did you mean new-checkout?\n',
    })
  expect((await run('on', 'other')).err).toBe('There is no flag "other".\n')
})

test('an empty list names its namespace, and a list names an environment that no flag has', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  expect((await run('list', '-n', 'shp')).out).toMatch(/^There are no flags in the namespace shp\./)
  expect((await run('list', '-e', 'prodution')).err).toBe('warning: no flag has the environment prodution\n')
  expect((await run('list', '-e', 'default')).err).toBe('')
})

test('history shows percentages as text', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  for (const percentage of ['25', '50']) await run('rollout', 'f', percentage)
  await run('rollout', 'f', '75', '--at', '2999-01-01T00:00:00Z')
  const { out } = await run('history', 'f')
  expect(out).toContain('Everyone gets 50% on and 50% off instead of 25% on and 75% off')
  expect(out).toContain('Scheduled 75% for 2999-01-01 00:00 UTC')
})

test('import stores its reason', async () => {
  const { run } = await createNodeToAsk()
  const file = join(temporaryFolder(), 'flags.json')
  writeFileSync(file, '{"flags": [{"key": "f"}]}')
  await run('import', file, '--reason', 'from the old server')
  expect((await run('history', 'f')).out).toContain('from the old server')
})

test('rules have numbers, with which they can be removed', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f', '--on')
  const add = (...argv: string[]) => run('rule', 'add', 'f', '--serve', 'on', ...argv)
  expect((await add('--if', 'country in DE,AT')).out).toBe('Added rule 1 to f.\ndefault: On: 1 rule, then everyone\n')
  expect((await add('--if', 'plan eq pro', '--id', 'pro')).out).toBe(
    'Added rule 2 to f.\ndefault: On: 2 rules, then everyone\n',
  )
  expect((await add('--if', 'team eq a', '--first')).out).toBe(
    'Added rule 1 to f.\ndefault: On: 3 rules, then everyone\n',
  )
  expect((await run('rule', 'list', 'f')).out).toMatch(/^# 1\n- if:\n {4}attribute: team.*# 2\n.*# 3\n- id: pro/s)
  expect((await run('rule', 'remove', 'f', '2')).out).toBe(
    'Removed rule 2 of f.\ndefault: On: 2 rules, then everyone\n',
  )
  expect((await run('rule', 'remove', 'f', 'pro')).out).toBe(
    'Removed rule pro of f.\ndefault: On: 1 rule, then everyone\n',
  )
  for (const none of ['2', '0', 'pro']) expect((await run('rule', 'remove', 'f', none)).code).toBe(1)
  expect((await run('rule', 'list', 'f', '--json')).out).toContain('"team"')
})

test('rollout says that its percentage applies to the users within the coverage', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('rollout', 'f', '50')
  await run('set', 'f', 'fallthrough.rollout.coverage=2000')
  expect((await run('rollout', 'f', '50')).out).toBe(
    'Set f to 10% of users. The rollout includes only 20% of the users.\ndefault: On for 10%\n',
  )
})
