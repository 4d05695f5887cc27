import { setImmediate } from 'node:timers/promises'
import { expect, test } from 'vitest'
import type { LogEntry } from '../../../src/catalog/audit-log/log-entry.ts'
import type { NewGrant } from '../../../src/features/sign-in/grants.ts'
import { matchWebhookEvent } from '../../../src/features/webhooks/webhooks.ts'
import { adminKey } from '../../http/access-keys.ts'
import { createNode, newest, proposed, rollout, served } from '../../http/protected-node.ts'
import type { PeopleTestbed } from '../../http/signed-in.ts'
import type { ReceivedResponse } from '../../http/testbed.ts'
import { heavy } from '../../support/heavy.ts'
import { writeAs } from '../../support/write-as.ts'
import { approvalsOf } from './approvals-of.ts'

const needsApproval = { status: 403, json: { code: 'APPROVAL_REQUIRED' } }

/** Returns the token of a CI job with the role `write`. */
async function jobOf({ catalog, session }: PeopleTestbed, grant: Partial<NewGrant> = {}): Promise<string> {
  const [issuer, actor] = ['https://ci.example', { id: 'admin', name: 'admin', from: '' }]
  await approvalsOf(catalog).grants.create(
    { claim: 'groups', value: 'main', role: 'write', issuer, ...grant },
    writeAs(actor),
  )
  return session('job', ['main'], issuer)
}

test('another person approves a proposal, which applies it, and the history names both', async () => {
  const node = await createNode()
  const id = await proposed(node, node.ada, { ...rollout, description: 'shop' })
  expect(await served(node)).toBe(true)
  expect(await node.as(node.bob, 'GET', `/proposals/${id}`)).toMatchObject({
    status: 200,
    json: {
      url: `https://flags.example/ui/proposals/${id}`,
      mayDecide: true,
      environments: [{ environment: 'production' }],
      changes: [{ key: 'checkout', before: { key: 'checkout' }, after: { description: 'shop' } }],
    },
  })
  const approved = await node.as(node.bob, 'POST', `/proposals/${id}/approve`, { comment: 'fine' })
  expect(approved).toMatchObject({ status: 200, json: { state: 'applied', applied: expect.any(String) } })
  expect(await served(node)).toBe(false)
  expect(newest(node)).toMatchObject({
    actor: { id: 'person:ada' },
    approval: { proposal: id, by: [{ id: 'person:bob', name: 'bob' }] },
  })
  const approval = { proposal: id, by: [{ id: 'person:bob', name: 'bob', comment: 'fine' }] }
  expect((await node.as(node.ada, 'GET', '/flags/checkout/history')).json).toMatchObject({
    versions: [{ approval }, {}],
  })
  expect((await node.as(node.ada, 'GET', '/audit')).json).toMatchObject({
    entries: [{ kind: 'flag', approval }, { kind: 'proposal', reason: 'fine' }, {}, {}, {}, {}, {}],
  })
  expect(await node.as(node.bob, 'POST', `/proposals/${id}/approve`)).toMatchObject({ status: 404 })
  expect((await node.as(node.bob, 'GET', '/proposals')).json).toEqual({ proposals: [] })
})

test('neither the author, nor an API key, nor a CI job can approve', async () => {
  const node = await createNode()
  const id = await proposed(node, node.ada)
  const key = await node.makeKey({ role: 'admin' })
  for (const secret of [node.ada, node.session('ada'), key, adminKey, await jobOf(node)])
    expect(await node.as(secret, 'POST', `/proposals/${id}/approve`)).toMatchObject({
      status: 403,
      json: { code: 'FORBIDDEN' },
    })
  expect(await node.as(node.ada, 'POST', `/proposals/${id}/apply`)).toMatchObject({
    status: 403,
    json: { code: 'FORBIDDEN' },
  })
  expect(await served(node)).toBe(true)
})

test('a change of an API key or CI job needs one more person, because its user can be the first to approve', async () => {
  const node = await createNode()
  for (const secret of [await node.makeKey({ role: 'write' }), await jobOf(node)]) {
    expect((await node.as(secret, 'PATCH', '/flags/checkout', rollout)).text).toContain('approval of 2 other people')
    const id = await proposed(node, secret)
    const approve = (who: string) => node.as(who, 'POST', `/proposals/${id}/approve`)
    expect(await approve(node.ada)).toMatchObject({ status: 200, json: { state: 'open', required: 2 } })
    expect(await served(node)).toBe(true)
    expect(await approve(node.bob)).toMatchObject({ status: 200, json: { state: 'applied' } })
    expect(await served(node)).toBe(false)
    await node.as(adminKey, 'PATCH', '/flags/checkout?emergency=true&reason=test', {
      environments: { production: { fallthrough: null } },
    })
  }
})

test('every way to write needs approval, and proposes the same change with ?propose=true', async () => {
  const node = await createNode()
  const segment = { key: 'beta', included: ['u1'] }
  await node.as(adminKey, 'POST', '/segments', segment)
  const rules = [{ if: { segment: 'beta' }, serve: { variation: 'off' } }]
  const emergency = '?emergency=true&reason=test'
  const before = (await node.as(adminKey, 'GET', '/flags/checkout')).json as { version: string }
  const targeted = await node.as(adminKey, 'PATCH', `/flags/checkout${emergency}`, { rules })
  const { version } = targeted.json as { version: string }
  const flag = { key: 'checkout', enabled: true }
  const writes: readonly Parameters<PeopleTestbed['send']>[] = [
    ['POST', '/flags', { key: 'new', enabled: true }],
    ['PUT', '/flags/checkout', flag],
    ['PUT', '/flags/checkout?environment=production', { enabled: true, fallthrough: { variation: 'off' } }],
    ['PATCH', '/flags/checkout', { offVariation: 'on' }],
    // The environment inherits it.
    ['PATCH', '/flags/checkout', { fallthrough: { variation: 'off' } }],
    // Pages would no longer receive the flag.
    ['PATCH', '/flags/checkout', { availableTo: ['server'] }],
    ['PATCH', '/flags/checkout', { metadata: { price: 2 } }],
    ['DELETE', '/flags/checkout'],
    ['POST', '/flags/checkout/rollout', { percentage: 10, environment: 'production' }],
    ['POST', '/flags/checkout/rollback', { version: before.version }],
    ['POST', '/undo', { version }],
    ['PATCH', '/flags', { checkout: rollout }],
    ['PATCH', '/flags', { checkout: null }],
    ['POST', '/import', { flags: [flag] }],
    ['POST', '/import?mode=replace', { flags: [], segments: [segment] }],
    ['PATCH', '/segments/beta', { included: ['u2'] }],
    ['PUT', '/segments/beta', { included: [] }],
    ['POST', '/import', { segments: [{ key: 'beta', included: ['u2'] }] }],
    [
      'PATCH',
      '/flags/checkout',
      {
        environments: {
          production: {
            switchSchedule: [
              { at: '2099-01-01T00:00:00Z', enabled: false },
              { at: '2099-01-02T00:00:00Z', enabled: true },
            ],
          },
        },
      },
    ],
  ]
  for (const [method, url, body] of writes) {
    const what = `${method} ${url} ${JSON.stringify(body)}`
    expect(await node.as(node.ada, method, url, body), what).toMatchObject(needsApproval)
    const separator = url.includes('?') ? '&' : '?'
    const response = await node.as(node.ada, method, `${url}${separator}propose=true`, body)
    expect(response, what).toMatchObject({ status: 202, json: { state: 'open', required: 1 } })
  }
  const after = (await node.as(adminKey, 'GET', '/flags/checkout')).json
  expect(after).toEqual({ ...(targeted.json as object), warnings: undefined })
})

test('turning off, new flags that are off, other environments and descriptions need no approval', async () => {
  const node = await createNode()
  const free: readonly Parameters<PeopleTestbed['send']>[] = [
    ['PATCH', '/flags/checkout', { description: 'the new checkout', tags: ['shop'] }],
    ['PATCH', '/flags/checkout', { environments: { staging: { enabled: true } } }],
    ['PATCH', '/flags/checkout', { enabled: true }],
    ['POST', '/flags', { key: 'search' }],
    [
      'PATCH',
      '/flags/search',
      { rules: [{ if: { attribute: 'a', op: 'eq', values: [1] }, serve: { variation: 'on' } }] },
    ],
    ['POST', '/segments', { key: 'unused', included: ['u1'] }],
    ['PATCH', '/segments/unused', { included: ['u2'] }],
    ['PATCH', '/flags/checkout', { environments: { production: { enabled: false } } }],
  ]
  for (const [method, url, body] of free)
    expect(
      (await node.as(node.ada, method, url, body)).status,
      `${method} ${url} ${JSON.stringify(body)}`,
    ).toBeLessThan(300)
  expect(await served(node)).toBe(false)
  expect(
    await node.as(node.ada, 'PATCH', '/flags/checkout', { environments: { production: { enabled: true } } }),
  ).toMatchObject(needsApproval)
})

test('a proposal is outdated when a protected setting or a segment behind it changes, and keeps other changes', async () => {
  const node = await createNode()
  await node.as(adminKey, 'POST', '/segments', { key: 'beta', included: ['u1'] })
  const rules = [{ if: { segment: 'beta' }, serve: { variation: 'off' } }]
  const id = await proposed(node, node.ada, { environments: { production: { rules } } })
  // No protected environment uses the segment yet.
  expect(await node.as(node.ada, 'PATCH', '/segments/beta', { included: ['u1', 'everyone'] })).toMatchObject({
    status: 200,
  })
  const stale = { status: 412, json: { code: 'VERSION_MISMATCH' } }
  expect(await node.as(node.bob, 'POST', `/proposals/${id}/approve`)).toMatchObject(stale)
  expect((await node.as(node.bob, 'GET', `/proposals/${id}`)).json).toMatchObject({ state: 'outdated' })

  const other = await proposed(node, node.ada)
  await node.as(node.ada, 'PATCH', '/flags/checkout', { owner: 'shop', environments: { staging: { enabled: true } } })
  expect(await node.as(node.bob, 'POST', `/proposals/${other}/approve`)).toMatchObject({ status: 200 })
  expect((await node.as(node.bob, 'GET', '/flags/checkout')).json).toMatchObject({
    owner: 'shop',
    environments: { staging: { enabled: true }, production: { fallthrough: { variation: 'off' } } },
  })
})

test(
  'a segment cannot change without approval while the approval of a flag that uses it takes effect',
  heavy,
  async () => {
    const node = await createNode()
    const rules = [{ if: { segment: 'beta' }, serve: { variation: 'off' } }]
    await node.as(adminKey, 'POST', '/segments', { key: 'beta', included: ['u1'] })
    for (let turns = 0; turns < 30; turns++) {
      const id = await proposed(node, node.ada, { environments: { production: { rules } } })
      const approved = node.as(node.bob, 'POST', `/proposals/${id}/approve`)
      for (let turn = 0; turn < turns; turn++) await setImmediate()
      const changed = node.as(node.ada, 'PATCH', '/segments/beta', { included: [`u${turns}`, 'everyone'] })
      const results = [(await approved).status, (await changed).status]
      expect([`${[200, 403]}`, `${[412, 200]}`], `after ${turns} turns`).toContain(`${results}`)
      if (results[0] === 412) await node.as(node.ada, 'DELETE', `/proposals/${id}`)
      const undo = { environments: { production: { rules: null } } }
      await node.as(adminKey, 'PATCH', '/flags/checkout?emergency=true&reason=test', undo)
    }
  },
)

test('a proposal that lets an environment inherit is outdated when the top level has changed', async () => {
  const node = await createNode()
  const change = async (patch: object) =>
    expect(await node.as(node.ada, 'PATCH', '/flags/checkout', patch)).toMatchObject({ status: 200 })
  await change({ environments: { production: { fallthrough: { variation: 'on' } } } })
  const inherited = { variations: { on: 1, off: 0 }, enabled: true, environments: { production: null } }
  const id = await proposed(node, node.ada, inherited)
  // Production has its own setting, so this needs no approval.
  await change({ fallthrough: { variation: 'off' } })
  expect(await node.as(node.bob, 'POST', `/proposals/${id}/approve`)).toMatchObject({ status: 412 })
  expect(await served(node)).toBe(true)
})

test('two approvals are necessary if the environment requires them, and only those of people with the right count', async () => {
  const node = await createNode(2)
  const id = await proposed(node, node.ada)
  const { json } = await node.as(adminKey, 'POST', '/grants', { claim: 'groups', value: 'temporary', role: 'write' })
  const guest = node.session('guest', ['temporary'])
  const approve = (secret: string) => node.as(secret, 'POST', `/proposals/${id}/approve`)
  expect(await approve(guest)).toMatchObject({ status: 200, json: { state: 'open', opinions: [{ counts: true }] } })
  expect(await approve(guest)).toMatchObject({ json: { state: 'open' } })
  await node.as(adminKey, 'DELETE', `/grants/${(json as { id: string }).id}`)
  expect(await approve(node.bob)).toMatchObject({
    json: { state: 'open', opinions: [{ counts: false }, { counts: true }] },
  })
  expect(await approve(node.session('cyd'))).toMatchObject({ json: { state: 'applied' } })
  expect(newest(node)).toMatchObject({ approval: { by: [{ name: 'bob' }, { name: 'cyd' }] } })
})

test('a declined proposal waits until the same person approves it, and its author can withdraw it', async () => {
  const node = await createNode()
  const id = await proposed(node, node.ada)
  const decide = (secret: string, verb: string) =>
    node.as(secret, 'POST', `/proposals/${id}/${verb}`, { comment: verb })
  expect(await decide(node.bob, 'decline')).toMatchObject({
    json: { state: 'declined', opinions: [{ comment: 'decline' }] },
  })
  const cyd = node.session('cyd')
  expect(await decide(cyd, 'approve')).toMatchObject({ json: { state: 'declined' } })
  expect(await node.as(cyd, 'POST', `/proposals/${id}/apply`)).toMatchObject({ status: 403 })
  expect(await node.as(cyd, 'DELETE', `/proposals/${id}`)).toMatchObject({ status: 403 })
  expect(await decide(node.bob, 'approve')).toMatchObject({ json: { state: 'applied' } })
  const next = await proposed(node, node.ada, { environments: { production: { fallthrough: { variation: 'on' } } } })
  expect(await node.as(node.ada, 'DELETE', `/proposals/${next}`)).toMatchObject({ status: 204 })
})

test('the same change proposed twice is one proposal', async () => {
  const node = await createNode()
  expect(await proposed(node, node.ada)).toBe(await proposed(node, node.ada))
  expect(await proposed(node, node.bob)).not.toBe(await proposed(node, node.ada))
})

test('an opinion that survives its proposal at a separated node does not count for the same proposal later', async () => {
  const node = await createNode(2)
  const { replica } = node
  const id = await proposed(node, node.ada)
  await node.as(node.bob, 'POST', `/proposals/${id}/approve`)
  const opinion = [...replica.records()].filter(({ key }) => key.startsWith(`opinion|${id}`))
  expect(opinion).toHaveLength(1)
  await node.as(node.ada, 'DELETE', `/proposals/${id}`)
  replica.write({ monotonicMs: 0, wallMs: Date.now() }, opinion)
  expect(await proposed(node, node.ada)).toBe(id)
  expect((await node.as(node.bob, 'GET', `/proposals/${id}`)).json).toMatchObject({ state: 'open', opinions: [] })
})

test('an emergency change needs an administrator and a reason, and the history marks it', async () => {
  const node = await createNode()
  const boss = node.session('boss', ['admins'])
  const change = (secret: string, query: string): Promise<ReceivedResponse> =>
    node.as(secret, 'PATCH', `/flags/checkout?${query}`, rollout)
  expect(await change(node.ada, 'emergency=true&reason=fire')).toMatchObject({
    status: 403,
    json: { code: 'FORBIDDEN' },
  })
  expect(await change(boss, 'emergency=true')).toMatchObject({ status: 422 })
  expect(await change(boss, 'emergency=true&reason=fire')).toMatchObject({ status: 200 })
  const entry = newest(node) as LogEntry
  expect(entry).toMatchObject({ reason: 'fire', approval: { because: 'emergency' } })
  expect(matchWebhookEvent({ events: ['flag.changed', 'protection.overridden'] }, entry)).toBe('protection.overridden')
  expect(matchWebhookEvent({ events: ['flag.changed'] }, entry)).toBe('flag.changed')
  expect((await node.as(adminKey, 'GET', '/metrics')).text).toContain(
    'flags_protected_changes_total{because="emergency"} 1',
  )
})

test('an administrator applies a proposal without approval in an emergency, and is named as its author', async () => {
  const node = await createNode()
  const id = await proposed(node, node.ada)
  const apply = (query: string) => node.as(adminKey, 'POST', `/proposals/${id}/apply${query}`)
  expect(await apply('')).toMatchObject({ status: 403 })
  expect(await apply('?emergency=true&reason=fire')).toMatchObject({ status: 200, json: { state: 'applied' } })
  expect(newest(node)).toMatchObject({ actor: { id: 'admin' }, reason: 'fire', approval: { because: 'emergency' } })
})

test('a reviewed key writes directly, and only unrestricted administrators create it', async () => {
  const node = await createNode()
  const limited = await node.makeKey({ role: 'admin', namespaces: ['default'] })
  const wanted = { name: 'ci', role: 'write', reviewed: true }
  expect(await node.as(limited, 'POST', '/keys', { ...wanted, namespaces: ['default'] })).toMatchObject({ status: 403 })
  const { secret } = (await node.as(adminKey, 'POST', '/keys', wanted)).json as { secret: string }
  expect(await node.as(secret, 'PATCH', '/flags/checkout', rollout)).toMatchObject({ status: 200 })
  expect(newest(node)).toMatchObject({ approval: { because: 'reviewed' } })
})

test('a CI job writes directly if its grant says that its changes are reviewed, and people never do', async () => {
  const node = await createNode()
  const grant = { claim: 'groups', value: 'main', role: 'write', reviewed: true }
  expect(await node.as(adminKey, 'POST', '/grants', grant)).toMatchObject({ status: 422 })
  const job = await jobOf(node, { reviewed: true })
  expect(await node.as(job, 'PATCH', '/flags/checkout', rollout)).toMatchObject({ status: 200 })
})

test('only unrestricted administrators change the protection, and the audit log shows it', async () => {
  const node = await createNode()
  const limited = await node.makeKey({ role: 'admin', namespaces: ['default'] })
  for (const secret of [node.ada, limited])
    expect(await node.as(secret, 'DELETE', '/protections/production')).toMatchObject({ status: 403 })
  expect((await node.as(node.ada, 'GET', '/protections')).json).toMatchObject({ protections: [{ approvals: 1 }] })
  expect(await node.as(adminKey, 'DELETE', '/protections/production?reason=no+longer+in+use')).toMatchObject({
    status: 204,
  })
  expect(await node.as(adminKey, 'DELETE', '/protections/production')).toMatchObject({ status: 404 })
  expect((await node.as(adminKey, 'GET', '/audit?key=production')).json).toMatchObject({
    entries: [{ kind: 'protection', change: 'deleted', reason: 'no longer in use' }, { change: 'created' }],
  })
  expect(await node.as(node.ada, 'PATCH', '/flags/checkout', rollout)).toMatchObject({ status: 200 })
})

test('a person who can only read sees a proposal, and that others decide about it', async () => {
  const node = await createNode()
  await node.as(adminKey, 'POST', '/grants', { claim: 'groups', value: 'guests', role: 'read' })
  const id = await proposed(node, node.ada)
  const guest = node.session('guest', ['guests'])
  expect((await node.as(guest, 'GET', `/proposals/${id}`)).json).toMatchObject({ state: 'open', mayDecide: false })
})

test('a person for one namespace cannot see or approve proposals of others', async () => {
  const node = await createNode()
  const shop = { claim: 'groups', value: 'shop', role: 'write', namespaces: ['shop'] }
  const production = { claim: 'groups', value: 'ops', role: 'write', environments: ['production'] }
  for (const grant of [shop, production]) await node.as(adminKey, 'POST', '/grants', grant)
  const id = await proposed(node, node.ada)
  const seller = node.session('seller', ['shop'])
  expect(await node.as(seller, 'POST', `/proposals/${id}/approve`)).toMatchObject({ status: 404 })
  expect((await node.as(seller, 'GET', '/proposals?namespace=shop')).json).toEqual({ proposals: [] })
  const shared = await proposed(node, node.ada, { ...rollout, variations: { on: 1, off: 2 } })
  const operator = node.session('operator', ['ops'])
  expect(await node.as(operator, 'POST', `/proposals/${shared}/approve`)).toMatchObject({ status: 404 })
  expect(await node.as(operator, 'POST', `/proposals/${id}/approve`)).toMatchObject({ json: { state: 'applied' } })
})

test('a proposal for one user of a long segment shows the segment, not its stored part', heavy, async () => {
  const node = await createNode()
  const included = Array.from({ length: 13_000 }, (_, index) => `${index}-${'u'.repeat(80)}`)
  await node.as(adminKey, 'POST', '/segments', { key: 'long', included })
  const rules = [{ if: { segment: 'long' }, serve: { variation: 'off' } }]
  await node.as(adminKey, 'PATCH', '/flags/checkout?emergency=true&reason=test', { rules })
  const { status, json } = await node.as(node.ada, 'POST', '/segments/long/users?propose=true', { add: ['new'] })
  expect(status).toBe(202)
  const { id } = json as { readonly id: string }
  const whole = await node.as(node.bob, 'GET', `/proposals/${id}`)
  const after = { included: expect.arrayContaining([included[0], included.at(-1), 'new']) }
  expect(whole.json).toMatchObject({ changes: [{ key: 'long', change: 'updated', after }] })
  const list = await node.as(node.bob, 'GET', '/proposals')
  expect(list.json).toMatchObject({ proposals: [{ changes: [{ kind: 'segment', key: 'long' }] }] })
})

test('proposals for two protected environments can both be approved, and neither reverts the other', async () => {
  const node = await createNode()
  await node.as(adminKey, 'PATCH', '/flags/checkout', { environments: { staging: { enabled: false } } })
  await node.as(adminKey, 'PUT', '/protections/staging', { approvals: 1 })
  const rules = [{ if: { attribute: 'plan', op: 'in', values: ['free'] }, serve: { variation: 'off' } }]
  const ids = [
    await proposed(node, node.ada, { description: 'new', environments: { staging: { enabled: true } } }),
    await proposed(node, node.ada, { environments: { production: { rules }, staging: { enabled: false } } }),
  ]
  for (const id of ids)
    expect(await node.as(node.bob, 'POST', `/proposals/${id}/approve`)).toMatchObject({ json: { state: 'applied' } })
  expect((await node.as(node.bob, 'GET', '/flags/checkout')).json).toMatchObject({
    description: 'new',
    environments: { staging: { enabled: true }, production: { rules } },
  })
})
