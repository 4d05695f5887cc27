import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test, vi } from 'vitest'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { adminKey } from '../../http/access-keys.ts'
import { type IdentityProvider, ProviderBrowser, startIdentityProvider } from '../../support/identity-provider.ts'

let provider: IdentityProvider
beforeAll(async () => {
  const ada = { sub: 'ada', email: 'ada@example.org', email_verified: true, groups: ['platform'] }
  provider = await startIdentityProvider({ accounts: [ada] })
})
afterAll(() => provider.stop())

test('a person signs in from the command line, and the session renews itself', async () => {
  const { run, shown, env, urls } = await createMeshToAsk(0, { signIn: provider.signIn })
  expect((await run('people', 'allow', 'groups=platform', '--role', 'write')).out).toContain('groups=platform')
  expect((await run('people', 'allow', 'groups')).code).toBe(2)
  env.FLAGS_API_KEY = undefined
  env.FLAGS_URL = undefined
  const login = run('login', urls[0] as string, '--sign-in')
  await vi.waitFor(() => expect(shown().err).toContain('confirm the code'), 30_000)
  await new ProviderBrowser().open(/http\S+/.exec(shown().err)?.[0] ?? '')
  expect(await login).toMatchObject({ code: 0, out: expect.stringContaining('as ada@example.org, role write') })
  expect((await run('create', 'f')).code).toBe(0)

  const file = join(env.XDG_CONFIG_HOME ?? '', 'flags-mesh/config')
  const profile = () => JSON.parse(readFileSync(file, 'utf8')).profiles.default
  const before = profile()
  const due = { ...before, session: { ...before.session, renewAt: new Date().toISOString() } }
  writeFileSync(file, JSON.stringify({ current: 'default', profiles: { default: due } }))
  // Both need a new session, and a renewal works once.
  const results = await Promise.all([run('on', 'f'), run('get', 'f')])
  expect(results.map(({ code, err }) => [code, err])).toEqual([
    [0, ''],
    [0, ''],
  ])
  expect(profile().apiKey).not.toBe(before.apiKey)

  env.FLAGS_API_KEY = adminKey
  expect(await run('people', 'end', 'adda@example.org')).toMatchObject({
    code: 0,
    out: '',
    err: expect.stringMatching(/^warning: no person named .* Those who have: ada@example.org\n$/),
  })
  expect((await run('people', 'end', 'ada@example.org')).code).toBe(0)
  expect((await run('people', 'list')).out).toMatch(/groups=platform +write +all/)
  env.FLAGS_API_KEY = undefined
  expect(await run('get', 'f')).toMatchObject({ code: 1, err: expect.stringContaining('session has ended') })
})
