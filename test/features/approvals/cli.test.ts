import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { temporaryFolder } from '../../cli/temporary-folder.ts'
import { adminKey } from '../../http/access-keys.ts'
import { sessionsOf, signIn, signInMeshKeyring } from '../../http/signed-in.ts'

test('apply and single changes create a proposal, print its URL and exit with 3, and another person approves it', async () => {
  const { run, env, beds } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  const [bed] = beds as [(typeof beds)[number]]
  const session = sessionsOf(bed.catalog)
  expect((await run('people', 'allow', 'groups=staff', '--role', 'write')).code).toBe(0)
  expect((await run('protect', 'production', '--approvals', '1')).out).toContain('need approval from another person')
  expect((await run('protect', 'prodction')).err).toContain('has the environment prodction: check the spelling')
  expect((await run('protect', 'prodction', '--remove')).code).toBe(0)
  expect((await run('protect')).out).toMatch(/^production +default +1 +admin$/m)
  await run('create', 'f')
  expect((await run('set', 'f', 'description=free')).code).toBe(0)

  const file = join(temporaryFolder(), 'flags.json')
  writeFileSync(
    file,
    JSON.stringify({
      flags: [
        { key: 'f', enabled: true },
        { key: 'g', enabled: true },
      ],
    }),
  )
  const applied = await run('apply', '-f', file, '--yes', '--reason', 'launch')
  const [, id = ''] = /https:\/\/flags\.example\/ui\/proposals\/(\w+)$/m.exec(applied.err) ?? []
  expect([applied.code, id]).toEqual([3, expect.stringMatching(/^\w{32}$/)])
  expect((await run('on', 'f')).code).toBe(3)
  expect((await run('import', file)).code).toBe(3)

  expect((await run('proposals', 'list')).out).toMatch(
    new RegExp(`^${id} +open +f,g +production +launch +.* by admin$`, 'm'),
  )
  const { out: shown } = await run('proposals', 'show', id)
  expect(shown).toContain('enabled: false -> true')
  expect(shown).toMatch(/^\+ flag g\n(?: {4}.*\n)* {4}enabled: nothing -> true$/m)
  expect(await run('proposals', 'approve', id)).toMatchObject({
    code: 1,
    err: expect.stringContaining('cannot review proposals'),
  })
  env.FLAGS_API_KEY = session('bob')
  expect((await run('proposals', 'decline', id)).err).toContain('the author will not know what to change')
  expect((await run('proposals', 'decline', id, '--comment', 'not on Friday')).out).toContain('declined')
  expect((await run('proposals', 'show', id)).out).toContain('bob declined: not on Friday')
  expect((await run('proposals', 'approve', id)).out).toBe('The proposal is open, with 1 of 2 approvals.\n')
  env.FLAGS_API_KEY = session('cyd')
  expect((await run('proposals', 'approve', id, '--comment', 'go')).out).toBe(
    'Applied.\nf in default: On for everyone\ng in default: On for everyone\n',
  )
  expect((await run('history', 'f')).out).toContain('launch (approved by bob and cyd: "go")')
  expect((await run('audit')).out).toMatch(/cyd .* deleted +proposal .* go \(approved by bob and cyd\)$/m)
  expect((await run('off', 'f')).code).toBe(0)

  env.FLAGS_API_KEY = adminKey
  expect((await run('on', 'f')).code).toBe(3)
  const [, other = ''] = /^(\w{32}) +open +f +/m.exec((await run('proposals', 'list')).out) ?? []
  expect((await run('proposals', 'apply', other)).code).toBe(1)
  expect((await run('proposals', 'apply', other, '--emergency', '--reason', 'fire')).out).toBe(
    'Applied.\ndefault: On for everyone\n',
  )
  expect((await run('history', 'f')).out).toContain('fire (emergency, not approved)')
  expect((await run('rollout', 'f', '20%')).code).toBe(3)
  const [, left = ''] = /^(\w{32}) +open +f +/m.exec((await run('proposals', 'list')).out) ?? []
  expect((await run('protect', 'production', '--remove')).code).toBe(0)
  expect((await run('proposals', 'show', left)).out).toMatch(/^open, .*^needs no approval/ms)
  expect((await run('proposals', 'apply', left)).out).toBe('Applied.\ndefault: On for 20%\n')
  expect((await run('audit')).out).toMatch(/deleted +proposal .* not approved, no longer protected$/m)
  expect((await run('rollout', 'f', '10%')).code).toBe(0)
})

test('every command that changes a protected environment creates a proposal', async () => {
  const { run } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  for (const key of ['f', 'g']) await run('create', key)
  await run('segment', 's', '--add', 'ann')
  await run('rule', 'add', 'f', '--if', 'segment s', '--serve', 'off')
  await run('on', 'f')
  await run('protect', 'production')
  const file = join(temporaryFolder(), 'f.json')
  writeFileSync(file, JSON.stringify({ flags: [{ key: 'f', environments: { production: { enabled: true } } }] }))
  expect((await run('diff', '-f', file)).out).toContain('The environment production requires approval')
  const at = ['--at', '2099-01-01T00:00:00Z']
  for (const argv of [
    ['on', 'f', 'g', '-e', 'production'],
    ['on', 'g', '-e', 'production', ...at],
    ['rollout', 'f', 'on=50', 'off=50', '-e', 'production'],
    ['rollout', 'f', '50', '-e', 'production', ...at],
    ['target', 'f', 'bob', '--serve', 'on', '-e', 'production'],
    ['segment', 's', '--add', 'bob'],
  ])
    expect([argv, await run(...argv)]).toMatchObject([argv, { code: 3, err: expect.stringContaining('Proposed it') }])
  expect((await run('tag', 'f', 'g', '--add', 'web')).code).toBe(0)
})

test('who proposes a change with a command learns of likely mistakes in it', async () => {
  const { run } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  await run('create', 'f', '--on')
  await run('protect', 'default', '--approvals', '1')
  const { code, err } = await run('rollout', 'f', '0.5')
  expect(code).toBe(3)
  expect(err).toMatch(/Proposed it: https:\S+\nwarning: The rollout of the flag f: "on" goes to 0\.5%/)
})

test('init extends a protection on request, and an approval stores the base of a three-way apply', async () => {
  const { run, env, beds } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  const session = sessionsOf(beds[0]!.catalog)
  await run('people', 'allow', 'groups=staff', '--role', 'write')
  await run('protect', 'production')
  expect((await run('init', 'production')).err).toContain('production is protected only in default')
  await run('init', 'production', '--extend-protections')

  const file = join(temporaryFolder(), 'flag.json')
  const apply = () => run('apply', '--three-way', '-f', file, '-n', 'billing', '--yes')
  writeFileSync(file, '{"key": "f"}')
  expect((await apply()).code).toBe(0)
  // With an outdated base, the second change would be a conflict.
  for (const rolloutPercentage of [10, 20, 10]) {
    writeFileSync(
      file,
      JSON.stringify({ key: 'f', environments: { production: { enabled: true, rolloutPercentage } } }),
    )
    env.FLAGS_API_KEY = session('ann')
    const [, id = ''] = /proposals\/(\w+)/.exec((await apply()).err) ?? []
    env.FLAGS_API_KEY = session('bob')
    expect((await run('proposals', 'approve', id)).out).toContain('Applied.')
  }
})

test('applying a proposal says so if a later kill switch overrides it', async () => {
  const { run } = await createMeshToAsk(0, { signIn, meshKeyring: signInMeshKeyring })
  await run('create', 'f')
  await run('off', 'f', '-e', 'production')
  await run('protect', 'production')
  const [, id = ''] = /proposals\/(\w+)/.exec((await run('on', 'f', '-e', 'production')).err) ?? []
  await run('off', 'f', '--hold', '-e', 'production')
  const { out } = await run('proposals', 'apply', id, '--emergency', '--reason', 'launch')
  expect(out).toContain('Applied, except where a switch-off overrides it.')
})
