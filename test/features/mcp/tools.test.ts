import { expect, test } from 'vitest'
import { adminKey, createGuardedTestbed, type GuardedTestbed } from '../../http/access-keys.ts'
import { createPeopleTestbed, signInMeshKeyring } from '../../http/signed-in.ts'
import { createTestbed } from '../../http/testbed.ts'
import { heavy } from '../../support/heavy.ts'
import { type Agent, createAgent, protocols, transportTo, type UserResponse } from './agent.ts'

const yes = (): UserResponse => ({ action: 'accept', content: { flag: 'new-checkout' } })

/** Without it, nodes would derive the key for confirmations slowly from the admin key. */
const settings = { meshKeyring: signInMeshKeyring }

async function createBed(): Promise<GuardedTestbed> {
  const bed = await createGuardedTestbed(settings)
  const environments = { staging: { enabled: false } }
  await bed.as(adminKey, 'POST', '/flags', { key: 'new-checkout', enabled: true, environments })
  return bed
}

async function connect(
  { app }: GuardedTestbed,
  key: string,
  options?: Parameters<typeof createAgent>[0],
): Promise<Agent> {
  const agent = createAgent(options)
  await agent.client.connect(transportTo([app], key))
  return agent
}

const flag = { key: 'new-checkout' }
const reason = 'a test'
const reading = {
  find_flags: {},
  get_flag: flag,
  explain_value: { ...flag, context: { targetingKey: 'user-1' } },
  preview_change: { ...flag, patch: { enabled: false } },
  find_stale_flags: {},
  list_changes: {},
  get_segment: { key: 'beta', environment: 'staging' },
}
const writing = {
  create_flag: { key: 'old-checkout', description: 'The page before the new one', reason },
  change_flag: { ...flag, patch: { enabled: true }, environment: 'staging', reason },
  start_rollout: { ...flag, percentage: 10, environment: 'staging', reason },
  change_segment: { key: 'beta', add: ['bob'], environment: 'staging', reason },
}
const tools = { ...reading, ...writing }
const forAll = (names: object, outcome: string) => Object.fromEntries(Object.keys(names).map((name) => [name, outcome]))

test.each(protocols)('clients of protocol %s see eleven small tools with all hints', async (protocol) => {
  const { client } = await connect(await createBed(), adminKey, { protocol })
  // The client would subscribe to changes, which a node refuses.
  expect(client.getServerCapabilities()).toMatchObject({ tools: { listChanged: false } })
  const { tools: listed } = await client.listTools()
  expect(listed.map(({ name }) => name).sort()).toEqual(Object.keys(tools).sort())
  expect(JSON.stringify(listed).length).toBeLessThan(8_000)
  for (const { name, title, annotations } of listed) {
    const readOnlyHint = name in reading
    const destructiveHint = ['change_flag', 'start_rollout', 'change_segment'].includes(name)
    expect([title, annotations]).toEqual([expect.any(String), { readOnlyHint, destructiveHint, openWorldHint: false }])
  }
})

test.each([
  ['evaluate', { role: 'evaluate' }, forAll(tools, 'FORBIDDEN')],
  ['read', { role: 'read' }, { ...forAll(reading, 'done'), ...forAll(writing, 'FORBIDDEN') }],
  ['write', { role: 'write' }, { ...forAll(reading, 'done'), ...forAll(writing, 'asked') }],
  ['admin', { role: 'admin' }, { ...forAll(reading, 'done'), ...forAll(writing, 'asked') }],
  [
    'write for one environment',
    { role: 'write', environments: ['staging'] },
    { ...forAll(tools, 'done'), create_flag: 'FORBIDDEN', find_stale_flags: 'FORBIDDEN' },
  ],
] as const)('a key with the role %s has the rights of the API in each tool', heavy, async (_, key, expected) => {
  const bed = await createBed()
  await bed.as(adminKey, 'PUT', '/segments/beta?environment=staging', { included: ['ann'] })
  const agent = await connect(bed, await bed.makeKey(key), { answer: () => ({ action: 'decline' }) })
  const outcomes: Record<string, string> = {}
  for (const [name, input] of Object.entries(tools)) {
    const asked = agent.questions.length
    const { isError, json } = await agent.use(name, input)
    outcomes[name] = agent.questions.length > asked ? 'asked' : isError ? json.code : 'done'
  }
  expect(outcomes).toEqual(expected)
})

test('a confirmed change is exactly what the user saw, and the history names the client and its address', async () => {
  const bed = await createBed()
  const agent = await connect(bed, adminKey, { answer: yes })
  const { json } = await agent.use('change_flag', { ...flag, patch: { enabled: false }, reason: 'errors\nrise' })
  expect(json).toMatchObject({ key: 'new-checkout', state: 'Off' })
  expect(agent.questions).toEqual([
    [
      'Change new-checkout in all environments without own settings?',
      'new-checkout in default',
      '  Everyone loses the feature.',
      '{"enabled":false}',
      'Reason: errors\\nrise, by test-agent',
      'Affected: clients evaluated the flag 0 times in the last 7 days.',
      'Enter new-checkout to confirm.',
    ].join('\n'),
  ])
  const { json: log } = await bed.as(adminKey, 'GET', '/audit?limit=1')
  expect(log).toMatchObject({ entries: [{ reason: 'errors\nrise, by test-agent', actor: { from: '192.0.2.7' } }] })
})

test('a question names the environments that inherit the change, such as production', async () => {
  const bed = await createBed()
  const agent = await connect(bed, adminKey, { answer: () => ({ action: 'decline' }) })
  const environments = { production: { fallthrough: { variation: 'on' } }, qa: { enabled: false } }
  await bed.as(adminKey, 'POST', '/flags', { key: 'menu', environments })
  await agent.use('change_flag', { ...flag, key: 'menu', patch: { enabled: true }, reason })
  await agent.use('start_rollout', { key: 'menu', percentage: 10, reason })
  await agent.use('change_flag', { key: 'menu', patch: { rolloutPercentage: 10 }, environment: 'qa', reason })
  await agent.use('change_flag', { key: 'menu', patch: { description: 'x' }, reason })
  expect(agent.questions.map((text) => text.match(/^(menu in|Nobody is).*$/gm))).toEqual([
    ['menu in production, staging and default'],
    ['menu in production', 'menu in staging and default'],
    ['Nobody is affected, now or later: menu is off in qa.'],
    ['Nobody is affected, now or later.'],
  ])
})

test('a new flag has the type of its variations, and is disabled', async () => {
  const bed = await createBed()
  const agent = await connect(bed, adminKey, { answer: () => ({ action: 'accept', content: { flag: 'size' } }) })
  const variations = { small: 10, large: 50 }
  const { json } = await agent.use('create_flag', { key: 'size', description: 'Items per page', variations, reason })
  expect(json).toMatchObject({ key: 'size', state: 'Off' })
  expect((await bed.as(adminKey, 'GET', '/flags/size')).json).toMatchObject({ type: 'number', variations })
})

test('a string flag without variations is not created, and the agent learns to ask the user for the values', async () => {
  const bed = await createBed()
  const agent = await connect(bed, adminKey, { answer: yes })
  const { isError, text } = await agent.use('create_flag', { key: 'color', type: 'string', description: 'd', reason })
  expect([isError, agent.questions]).toEqual([true, []])
  expect(text).toContain('variations: are required for flags of this type. Ask the user')
  const { tools: offered } = await agent.client.listTools()
  expect(offered.find(({ name }) => name === 'create_flag')?.description).toContain('only the user knows the values')
})

test.each<[string, UserResponse]>([
  ['declines', { action: 'decline' }],
  ['closes', { action: 'cancel' }],
  ['enters another key in', { action: 'accept', content: { flag: 'new' } }],
])('a user who %s the question is asked once, and nothing changes', heavy, async (_, result) => {
  const bed = await createBed()
  const agent = await connect(bed, adminKey, { answer: () => result })
  const { isError, text } = await agent.use('change_flag', { ...flag, patch: { enabled: false }, reason })
  expect([isError, agent.questions.length]).toEqual([true, 1])
  expect(text).toContain('Nothing was changed. Do not repeat the call.')
  expect((await bed.as(adminKey, 'GET', '/flags/new-checkout')).json).toMatchObject({ enabled: true })
})

test('a client that loses the result of the user asks again, and the change follows', async () => {
  const bed = await createBed()
  const agent = createAgent({ answer: yes })
  let isLost = false
  const transport = transportTo([bed.app], adminKey, async (body) => {
    if (isLost || !body.includes('inputResponses')) return undefined
    isLost = true
    const message = JSON.parse(body)
    delete message.params.inputResponses
    return JSON.stringify(message)
  })
  await agent.client.connect(transport)
  const { json } = await agent.use('change_flag', { ...flag, patch: { enabled: false }, reason })
  expect([json.state, agent.questions.length]).toEqual(['Off', 2])
  expect(agent.questions[1]).toBe(agent.questions[0])
})

test('one node asks, and another one receives the confirmation', async () => {
  const one = await createBed()
  const other = await createGuardedTestbed(settings, { catalog: one.catalog })
  const agent = createAgent({ answer: yes })
  await agent.client.connect(transportTo([one.app, other.app], adminKey))
  const { json } = await agent.use('change_flag', { ...flag, patch: { enabled: false }, reason })
  expect(json).toMatchObject({ state: 'Off' })
})

test('a flag that changed after the question stays as it is', async () => {
  const bed = await createBed()
  const agent = createAgent({ answer: yes })
  const transport = transportTo([bed.app], adminKey, async (body) => {
    if (body.includes('inputResponses')) await bed.as(adminKey, 'PATCH', '/flags/new-checkout', { owner: 'payments' })
  })
  await agent.client.connect(transport)
  const { isError, json } = await agent.use('change_flag', { ...flag, patch: { enabled: false }, reason })
  expect([isError, json.code]).toEqual([true, 'VERSION_MISMATCH'])
  expect((await bed.as(adminKey, 'GET', '/flags/new-checkout')).json).toMatchObject({ enabled: true })
})

test('a confirmation is void for another key, and after any modification', async () => {
  const bed = await createBed()
  const other = await bed.makeKey({ role: 'write' })
  for (const [key, forge] of [
    [other, (state: string) => state],
    [adminKey, (state: string) => state.replace(/.\./, 'x.')],
  ] as const) {
    const agent = createAgent({ answer: yes })
    const transport = transportTo([bed.app], adminKey, async (body, headers) => {
      if (!body.includes('inputResponses')) return undefined
      headers.set('authorization', `Bearer ${key}`)
      const message = JSON.parse(body)
      message.params.requestState = forge(message.params.requestState)
      return JSON.stringify(message)
    })
    await agent.client.connect(transport)
    const call = agent.use('change_flag', { ...flag, patch: { enabled: false }, reason })
    await expect(call).rejects.toThrow('Invalid or expired requestState')
  }
  expect((await bed.as(adminKey, 'GET', '/flags/new-checkout')).json).toMatchObject({ enabled: true })
})

test('an open node serves agents without a key, and others require one', async () => {
  const { app } = await createTestbed()
  const agent = createAgent()
  await agent.client.connect(transportTo([app]))
  expect((await agent.use('find_flags')).json).toMatchObject({ total: 0 })
  const bed = await createGuardedTestbed()
  expect(await bed.send('POST', '/mcp', {})).toMatchObject({ status: 401 })
})

test('a node rejects event streams and batches of messages, and sends pages of other origins no permission to read responses', async () => {
  const { as } = await createGuardedTestbed()
  expect(await as(adminKey, 'GET', '/mcp')).toMatchObject({ status: 405, headers: { allow: 'POST' } })
  expect(await as(adminKey, 'POST', '/mcp', [])).toMatchObject({ status: 400 })
  const ping = { jsonrpc: '2.0', id: 1, method: 'ping' }
  const headers = { origin: 'https://elsewhere.example', accept: 'application/json, text/event-stream' }
  const result = await as(adminKey, 'POST', '/mcp', ping, headers)
  expect([result.status, result.headers['access-control-allow-origin']]).toEqual([200, undefined])
})

test('the rate limit counts a tool once', async () => {
  const bed = await createBed()
  const key = await bed.makeKey({ role: 'read', rateLimit: 10 })
  const left = async () => Number((await bed.as(key, 'GET', '/flags')).headers['ratelimit-remaining'])
  const agent = await connect(bed, key)
  const before = await left()
  await agent.use('get_flag', flag)
  expect(await left()).toBe(before - 2)
})

test('a result has at most 20,000 characters, and leaves out whole properties of a flag', async () => {
  const bed = await createBed()
  const rules = Array.from({ length: 300 }, (_, i) => ({
    if: { attribute: 'email', op: 'in', values: [`${i}-${'a'.repeat(90)}`] },
    serve: { variation: 'on' },
  }))
  await bed.as(adminKey, 'PATCH', '/flags/new-checkout', { rules })
  const agent = await connect(bed, adminKey)
  const { text, json } = await agent.use('get_flag', flag)
  expect(text.length).toBeLessThanOrEqual(20_000)
  expect(json).toMatchObject({ key: 'new-checkout', omitted: expect.stringContaining('rules') })
  expect(json.rules).toBeUndefined()
})

test.each(['.', '..'])('the key %s names no other path of the API', async (key) => {
  const agent = await connect(await createBed(), adminKey, { answer: yes })
  for (const [tool, input] of [
    ['get_flag', {}],
    ['change_flag', { patch: { 'new-checkout': null }, reason }],
  ] as const)
    expect((await agent.use(tool, { key, ...input })).json).toMatchObject({
      code: 'FLAG_NOT_FOUND',
      detail: `There is no flag "${key}".`,
    })
  expect(agent.questions).toEqual([])
})

test('a user id that lost digits is rejected', async () => {
  const agent = await connect(await createBed(), adminKey)
  const { text } = await agent.use('explain_value', { ...flag, context: { targetingKey: 2 ** 60 } })
  expect(text).toContain('Send it as a string.')
})

test('a change that other people must approve becomes a proposal', async () => {
  const bed = await createPeopleTestbed()
  await bed.as(adminKey, 'POST', '/flags', { key: 'new-checkout', environments: { production: { enabled: false } } })
  expect(await bed.as(adminKey, 'PUT', '/protections/production', { approvals: 1 })).toMatchObject({ status: 200 })
  const agent = await connect(bed, await bed.makeKey({ role: 'write', environments: ['production'] }))
  const { isError, json } = await agent.use('change_flag', { ...flag, patch: { enabled: true }, reason })
  expect([isError, json]).toEqual([
    false,
    {
      detail: expect.stringContaining('Nothing has changed yet.'),
      proposal: expect.any(String),
      url: expect.stringContaining(`/ui/proposals/${json.proposal}`),
      approvalsNeeded: 2,
      impact: ['new-checkout in production', '  Everyone gains the feature.'],
    },
  ])
  const { json: held } = await bed.as(adminKey, 'GET', '/flags/new-checkout')
  expect(held).toMatchObject({ environments: { production: { enabled: false } } })
})

test('a change at an isolated node warns that the other nodes have missed it', async () => {
  const bed = await createBed()
  const agent = await connect(bed, adminKey, { answer: yes })
  bed.node.isolated = true
  const { json } = await agent.use('change_flag', { ...flag, patch: { enabled: false }, reason })
  expect(json.warning).toContain('has lost its peers')
})

test.each([
  ['change_flag', { patch: { enabled: true } }],
  ['start_rollout', { percentage: 10 }],
])('%s keeps a kill switch that is newer than its version, and otherwise names it', async (tool, input) => {
  const bed = await createBed()
  const agent = await connect(bed, adminKey, { answer: yes })
  const { version } = (await agent.use('get_flag', flag)).json
  await bed.as(adminKey, 'PATCH', '/flags/new-checkout?hold=true&reason=errors', { enabled: false })
  expect((await agent.use(tool, { ...flag, ...input, reason, version })).json.code).toBe('VERSION_MISMATCH')
  const { json } = await agent.use(tool, { ...flag, ...input, reason })
  for (const text of [agent.questions.at(-1), json.override]) expect(text).toMatch(/overrides a kill switch.*errors/)
})

test('an agent changes a segment in staging and promotes it, each after a confirmation', async () => {
  const bed = await createBed()
  await bed.as(adminKey, 'PUT', '/segments/beta', { included: ['ann'] })
  const agent = await connect(bed, adminKey, { answer: () => ({ action: 'accept', content: { flag: 'beta' } }) })
  const readShared = async () => (await agent.use('get_segment', { key: 'beta' })).json.included
  await agent.use('change_segment', writing.change_segment)
  expect(await readShared()).toEqual(['ann'])
  await agent.use('change_segment', { key: 'beta', environment: 'staging', promoteTo: 'default', reason })
  expect(await readShared()).toEqual(['ann', 'bob'])
  expect(agent.questions).toHaveLength(2)
})
