import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { builtServer } from '../support/cluster/built-server.ts'
import { runScript } from '../support/run-script.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'
import { temporaryFolder } from './temporary-folder.ts'

/** Runs `login` in its own process, because it reads standard input. */
function loginWith(key: string, env: NodeJS.ProcessEnv, ...argv: readonly string[]): Promise<string> {
  const child = spawn(process.execPath, [builtServer, 'login', ...argv], {
    env: { ...process.env, ...env },
  })
  child.stdin.end(key)
  return text(child.stdout)
}

test('login prefers a key from standard input over FLAGS_API_KEY, which an administrator has in the shell', async () => {
  const { env, url, as } = await createNodeToAsk()
  const login = (key: string) => loginWith(key, env, url)
  expect(await login('')).toContain('role admin. Using the API key from FLAGS_API_KEY.')
  const { secret } = (await as(adminKey, 'POST', '/keys', { name: 'agent', role: 'write' })).json as {
    secret: string
  }
  expect(await login(`${secret}\n`)).toContain('as agent, role write.\n')
})

test('the profile of an agent does not replace the one of the user', async () => {
  const { run, url, env } = await createNodeToAsk()
  expect(await loginWith('', env, url, '--name', 'agent', '--no-use')).toContain(' To use it, add --profile agent.')
  expect((await run('profiles')).out).toMatch(/^ +agent /m)
  expect((await run('list', '--profile', 'other')).err).toBe(
    'There is no profile other, only agent. Create it with flags-mesh login URL --name other.\n',
  )
  expect(await loginWith('', env, url, '--name', 'staging')).toContain('Later commands use it.')
  expect((await run('profiles')).out).toMatch(/^\* +staging /m)
  await run('logout', 'agent')
  await run('logout', 'staging')
  expect((await run('profiles', 'agent')).err).toContain('There is no profile agent. Create it')
})

test('a stated profile wins over the variables of an administrator, also for AI agents', async () => {
  const { run, as, url, env } = await createNodeToAsk()
  await as(adminKey, 'POST', '/flags', { key: 'checkout', environments: { staging: {}, production: {} } })
  const limited = { name: 'agent', role: 'write', environments: ['staging'] }
  const { secret } = (await as(adminKey, 'POST', '/keys', limited)).json as { secret: string }
  await loginWith(`${secret}\n`, env, url, '--name', 'agent', '--no-use')
  env.FLAGS_URL = 'http://127.0.0.1:1'
  env.FLAGS_ENVIRONMENT = 'production'
  const change = ['on', 'checkout', '--profile', 'agent', '-e'] as const
  expect((await run(...change, 'production')).err).toContain('restricted to the environment staging')
  const allowed = await run(...change, 'staging')
  expect(allowed.out).toContain('checkout is on in staging.')
  expect(allowed.err).toBe(
    'warning: using the key from the profile agent, not FLAGS_API_KEY\nwarning: using the URL from the profile agent, not FLAGS_URL. --url overrides both\n',
  )
})

async function createShell() {
  const node = await createNodeToAsk()
  const options = { program: builtServer, env: node.env, cwd: temporaryFolder() }
  return { ...node, shell: (lines: string, hasTerminal = false) => runScript(lines, { ...options, hasTerminal }) }
}

test('with FLAGS_API_KEY, login leaves the input of a script to the script', async () => {
  const { shell, run } = await createShell()
  const script = "printf 'flags-mesh login $FLAGS_URL\\necho second line\\n'"
  for (const lines of [`${script} > setup.sh; bash < setup.sh`, `${script} | bash`])
    expect(await shell(lines)).toEqual({
      code: 0,
      out: expect.stringMatching(/role admin.*\nsecond line\n$/),
      err: expect.stringContaining('add --read-key'),
    })
  await shell("printf 'eu\\nus\\n' | while read name; do flags-mesh login $FLAGS_URL --name $name; done")
  expect((await run('profiles')).out).toMatch(/ eu .*\n.* us /)
})

test('login ignores its own input if that is no key, but fails for a wrong key', async () => {
  const { shell } = await createShell()
  for (const input of ['echo y', 'yes'])
    expect((await shell(`${input} | flags-mesh login $FLAGS_URL`)).out).toContain('key from FLAGS_API_KEY')
  expect(await shell('echo flags_0_revoked | flags-mesh login $FLAGS_URL')).toMatchObject({ code: 1, out: '' })
})

test('login takes a key from its own pipe, also behind a launcher, and from inherited input with --read-key', async () => {
  const { shell, as } = await createShell()
  const { secret } = (await as(adminKey, 'POST', '/keys', { name: 'agent', role: 'write' })).json as { secret: string }
  for (const command of [
    `timeout 60 ${process.execPath} ${builtServer} login $FLAGS_URL`,
    '{ flags-mesh login $FLAGS_URL --read-key; true; }',
  ])
    expect(await shell(`echo ${secret} | ${command}`)).toEqual({
      code: 0,
      out: expect.stringContaining('as agent, role write'),
      err: 'warning: FLAGS_API_KEY overrides this login until you unset it\n',
    })
})

test('login, create --on and on ask nothing in a terminal', async () => {
  const { shell, run } = await createShell()
  await run('create', 'a')
  await run('off', 'a', '-e', 'production')
  await run('create', 'c')
  const lines = 'flags-mesh login $FLAGS_URL --name home && flags-mesh create b --on && flags-mesh on c'
  expect(await shell(lines, true)).toMatchObject({ code: 0, out: expect.stringContaining('c is on') })
})
