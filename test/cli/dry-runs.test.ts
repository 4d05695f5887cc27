import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { createNode, rollout } from '../http/protected-node.ts'
import { signIn, signInMeshKeyring } from '../http/signed-in.ts'
import { createMeshToAsk, createNodeToAsk } from './mesh-to-ask.ts'

test('the dry run of a batch warns about dependents as they are after the batch', async () => {
  const { as } = await createNodeToAsk()
  const cart = { key: 'cart', enabled: true, prerequisites: [{ flag: 'pay', variations: ['on'] }] }
  await as(adminKey, 'POST', '/import', { flags: [{ key: 'pay', enabled: true }, cart] })
  const preview = async (patch: object) =>
    (await as(adminKey, 'PATCH', '/flags?dryRun=true', { pay: { enabled: false }, cart: patch })).text
  expect(await preview({ owner: 'web' })).toContain('DEPENDENTS_OFF')
  expect(await preview({ prerequisites: null })).not.toContain('DEPENDENTS_OFF')
})

test('the dry runs of copy and undo name the environments that require approval', async () => {
  const { run, env, beds } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  await run('create', 'pay', '--on')
  const { version } = JSON.parse((await run('rollout', 'pay', '10', '-e', 'live', '--json')).out)
  await run('protect', 'live')
  // Authors can undo their own recent change without approval.
  env.FLAGS_API_KEY = await beds[0]?.makeKey({ role: 'write' })
  for (const command of [
    ['copy', 'pay', '--to', 'live'],
    ['undo', version],
  ])
    expect((await run(...command, '--dry-run')).out).toContain('The environment live requires approval')
})

test('previews announce no approval to a key whose changes are reviewed elsewhere', async () => {
  const { as, makeKey } = await createNode()
  for (const reviewed of [true, undefined] as const) {
    const key = await makeKey({ role: 'write', ...(reviewed && { reviewed }) })
    const batch = await as(key, 'PATCH', '/flags?dryRun=true', { checkout: rollout })
    const whatIf = await as(key, 'POST', '/whatif', { key: 'checkout', patch: rollout, contexts: [] })
    expect([batch, whatIf].map(({ text }) => text.includes('"approvals"'))).toEqual([!reviewed, !reviewed])
  }
})

test('neither a rename nor its dry run repeats the warnings of a dependent', async () => {
  const { as } = await createNodeToAsk()
  const cart = { key: 'cart', enabled: true, prerequisites: [{ flag: 'pay', variations: ['on'] }] }
  const { text } = await as(adminKey, 'POST', '/import', { flags: [{ key: 'pay' }, cart] })
  expect(text).toContain('PREREQUISITE_NEVER_MET')
  for (const dryRun of [true, false]) {
    const renamed = await as(adminKey, 'POST', `/flags/pay/rename?dryRun=${dryRun}`, { to: 'wallet' })
    expect([renamed.status, renamed.text.includes('PREREQUISITE_NEVER_MET')]).toEqual([200, false])
  }
})
