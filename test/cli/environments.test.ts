import { expect, test } from 'vitest'
import { runCli } from '../../src/cli/cli.ts'
import { startFakeServer } from './fake-node.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'
import { recordingTerminal } from './recording-terminal.ts'

test('flags are off in a created environment, also later ones', async () => {
  const { run } = await createMeshToAsk()
  expect((await run('environments', 'create', 'staging')).out).toBe('Created staging. All flags are off there.\n')
  expect((await run('create', 'later', '--on')).out).toMatch(/^Created later and switched it on\.\n.*staging/)
  expect((await run('eval', 'later', '-e', 'staging')).out).toContain('false')
  expect((await run('environments')).out).toBe('default\nstaging\n')
  expect(await run('environments', 'create', 'staging')).toMatchObject({ code: 1 })
})

test('flags follow default in an environment for a pull request', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'a', '--on')
  expect((await run('environments', 'create', 'pr-1', '--inherit')).out).toMatch(/^Created pr-1\. Flags follow default/)
  expect((await run('environments')).out).toBe('default\npr-1\n')
  expect(await run('eval', 'a', '-e', 'pr-1')).toMatchObject({ out: expect.stringContaining('true'), err: '' })
  expect(await run('off', 'a', '-e', 'pr-1')).toMatchObject({ code: 0, err: '' })
  expect((await run('environments', 'create', 'pr-2', '--inherit', '--from', 'pr-1')).code).not.toBe(0)
})

test('on states the result in the environments that inherit, without a question', async () => {
  const { run, env } = await createMeshToAsk()
  for (const key of ['f', 'other']) await run('create', key)
  await run('off', 'other', '-e', 'production')
  const { terminal, output } = recordingTerminal()
  const confirm = () => Promise.reject(new Error('The command has asked.'))
  await runCli(['on', 'f'], env, async () => undefined, { ...terminal, confirm })
  expect(output).toEqual({ out: 'f is on.\ndefault: On for everyone\nproduction: On for everyone\n', err: '' })
  expect((await run('on', 'other', '--yes')).out).toBe(
    'other is on in default.\ndefault: On for everyone\nproduction: Off\n',
  )
})

test('a change of default names the environments that keep settings of their own', async () => {
  const { run } = await createMeshToAsk()
  const said = async (...argv: string[]) => (await run(...argv)).out
  await run('create', 'checkout', '--on')
  await run('on', 'checkout', '-e', 'production')
  expect(await said('off', 'checkout')).toBe('checkout is off in default.\ndefault: Off\nproduction: On for everyone\n')
  const waited = await run('off', 'checkout', '--wait', '--timeout', '1ms')
  expect([waited.err, waited.out]).toEqual([
    expect.stringContaining('off in default.'),
    expect.stringMatching(/^off in default on 1/),
  ])
  expect(await said('off', 'checkout', '-e', 'production')).toBe('checkout is off in production.\nproduction: Off\n')
  expect(await said('off', 'checkout')).toBe('checkout is off.\ndefault: Off\nproduction: Off\n')
  for (const where of [['-e', 'production'], []]) await run('on', 'checkout', ...where)
  await run('rollout', 'checkout', '5', '-e', 'production')
  expect(await said('rollout', 'checkout', '50')).toMatch(/default: On for 50%\nproduction: On for 5%\n$/)
})

test('a misspelled environment can be deleted', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  await run('on', 'f', '-e', 'prodction')
  expect((await run('environments', 'delete', 'prodction')).out).toBe(
    'Deleted the environment prodction. This turned f on or off for its services, which then get the settings of default.\n',
  )
  expect((await run('list')).out).not.toContain('PRODCTION')
  expect(await run('environments', 'delete', 'prodction')).toMatchObject({ code: 1 })
})

test('an unknown subcommand is named', async () => {
  const { run } = await createMeshToAsk()
  for (const group of ['environments', 'keys', 'proposals', 'people', 'webhooks'])
    expect(await run(group, 'delte', 'x')).toMatchObject({ code: 2, err: expect.stringContaining('delte') })
  expect((await run('environments', 'delte', 'x')).err).toBe(
    'There is no command environments delte. Use list, create, copy, or delete.\n',
  )
})

test('on and environments work with a node that has no route for environments', async () => {
  const flag = { key: 'f', enabled: false, environments: { production: {} } }
  const node = await startFakeServer(({ url = '' }) => {
    if (/\/(environments|stops)/.test(url))
      return [404, { status: 404, title: 'Not found', detail: 'There is no such route.' }]
    return [200, url.includes('/flags/f') ? flag : { flags: [flag] }]
  })
  const { run, env } = await createMeshToAsk()
  env.FLAGS_URL = node.url
  expect((await run('environments')).out).toBe('default\nproduction\n')
  expect((await run('on', 'f')).out).toBe('f is on.\n')
})

test('before an environment is deleted, the question names the flags whose percentages change', async () => {
  const { run: runScript, env } = await createMeshToAsk()
  for (const key of ['a', 'same', 'off']) await runScript('create', key, ...(key === 'off' ? [] : ['--on']))
  await runScript('on', 'a', 'same', '-e', 'production')
  await runScript('rollout', 'a', '5', '-e', 'production')
  await runScript('rollout', 'off', '5', '-e', 'production')
  const questions: string[] = []
  const confirm = async (question: string) => questions.push(question) > 0
  const { terminal, output } = recordingTerminal()
  await runCli(['environments', 'delete', 'production'], env, async () => undefined, { ...terminal, confirm })
  const rest = 'the rules or percentages of a for its services, which then get the settings of default.'
  expect(questions).toEqual([`Delete the environment production? This changes ${rest}`])
  expect(output.out).toBe(`Deleted the environment production. This changed ${rest}\n`)
})

test('on names the weekly hours outside which users get the off variation', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  await run('hours', 'f', '09:00-17:00', '--days', 'mon-tue')
  expect((await run('on', 'f')).out).toBe('f is on.\ndefault: On: 1 rule, then everyone\n')
  expect((await run('off', 'f')).out).toBe('f is off.\ndefault: Off\n')
})
