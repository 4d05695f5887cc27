import { expect, test } from 'vitest'
import { runCli } from '../../../src/cli/cli.ts'
import { createMeshToAsk } from '../../cli/mesh-to-ask.ts'
import { recordingTerminal } from '../../cli/recording-terminal.ts'
import { adminKey } from '../../http/access-keys.ts'

const ann = 'ann@example.org'
const rule = (...values: string[]) => ({ if: { attribute: 'email', op: 'in', values }, serve: { variation: 'on' } })

async function meshWithAnn() {
  const { run, beds, env } = await createMeshToAsk()
  const [{ as }] = beds as [(typeof beds)[number]]
  const flag = {
    key: 'checkout',
    enabled: true,
    overrides: { targetingKey: { [ann]: 'on', bob: 'off' } },
    rules: [{ id: 'both', ...rule(ann, 'bob') }],
    environments: { production: { enabled: true, rules: [{ id: 'alone', ...rule(ann) }] } },
  }
  await as(adminKey, 'POST', '/flags', flag)
  await as(adminKey, 'POST', '/flags', { key: 'others', description: 'for bob' })
  await as(adminKey, 'POST', '/segments', { key: 'testers', included: [ann], excluded: ['bob'] })
  return { run, env, exported: async () => JSON.parse((await run('export')).out) }
}

test('a user is found in targets, rules and segments', async () => {
  const { run } = await meshWithAnn()
  const { out } = await run('user', ann)
  expect(out).toMatch(/flag +default +checkout +overrides\.targetingKey +targetingKey\n/)
  expect(out).toMatch(/flag +default +checkout +rules\[0\]\.if\.values +email\n/)
  expect(out).toMatch(/flag +default +checkout +environments\.production\.rules\[0\]\.if\.values +email\n/)
  expect(out).toMatch(/segment +default +testers +included\n/)
  expect((await run('user', 'nobody')).out).toBe('No flag or segment names nobody.\n')
})

test('lists that are not about users stay as they are', async () => {
  const { run, beds } = await createMeshToAsk()
  const flag = {
    key: 'plans',
    type: 'json',
    variations: { x: ['gold', 'free'] },
    tags: ['gold'],
    fallthrough: { variation: 'x' },
  }
  await beds[0]!.as(adminKey, 'POST', '/flags', flag)
  await beds[0]!.as(adminKey, 'POST', '/segments', { key: 's', included: ['gold', 'ann'] })
  const { out } = await run('user', 'gold', '--remove', '--yes')
  expect(out).toMatch(/from 1 places.*variations\.x\n/s)
  const { flags, segments } = JSON.parse((await run('export')).out)
  expect([flags[0].variations, flags[0].tags]).toEqual([flag.variations, flag.tags])
  expect(segments[0].included).toEqual(['ann'])
})

test('a user is removed everywhere, but no rule starts to match everyone', async () => {
  const { run, exported } = await meshWithAnn()
  const before = await exported()
  const { out, code } = await run('user', ann, '--remove', '--yes')
  expect([code, out]).toEqual([1, expect.stringMatching(/^Removed .* from 3 places\.\nChange these places by hand:/)])
  const after = await exported()
  const [flag] = after.flags
  expect(flag.overrides).toEqual({ targetingKey: { bob: 'off' } })
  expect(flag.rules[0].if.values).toEqual(['bob'])
  expect(flag.environments.production.rules).toEqual(before.flags[0].environments.production.rules)
  expect(after.segments[0].excluded).toEqual(['bob'])
  expect(JSON.stringify(after.segments)).not.toContain(ann)
  expect(after.flags[1]).toEqual(before.flags[1])
})

test('a user is also found in another case and within texts, which only a person can change', async () => {
  const { run, beds } = await createMeshToAsk()
  const [{ as }] = beds as [(typeof beds)[number]]
  await as(adminKey, 'POST', '/flags', {
    key: 'a',
    description: `Requested by ${ann}.`,
    rules: [rule('Ann@Example.org')],
  })
  await as(adminKey, 'POST', '/flags', { key: 'b', description: `Requested by jo${ann} and ${ann}.uk` })
  const before = (await run('export')).out
  const { out } = await run('user', ann, '--remove', '--yes')
  expect(out).toMatch(
    /^Nothing was removed\. Change these places by hand:\n.*\n.* a +description\n.* a +rules\[0\]\.if\.values\[0\]\n$/,
  )
  expect((await run('export')).out).toBe(before)
})

test('a removal keeps what others change while it waits for the confirmation', async () => {
  const { run, env } = await meshWithAnn()
  const confirm = async () => (await run('off', 'checkout')).code === 0
  const { terminal } = recordingTerminal()
  expect(await runCli(['user', ann, '--remove'], env, async () => undefined, { ...terminal, confirm })).toBe(1)
  const { enabled, overrides } = JSON.parse((await run('get', 'checkout', '--json')).out)
  expect({ enabled, overrides }).toEqual({ enabled: false, overrides: { targetingKey: { bob: 'off' } } })
})

test('a value of an attribute that names no users stays, unless --attribute names it', async () => {
  const { run, beds } = await createMeshToAsk()
  const rules = ['storeId', 'userId'].map((attribute) => ({
    if: { attribute, op: 'in', values: ['17', '18'] },
    serve: { variation: 'on' },
  }))
  await beds[0]!.as(adminKey, 'POST', '/flags', { key: 'a', rules })
  const lists = async () =>
    JSON.parse((await run('get', 'a', '--json')).out).rules.map((one: { if: { values: string[] } }) => one.if.values)
  expect((await run('user', '17', '--remove', '--yes')).out).toMatch(/by hand:.*storeId.*--attribute/s)
  expect(await lists()).toEqual([['17', '18'], ['18']])
  await run('user', '17', '--remove', '--yes', '--attribute', 'storeId')
  expect(await lists()).toEqual([['18'], ['18']])
})
