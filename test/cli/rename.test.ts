import { expect, test } from 'vitest'
import { adminKey } from '../http/access-keys.ts'
import { createNodeToAsk } from './mesh-to-ask.ts'

type Evaluation = { readonly variation?: string }

async function startShop() {
  const { run, as } = await createNodeToAsk()
  const weights = [
    { variation: 'red', weight: 3000 },
    { variation: 'blue', weight: 3000 },
    { variation: 'grey', weight: 4000 },
  ]
  const colors = { type: 'string', variations: { red: '#f00', blue: '#00f', grey: '#888' }, offVariation: 'grey' }
  const flags = [
    { key: 'btn', enabled: true, ...colors, fallthrough: { rollout: { weights } } },
    { key: 'chk', enabled: true, rolloutPercentage: 40, environments: { production: { rolloutPercentage: 10 } } },
    { key: 'banner', enabled: true, prerequisites: [{ flag: 'chk', variations: ['on'] }] },
  ]
  expect((await as(adminKey, 'POST', '/import', { flags })).status).toBe(200)
  const variations = async (key: string, environment = 'default') => {
    const contexts = Array.from({ length: 200 }, (_, i) => ({ targetingKey: `user-${i}` }))
    const asked = contexts.map(async ({ targetingKey }) => {
      const path = `/flags/${key}/evaluate?user_id=${targetingKey}&environment=${environment}`
      return ((await as(adminKey, 'GET', path)).json as Evaluation).variation
    })
    return Promise.all(asked)
  }
  return { run, as, variations }
}

test('a renamed flag keeps the variations of all users, and its former key serves the same', async () => {
  const { run, variations } = await startShop()
  const before = [await variations('btn'), await variations('chk'), await variations('chk', 'production')]
  const banner = await variations('banner')
  expect(new Set(before[0]).size).toBe(3)
  expect((await run('rename', 'btn', 'button-color')).out).toContain('Renamed btn to button-color')
  expect((await run('rename', 'chk', 'new-checkout')).out).toContain('also in 1 flags and segments')
  for (const [color, checkout] of [
    ['button-color', 'new-checkout'],
    ['btn', 'chk'],
  ] as const)
    expect([await variations(color), await variations(checkout), await variations(checkout, 'production')]).toEqual(
      before,
    )
  expect(await variations('banner')).toEqual(banner)

  await run('rollout', 'new-checkout', '100')
  expect(new Set(await variations('chk'))).toEqual(new Set(['on']))
  expect(await run('delete', 'chk')).toMatchObject({ code: 0 })
  expect(new Set(await variations('banner'))).toEqual(new Set(['on']))
})

test('the former key keeps serving in a created environment', async () => {
  const { run, variations } = await startShop()
  await run('environments', 'create', 'live')
  await run('on', 'btn', '-e', 'live')
  const before = await variations('btn', 'live')
  await run('rename', 'btn', 'color')
  await run('environments', 'create', 'later')
  await run('on', 'color', '-e', 'later')
  expect(new Set(before).size).toBe(3)
  expect([await variations('btn', 'live'), await variations('btn', 'later')]).toEqual([before, before])
})

test('off of the former key turns off the flag, and a file from before the rename does not separate the keys', async () => {
  const { run, as, variations } = await startShop()
  const file = (await as(adminKey, 'GET', '/export')).json
  await run('rename', 'chk', 'checkout')
  const { out, err } = await run('off', 'chk', '--hold')
  expect(err).toContain('chk was renamed, so the change applies to checkout')
  expect(out).toContain('so banner, which requires this flag')
  const { json } = await as(adminKey, 'POST', '/import', file)
  expect(json).toMatchObject({ warnings: expect.arrayContaining([expect.objectContaining({ code: 'STOP_HOLDS' })]) })
  for (const key of ['chk', 'checkout', 'banner']) expect(new Set(await variations(key))).toEqual(new Set(['off']))
})

test('a held stop moves to the new key, and back', async () => {
  const { run } = await startShop()
  await run('off', 'chk', '--hold', '--reason', 'errors')
  await run('rename', 'chk', 'checkout')
  expect((await run('get', 'checkout')).err).toMatch(/^checkout is stopped: admin .*\(errors\)/)
  expect(await run('rename', 'checkout', 'chk')).toMatchObject({ code: 0 })
  expect((await run('get', 'chk')).err).toMatch(/^chk is stopped: admin .*\(errors\)/)
})

test('the history of a renamed flag continues with those of its former keys', async () => {
  const { run } = await startShop()
  await run('rollout', 'chk', '60', '--reason', 'went well')
  await run('rename', 'chk', 'checkout', '--reason', 'clearer')
  await run('rename', 'checkout', 'new-checkout')
  await run('off', 'chk')
  const { out } = await run('history', 'new-checkout')
  expect(out).toMatch(/Renamed from checkout\b.*As checkout:.*Renamed from chk: clearer.*As chk:.*went well/s)
  expect(out.match(/^VERSION/gm)).toHaveLength(3)
  const { earlier } = JSON.parse((await run('history', 'new-checkout', '--json')).out)
  expect(earlier.map((former: { readonly key: string }) => former.key)).toEqual(['checkout', 'chk'])
})

test('a rename says that an experiment starts again', async () => {
  const { run, as } = await startShop()
  const experiment = { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] }
  expect((await as(adminKey, 'PATCH', '/flags/chk', { experiment })).status).toBe(200)
  expect((await run('rename', 'chk', 'checkout')).err).toContain('The experiment of chk starts again')
})

test('a rename needs an existing flag and a free key', async () => {
  const { run } = await startShop()
  expect(await run('rename', 'none', 'new')).toMatchObject({ code: 1, err: expect.stringContaining('no flag "none"') })
  expect(await run('rename', 'btn', 'chk')).toMatchObject({
    code: 1,
    err: expect.stringContaining('already a flag "chk"'),
  })
  expect((await run('list')).out).toMatch(/btn.*\n.*chk/)
})
