import { expect, test } from 'vitest'
import { signIn, signInMeshKeyring } from '../http/signed-in.ts'
import { createMeshToAsk } from './mesh-to-ask.ts'
import { createMesh, failure } from './scripted-mesh.ts'

const twoTeams = [
  'init staging production',
  ...['create cart -n shop', 'release cart --guard error -n shop -e production'],
  ...['create pay -n billing', 'off pay --hold --reason slow -n billing -e production'],
]

test('status shows the releases, stops and changes of all namespaces', async () => {
  const { run, env } = await createMesh(...twoTeams)
  env.FLAGS_NAMESPACE = 'shop'
  const { out } = await run('status')
  expect(out).toMatch(/Stopped flags\n +billing\/pay +admin turned it off in production .*slow/)
  expect(out).toMatch(/Running releases\n +shop\/cart +production +On for 5% +25%/)
  expect(out).toMatch(/Recent changes\n.*billing\/pay/)
  expect((await run('status -n shop')).out).not.toContain('billing')
})

test.each(['off pay -e production', 'get pay', 'eval pay -u ann'])(
  '%s names the namespace with the flag',
  async (line) => {
    const { run } = await createMesh(...twoTeams)
    expect(await run(line)).toMatchObject(failure('Use -n billing'))
  },
)

test('a key for one namespace learns nothing of the others', async () => {
  const { run, env } = await createMesh(...twoTeams)
  env.FLAGS_API_KEY = JSON.parse((await run('keys create team --role read --namespace shop --json')).out).secret
  const [status, missing] = [await run('status'), await run('get pay')]
  expect(status.out).toContain('shop/cart')
  expect(status.out + missing.err).not.toContain('billing')
})

test('status lists a proposal as waiting, and not among the changes', async () => {
  const { run } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  for (const line of [...twoTeams, 'protect production', 'on pay -n billing -e production'])
    await run(...line.split(' '))
  const { proposals, changes } = JSON.parse((await run('status', '--json')).out)
  expect(proposals).toHaveLength(1)
  expect(changes[0]).toMatchObject({ kind: 'protection' })
})
