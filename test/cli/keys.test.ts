import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { runCli } from '../../src/cli/cli.ts'
import { sessionsOf, signIn, signInMeshKeyring } from '../http/signed-in.ts'
import { startFakeNode } from './fake-node.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'
import { recordingTerminal } from './recording-terminal.ts'
import { temporaryFolder } from './temporary-folder.ts'

const browser = ['keys', 'create', 'web', '--role', 'evaluate', '--browser', '--json'] as const

test('the key of a page sees one namespace and one environment unless the command names others', async () => {
  const { run } = await createMeshToAsk()
  const create = async (...args: string[]) => JSON.parse((await run(...args)).out)
  expect(await create(...browser)).toMatchObject({ namespaces: ['default'], environments: ['default'] })
  expect(await create(...browser, '--all-scopes')).not.toHaveProperty('environments')
  const named = await create(...browser, '--namespace', 'shop', '--environment', 'qa', 'production')
  expect(named).toMatchObject({ namespaces: ['shop'], environments: ['qa', 'production'] })
  const server = await create('keys', 'create', 'shop', '--role', 'evaluate', '--json')
  expect([server.namespaces, server.environments]).toEqual([undefined, undefined])
})

test('a key for an environment or a namespace that no flag has causes a warning', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f', '--namespace', 'shop')
  await run('on', 'f', '--namespace', 'shop', '-e', 'production')
  const create = async (...args: string[]) =>
    (await run('keys', 'create', 'k', '--role', 'evaluate', ...args)).err
      .split('\n')
      .filter((line) => /^warn/.test(line))
  expect(await create('--namespace', 'shop', '--environment', 'production', 'default')).toEqual([])
  expect(await create('--environment', 'production')).toEqual([])
  expect(await create('--environment', 'Production')).toEqual([
    'warning: no flag has the environment Production, so the key receives the settings of default',
  ])
  expect(await create('--namespace', 'shp')).toEqual(['warning: the namespace shp has no flags'])
})

test('keys list distinguishes a new key from a key without recent use', async () => {
  const keyOf = (name: string, createdAt: string) => ({ id: name, name, role: 'read', createdAt, createdBy: 'admin' })
  const keys = [keyOf('new', new Date().toISOString()), keyOf('old', '2020-01-31T00:00:00.000Z')]
  const node = await startFakeNode(200, { keys })
  const { terminal, output } = recordingTerminal()
  await runCli(['keys', 'list'], { FLAGS_URL: node.url }, async () => undefined, terminal)
  expect(output.out).toMatch(/^new .* admin +never$/m)
  expect(output.out).toMatch(/^old .* admin +not in 90 days$/m)
})

test('keys create prints the URL with which an alert turns a flag off', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'checkout', '--on')
  const { out } = await run('keys', 'create', 'prometheus', '--role', 'alert', '--flag', 'checkout')
  expect((await run('keys')).out).toMatch(/prometheus +alert: checkout off/)
  const response = await fetch(out.trim(), { method: 'POST', body: JSON.stringify({ status: 'firing' }) })
  expect(await response.json()).toEqual({ changed: true })
  expect((await run('get', 'checkout')).out).toMatch(/off/)
})

test('lists of keys and rights name those whose changes need no approval', async () => {
  const { run } = await createMeshToAsk()
  await run('keys', 'create', 'pipeline', '--role', 'write', '--reviewed')
  await run('keys', 'create', 'ann', '--role', 'write')
  expect((await run('keys', 'list')).out).toMatch(/ pipeline +write \(reviewed\) .*\n.* ann +write +all/)
})

test('rights get a warning on a node without sign-in, and for misspelled names', async () => {
  const { run } = await createMeshToAsk()
  await run('create', 'f')
  const { code, err } = await run('people', 'allow', 'groups=shop', '--role', 'write', '--environment', 'prodction')
  expect({ code, err }).toEqual({
    code: 0,
    err: 'warning: people cannot sign in at this node: set FLAGS_SIGN_IN_ISSUER; no flag has the environment prodction: check the spelling\n',
  })
})

test('people are warned when they remove the rights that make them administrators', async () => {
  const { run, env, beds } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  await run('people', 'allow', 'groups=admins', '--role', 'admin')
  const [{ id }] = JSON.parse((await run('people', 'list', '--json')).out).grants
  const [{ catalog }] = beds as [(typeof beds)[number]]
  const own = { ...env, FLAGS_API_KEY: sessionsOf(catalog)('eve', ['admins']) }
  const { terminal, output } = recordingTerminal()
  const confirm = async () => false
  expect(await runCli(['people', 'remove', id], own, async () => undefined, { ...terminal, confirm })).toBe(0)
  expect(output).toEqual({
    out: `Removed ${id}.\n`,
    err: expect.stringContaining('you are no longer an administrator'),
  })
})

test('a key takes its secret from a file, without the end of the line', async () => {
  const { run } = await createMeshToAsk()
  const path = join(temporaryFolder(), 'token.txt')
  writeFileSync(path, 'mob-3f2b8c1e-7a4d-4e90-b6c5\r\n')
  const { out } = await run(...browser, '--secret-file', path)
  expect(JSON.parse(out)).toMatchObject({ secret: 'mob-3f2b8c1e-7a4d-4e90-b6c5' })
})
