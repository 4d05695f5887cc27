// @module-tag heavy
import { hash } from 'node:crypto'
import { describe, expect, test } from 'vitest'
import { listFlagComparisons, storedOrigin } from '../../src/features/experiments/model/comparison.ts'
import { vendorFiles } from '../support/generators/vendor-files.ts'
import { adminKey } from './access-keys.ts'
import { createPeopleTestbed } from './signed-in.ts'

const rules = [{ if: { segment: 'beta' }, serve: { variation: 'on' } }]
const pay = {
  key: 'pay',
  rules,
  fallthrough: { variation: 'off' },
  environments: { staging: { enabled: true }, production: { enabled: true } },
}
const file = { flags: [pay], segments: [{ key: 'beta', included: ['ann'] }] }
const weights = [
  { variation: 'on', weight: 1_000 },
  { variation: 'off', weight: 9_000 },
]
// biome-ignore lint/suspicious/noThenProperty: The API calls a guard's action `then`.
const guards = [{ event: 'error', against: 'off', then: 'pause' }]
const waitingSteps = { variation: 'on', percentages: [10, 50, 100], everyMs: 600_000, minUsers: 100 }
const staging = '/segments/beta?environment=staging'
const promote = '/segments/beta/promote?environment=staging'

/** `pay` serves the segment `beta`, which has ann, in both environments. */
async function createNode() {
  const node = await createPeopleTestbed()
  const { ruleset } = node.catalog
  const admin = node.as.bind(null, adminKey)
  async function send(...request: Parameters<typeof admin>) {
    const { status, json } = await admin(...request)
    expect(status, JSON.stringify(json)).toBeLessThan(300)
    return json as { version: string; drift?: unknown; warnings?: unknown }
  }
  await send('POST', '/init', { environments: ['staging', 'production'] })
  await send('POST', '/import?threeWay=true', file)
  const add = (user: string, environment = 'staging') =>
    send('POST', `/segments/beta/users?environment=${environment}`, { add: [user] })
  /** Returns who gets a flag in staging and in production. */
  const served = (key = 'pay') =>
    ['staging', 'production'].map((name) =>
      ['ann', 'bob', 'cat']
        .filter(
          (user) =>
            ruleset.find('default', name, key)?.evaluate({ targetingKey: user, country: user }, Date.now()).value,
        )
        .join(),
    )
  const listKeys = () => ruleset.segments('default').map(({ key }) => key)
  return { node, ruleset, admin, send, add, served, listKeys }
}

test('an override applies only in its environment, under the shared key, until it is promoted', async () => {
  const { send, add, served, listKeys, ruleset } = await createNode()
  const shown = { key: 'beta', override: 'staging', included: ['ann', 'bob'] }
  expect(await add('bob')).toMatchObject(shown)
  expect(await send('GET', '/segments?environment=staging')).toMatchObject({ segments: [shown] })
  expect(await send('GET', '/segments?environment=production')).toMatchObject({ segments: [{ included: ['ann'] }] })
  expect(await send('PUT', staging, await send('GET', staging))).toMatchObject(shown)
  expect(await send('GET', '/reports/diff?environments=staging,production')).toMatchObject({ targeted: [] })
  expect(await send('POST', `${promote}&dryRun=true`)).toMatchObject({
    changes: [{ change: 'deleted' }, { key: 'beta' }],
  })
  expect(served()).toEqual(['ann,bob', 'ann'])
  await send('POST', promote)
  expect([served(), listKeys()]).toEqual([['ann,bob', 'ann,bob'], ['beta']])
  expect(ruleset.flag('default', 'pay')?.environments).toEqual(pay.environments)
})

test('an override can be undone, discarded and rolled back', async () => {
  const { send, add, served, admin } = await createNode()
  const { version } = await add('bob')
  await send('POST', '/undo', { version })
  expect(served()).toEqual(['ann', 'ann'])
  await send('POST', '/segments/beta/rollback?environment=staging', { version })
  expect(served()).toEqual(['ann,bob', 'ann'])
  await send('DELETE', staging)
  expect(served()).toEqual(['ann', 'ann'])
  expect((await admin('DELETE', staging)).status).toBe(404)
  expect((await admin('PATCH', '/segments/beta?environment=stagin', {})).status).toBe(422)
})

test('new flags, copies and files use the right members, and a link is not drift', async () => {
  const { send, add, served, listKeys } = await createNode()
  await add('bob')
  await send('POST', '/flags', { ...pay, key: 'ship' })
  await send('PATCH', '/flags/ship?environment=production', { rules: [] })
  await send('PATCH', '/flags?from=staging&environment=production', {})
  expect(await send('POST', '/import?threeWay=true', file)).toMatchObject({ drift: [], flags: { unchanged: 1 } })
  expect(await send('POST', '/import', file)).toMatchObject({ flags: { unchanged: 1 } })
  for (const key of ['pay', 'ship']) expect(served(key)).toEqual(['ann,bob', 'ann'])
  const exported = await send('GET', '/export')
  await send('POST', '/import?mode=replace', file)
  expect([served(), listKeys()]).toEqual([['ann', 'ann'], ['beta']])
  await send('POST', '/import?mode=replace', exported)
  expect(served()).toEqual(['ann,bob', 'ann'])
})

test('a file can add an override and prune it again, along with a flag that uses it', async () => {
  const { send, served, listKeys } = await createNode()
  const segments = [...file.segments, { key: 'beta:override:staging', included: ['cat'] }]
  await send('POST', '/import?threeWay=true', { flags: [pay, { ...pay, key: 'ship' }], segments })
  expect(served()).toEqual(['cat', 'ann'])
  await send('POST', '/import?threeWay=true&mode=replace', file)
  expect([served(), listKeys()]).toEqual([['ann', 'ann'], ['beta']])
})

test('a promotion does not discard later changes to its target unless asked to', async () => {
  const { send, add, served, admin } = await createNode()
  await add('bob')
  expect(await add('cat', 'default')).toMatchObject({ warnings: [{ code: 'OVERRIDDEN' }] })
  expect((await admin('POST', promote)).status).toBe(409)
  await send('POST', `${promote}&overwrite=true`)
  expect(served()).toEqual(['ann,bob', 'ann,bob'])
})

test('an override can be promoted to another environment repeatedly', async () => {
  const { send, add, served } = await createNode()
  for (const user of ['bob', 'cat']) {
    await add(user)
    await send('POST', `${promote}&to=production`)
  }
  expect(served()).toEqual(['ann,bob,cat', 'ann,bob,cat'])
  expect(await send('GET', '/segments/beta')).toMatchObject({ included: ['ann'] })
})

test("a flag's proposal neither shows staging's override nor depends on it", async () => {
  const { send, add } = await createNode()
  await add('bob')
  await send('PATCH', '/flags/pay?environment=production', { enabled: false })
  await send('PUT', '/protections/production', { approvals: 1 })
  const { id } = (await send('PATCH', '/flags?from=staging&environment=production&propose=true', {})) as { id?: string }
  await add('cat')
  expect(await send('GET', `/proposals/${id}`)).toMatchObject({ state: 'open', changes: [{ key: 'pay' }] })
  await add('cat', 'production')
  expect(await send('GET', `/proposals/${id}`)).toMatchObject({ state: 'outdated' })
})

test('a staging key writes its own overrides, and nothing else', async () => {
  const { node, served } = await createNode()
  const tester = node.as.bind(null, await node.makeKey({ role: 'write', environments: ['staging'] }))
  const responses = [
    await tester('PATCH', staging, { included: ['bob'] }),
    await tester('PUT', '/segments/testers?environment=staging', { included: ['bob'] }),
    await tester('PATCH', '/segments/beta', { included: [] }),
    await tester('PATCH', '/segments/beta?environment=production', {}),
    await tester('PUT', '/segments/beta:override:production', {}),
    await tester('POST', promote),
    await tester('POST', `${promote}&to=production`),
  ]
  expect(responses.map(({ status }) => status)).toEqual([200, 201, 403, 403, 403, 403, 403])
  expect(served()).toEqual(['bob', 'ann'])
})

test('an outer segment needs an override before the one that it includes', async () => {
  const { send, admin, served } = await createNode()
  await send('PUT', '/segments/staff', { included: ['bob'] })
  await send('PATCH', '/segments/beta', { if: { segment: 'staff' } })
  const edit = ['PATCH', '/segments/staff?environment=staging', { included: ['cat'] }] as const
  expect(JSON.stringify((await admin(...edit)).json)).toContain('flags-mesh segments set beta -e staging')
  await send('PATCH', staging, {})
  await send(...edit)
  expect(served()).toEqual(['ann,cat', 'ann,bob'])
  expect((await admin('DELETE', staging)).status).toBe(422)
})

test('a long override is promoted with its parts, and deleted with its environment', async () => {
  const { send, add, served, listKeys } = await createNode()
  await send('PUT', staging, {
    included: Array.from({ length: 30_000 }, (_, index) => String(index).padStart(40, 'u')),
  })
  await add('bob')
  await send('POST', promote)
  await add('cat')
  expect(served()).toEqual(['bob,cat', 'bob'])
  await send('DELETE', '/environments/staging')
  expect(listKeys().join()).not.toContain('override')
})

test('repointing a reference restarts neither an experiment, nor a guard, nor a waiting step', async () => {
  const { send, add, ruleset } = await createNode()
  await send('PATCH', '/flags/pay', {
    experiment: { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] },
  })
  await send('PATCH', '/flags/pay?environment=staging', { fallthrough: { rollout: { weights, guards, waitingSteps } } })
  const listComparisons = () =>
    ruleset.flags('default').flatMap((flag) =>
      listFlagComparisons(flag, 'staging', {
        findOrigin: storedOrigin(ruleset),
        sha256: (text) => hash('sha256', text),
      }),
    )
  const before = listComparisons()
  expect(before).toHaveLength(3)
  await add('bob')
  expect(listComparisons()).toEqual(before)
  await send('POST', promote)
  expect(listComparisons()).toEqual(before)
})

describe('LaunchDarkly imports', () => {
  const files = {
    staging: vendorFiles.launchdarkly('vip', 'bob', 0),
    production: vendorFiles.launchdarkly('vip', 'ann', 0),
  }

  test.each([
    ['production', 'staging'],
    ['staging', 'production'],
  ] as const)('%s and then %s keep their members after a copy', async (first, second) => {
    const { send, served } = await createNode()
    for (const name of [first, second]) await send('POST', `/import?environment=${name}`, files[name])
    await send('PATCH', '/flags?from=staging&environment=production', {})
    await send('POST', '/flags', { ...pay, key: 'ship', rules: [{ ...rules[0], if: { segment: 'local' } }] })
    for (const key of ['vip', 'ship']) expect(served(key)).toEqual(['bob', 'ann'])
    expect(await send('POST', `/segments/local.${second}/users`, { add: ['cat'] })).toMatchObject({
      key: `local.${second}`,
      override: second,
    })
    await send('PATCH', `/flags/pay?environment=${second}`, {
      rules: [{ ...rules[0], if: { segment: `local.${second}` } }],
    })
    expect(served().join()).toContain('cat')
  })

  test('a whole project gets overrides', async () => {
    const { send, served } = await createNode()
    await send('POST', '/import', { environments: files, descriptions: {} })
    expect(await send('POST', '/import', { environments: files, descriptions: {} })).toMatchObject({
      flags: { unchanged: 1 },
      segments: { updated: 0 },
    })
    await send('PATCH', '/flags?from=staging&environment=production', {})
    expect(served('vip')).toEqual(['bob', 'ann'])
  })

  test('an existing fork stays in use, and a copy names it', async () => {
    const { send } = await createNode()
    await send('PUT', '/segments/local.staging', { included: ['bob'] })
    for (const name of ['production', 'staging'] as const)
      await send('POST', `/import?environment=${name}`, files[name])
    const { warnings } = await send('PATCH', '/flags?from=staging&environment=production', {})
    expect(JSON.stringify(warnings)).toContain('points production to the segment local.staging')
  })
})

describe.each([
  ['protections', { approvals: 1 }],
  ['freezes', { until: '2099-01-01T00:00:00Z' }],
])('with %s in production', (name, restriction) => {
  test('staging edits pass, and promotions do not', async () => {
    const { send, add, admin } = await createNode()
    await send('PUT', `/${name}/production`, restriction)
    await add('bob')
    for (const url of [promote, `${promote}&to=production`]) expect((await admin('POST', url)).status).toBe(403)
  })

  test('a variation is free to change unless production serves it or would restart a guard', async () => {
    const { send, admin } = await createNode()
    const text = { ...pay, type: 'string', variations: { on: 'a', off: 'b', spare: 'c' }, offVariation: 'off' }
    await send('POST', '/flags', { ...text, key: 'plain' })
    await send('POST', '/flags', { ...text, key: 'guarded', fallthrough: { rollout: { weights, guards } } })
    await send('PUT', `/${name}/production`, restriction)
    const statuses = []
    for (const key of ['plain', 'guarded'])
      for (const variation of ['added', 'spare', 'on'])
        statuses.push((await admin('PATCH', `/flags/${key}`, { variations: { [variation]: variation } })).status)
    expect(statuses).toEqual([200, 200, 403, 403, 200, 403])
  })
})
