import { spawn } from 'node:child_process'
import { text } from 'node:stream/consumers'
import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { builtServer } from '../support/cluster/built-server.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'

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
  expect(await login('')).toContain('role admin. The API key is that of FLAGS_API_KEY.')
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
  expect(allowed.err).toBe('warning: used the key of the profile agent, not FLAGS_API_KEY\n')
})
