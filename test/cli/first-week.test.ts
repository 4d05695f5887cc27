// @module-tag heavy

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runCli } from '../../src/cli/cli.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'
import { recordingTerminal } from './recording-terminal.ts'
import { temporaryFolder } from './temporary-folder.ts'

test('a segment can contain the values of an attribute, or a condition', async () => {
  const { run } = await createNodeToAsk()
  const tenants = join(temporaryFolder(), 'tenants.txt')
  writeFileSync(tenants, Array.from({ length: 2_000 }, (_, i) => `tenant-${i}-0b411ddb-b7b0-4638-bc49\n`).join(''))
  await run('create', 'reports', '--on')
  await run('rollout', 'reports', '0')
  const values = Array.from({ length: 2_000 }, (_, i) => `tenant-${i}-0b411ddb-b7b0-4638-bc49`)
  const tooLong = await run('target', 'reports', ...values, '--by', 'tenant', '--serve', 'on')
  expect(tooLong.err).toContain(
    'flags-mesh segments set KEY --users FILE. For the values of an attribute, add --by ATTRIBUTE',
  )
  expect((await run('segment', 'early', '--users', tenants, '--by', 'tenant')).out).toBe(
    'early includes the users with one of the values of tenant.\n',
  )
  await run('rule', 'add', 'reports', '--if', 'segment early', '--serve', 'on')
  const value = async (context: string) =>
    JSON.parse((await run('eval', 'reports', '--user', 'ann', '-c', context, '--json')).out).value
  expect(await value('{"tenant": "tenant-5-0b411ddb-b7b0-4638-bc49"}')).toBe(true)
  expect(await value('{"tenant": "another"}')).toBe(false)

  expect((await run('segment', 'eu', '--if', 'country in DE,AT')).out).toBe('eu includes the users that match.\n')
  expect(JSON.parse((await run('segments', 'eu', '--json')).out)).toMatchObject({
    if: { attribute: 'country', op: 'in', values: ['DE', 'AT'] },
  })
  expect(await run('segment', 'eu', '--add', 'ann', '--by', 'tenant')).toMatchObject({ code: 2 })
})

test('an unknown operator is explained', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  const add = async (condition: string) =>
    (await run('rule', 'add', 'f', '--if', condition, '--serve', 'on', '--only')).err
  expect(await add('plan is pro')).toMatch(/^"is" is not an operator\. Use eq\. All operators: .*startsWith/)
  expect(await add('mail endswith a')).toBe('Nobody is affected, now or later: f is off in default.\n')
  expect(await add('mail endWith a')).toContain('Use endsWith.')
})

test('undo with the key of a flag names the command that lists its versions', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  expect((await run('undo', 'f')).err).toBe('f is a flag. flags-mesh history f lists its versions.\n')
  expect((await run('undo', 'none')).err).toContain('The audit log has no change none')
})

test('a key with spaces has a warning with a better one', async () => {
  const { run } = await createNodeToAsk()
  expect(await run('create', 'New Checkout')).toMatchObject({ code: 0, err: expect.stringContaining('new-checkout') })
})

test('why has one line for each rule, with the first condition that fails', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f', '--on')
  const add = (...conditions: string[]) => run('rule', 'add', 'f', '--serve', 'on', '--if', ...conditions)
  await add('country in DE,AT', 'plan eq pro')
  await add('age gt 18')
  await add('country in FR')
  const why = async (...argv: string[]) => (await run('why', 'f', '-u', 'a', '-c', '{"country":"FR"}', ...argv)).out
  const [steps = ''] = (await why()).split('\n\n')
  expect(steps.split('\n').map((line) => line.replaceAll(/ +/g, ' '))).toEqual([
    'Switch on',
    'Rule 1 no country (FR) is one of DE, AT',
    'Rule 2 no age is above 18: the attribute is missing',
    'Rule 3 yes country (FR) is one of FR',
    'Rule 3 on is the variation that it serves',
  ])
  expect((await why('--all')).split('\n').length).toBeGreaterThan(steps.split('\n').length)
})

test('a narrow terminal gets the environments that fit, and the names of the others', async () => {
  const { run, env } = await createNodeToAsk()
  await run('create', 'f', '--on')
  for (const name of ['development', 'integration', 'staging', 'production']) await run('off', 'f', '-e', name)
  const { terminal, output } = recordingTerminal()
  await runCli(['list'], env, async () => undefined, { ...terminal, columns: 80 })
  expect(output.out).toMatch(/DEFAULT +DEVELOPMENT/)
  expect(output.out).toMatch(/\nAlso: .*staging\. Select one with -e\.\n$/)
  expect(Math.max(...output.out.split('\n').map(({ length }) => length))).toBeLessThanOrEqual(80)
  expect((await run('list')).out).toContain('STAGING')
})

test('why names the attribute by which a percentage splits, if the context lacks it', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f', '--on')
  await run('rollout', 'f', '10', '--by', 'company')
  const { out } = await run('why', 'f', '--user', 'ann')
  expect(out).toMatch(/^Everyone +missing +company is missing, so the last variation applies$/m)
})

test('a segment takes the column with the users from an exported table, and says which one', async () => {
  const { run } = await createNodeToAsk()
  const save = (name: string, text: string) => {
    const file = join(temporaryFolder(), name)
    writeFileSync(file, text)
    return file
  }
  const customers = save('customers.csv', 'name;user_id;plan\n"Ann; B";u1;\nBob;;pro\n;"u3";pro\n')
  const set = async (...argv: string[]) => {
    const { out, err } = await run('segments', 'set', ...argv)
    return out + err
  }
  expect(await set('beta', '--users', customers)).toBe('Created beta with 2 users of the column user_id.\n')
  expect((await run('segments', 'beta')).out).toMatch(/included:\n +- u1\n +- u3\n/)
  expect(await set('pro', '--users', customers, '--column', 'name')).toContain('with 2 users of the column name')
  const unclear = save('both.csv', 'id,email\n1,a@example.org\n')
  expect(await set('beta', '--users', unclear)).toContain('Select the one with the users: --column (id, email).')
  expect(await set('beta', '--column', 'id')).toContain('--column needs --users FILE.')
})

test.each([
  ['rule', 'add', 'f', '--if', 'targetingKey eq ann'],
  ['target', 'f', 'ann'],
])('undoing %s --only after the flag went on releases it to nobody', async (...words) => {
  const { run } = await createNodeToAsk()
  const json = async (...args: string[]) => JSON.parse((await run(...args, '-e', 'production', '--json')).out)
  const values = () => Promise.all(['ann', 'bob'].map(async (user) => (await json('eval', 'f', '-u', user)).value))
  await run('init', 'staging', 'production')
  await run('create', 'f')
  await json(...words, '--serve', 'on', '--only')
  const { version } = await json('get', 'f')
  await json('on', 'f')
  expect(await values()).toEqual([true, false])
  if (words[0] === 'target') await json('off', 'f', '--hold')
  await run('undo', version)
  await json('on', 'f')
  expect(await values()).toEqual([false, false])
})

test('repeating a rule with --only does not add it again', async () => {
  const { run } = await createNodeToAsk()
  await run('create', 'f')
  for (const more of [[], ['--only']]) await run('rule', 'add', 'f', '--if', 'plan eq pro', '--serve', 'on', ...more)
  const flag = JSON.parse((await run('get', 'f', '--json')).out)
  expect(flag).toMatchObject({ rules: [{ serve: { variation: 'on' } }], fallthrough: { variation: 'off' } })
})
