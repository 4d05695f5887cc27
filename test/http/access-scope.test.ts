import { expect, onTestFinished, test } from 'vitest'
import type { Flag } from '../../src/evaluation/model/model.ts'
import { adminKey, createGuardedTestbed } from './access-keys.ts'

async function createTwoTeams() {
  const bed = await createGuardedTestbed()
  for (const namespace of ['a', 'b', 'default']) {
    const flag = { key: 'f', enabled: true, environments: { qa: { enabled: false }, production: { enabled: true } } }
    expect((await bed.as(adminKey, 'POST', `/flags?namespace=${namespace}`, flag)).status).toBe(201)
    expect((await bed.as(adminKey, 'POST', `/segments?namespace=${namespace}`, { key: 's' })).status).toBe(201)
  }
  return bed
}

test('a key confined to one namespace implies it', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'read', namespaces: ['b'] })
  expect((await as(secret, 'GET', '/flags/f')).json).toMatchObject({ namespace: 'b' })
  expect((await as(secret, 'GET', '/export')).json).toMatchObject({
    flags: [{ namespace: 'b' }],
    segments: [{ namespace: 'b' }],
  })
})

test('a key for several namespaces must select one, but exports contain all of them', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'read', namespaces: ['b', 'a'] })
  expect((await as(secret, 'GET', '/flags/f')).status).toBe(403)
  expect((await as(secret, 'GET', '/flags/f?namespace=a')).json).toMatchObject({ namespace: 'a' })
  const exported = (await as(secret, 'GET', '/export')).json as { flags: { namespace: string }[] }
  expect(exported.flags.map((flag) => flag.namespace).sort()).toEqual(['a', 'b'])
  const warned = async (key: string, query = '') =>
    (await as(key, 'GET', `/export${query}`)).headers['flags-warning'] as string | undefined
  expect(await warned(secret)).toBe('the export contains only the namespaces b, a of the API key')
  expect(await warned(secret, '?namespace=a')).toBeUndefined()
  const qa = await makeKey({ role: 'read', environments: ['qa'] })
  expect(await warned(qa, '?namespace=a')).toBe('the export contains only the environments qa of the API key')
  expect(await warned(adminKey)).toBeUndefined()
})

test('OFREP reads namespace and environment from the query, headers or the key, within its restrictions', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'evaluate', namespaces: ['a'], environments: ['qa'] })
  const evaluate = (query: string, headers = {}) =>
    as(secret, 'POST', `/ofrep/v1/evaluate/flags/f${query}`, { context: {} }, headers)
  expect((await evaluate('')).json).toMatchObject({ key: 'f', reason: 'DISABLED' })
  expect((await evaluate('', { 'flags-namespace': 'a', 'flags-environment': 'qa' })).status).toBe(200)
  expect((await evaluate('', { 'flags-namespace': 'b' })).status).toBe(403)
  expect((await evaluate('', { 'flags-environment': 'production' })).status).toBe(403)
  expect((await evaluate('?namespace=b')).status).toBe(403)
  expect((await evaluate('?namespace=a', { 'flags-namespace': 'b' })).status).toBe(200)
  expect((await evaluate('?namespace=a&namespace=b')).status).toBe(400)
})

test('evaluations in another environment than that of the key are rejected on every route', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'read', environments: ['qa', 'staging'] })
  for (const url of ['/flags/f/evaluate', '/features', '/ruleset', '/flags/f/audit', '/flags/f']) {
    expect([url, (await as(secret, 'GET', `${url}?environment=production`)).status]).toEqual([url, 403])
    expect([url, (await as(secret, 'GET', `${url}?environment=qa`)).status]).toEqual([url, 200])
  }
  expect((await as(secret, 'GET', '/flags/f/evaluate')).status).toBe(403)
  expect((await as(secret, 'POST', '/evaluate?environment=production', { flagKey: 'f' })).status).toBe(403)
})

test('no response shows the settings of an environment that the key is not for', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'write', environments: ['qa', 'staging'] })
  for (const url of ['/flags', '/flags/f', '/export', '/flags/f/audit?environment=qa']) {
    const response = await as(secret, 'GET', url)
    expect([url, response.status]).toEqual([url, 200])
    expect(response.text).toContain('"qa"')
    expect(response.text).not.toContain('production')
  }
  const patched = await as(secret, 'PATCH', '/flags/f', { environments: { qa: { enabled: true } } })
  expect(patched.json).toMatchObject({ environments: { qa: { enabled: true } } })
  expect(patched.text).not.toContain('production')
})

test('a key confined to an environment changes that environment and nothing else', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'write', environments: ['qa'] })
  const before = (await as(adminKey, 'GET', '/flags/f')).json as { version: string }
  const rejected = [
    ['PATCH', '/flags/f', { environments: { production: { enabled: false } } }],
    ['PATCH', '/flags/f', { enabled: false }],
    ['PATCH', '/flags/f', { description: 'x' }],
    ['PATCH', '/flags/f', { environments: { qa: { enabled: true }, production: { enabled: false } } }],
    ['PUT', '/flags/f', { enabled: false }],
    ['DELETE', '/flags/f', undefined],
    ['POST', '/flags', { key: 'g' }],
    ['POST', '/flags/f/rollout', { percentage: 10 }],
    ['POST', '/flags/f/rollout', { percentage: 10, environment: 'production' }],
    ['POST', '/segments', { key: 't' }],
    ['DELETE', '/segments/s', undefined],
    ['POST', '/import?mode=replace', { flags: [] }],
    ['POST', '/import', { flags: [{ key: 'g' }] }],
  ] as const
  for (const [method, url, body] of rejected) {
    const response = await as(secret, method, url, body)
    expect([method, url, body, response.status]).toEqual([method, url, body, 403])
  }
  expect((await as(adminKey, 'GET', '/flags/f')).json).toEqual(before)
  expect((await as(secret, 'POST', '/flags/f/rollout', { percentage: 10, environment: 'qa' })).status).toBe(200)
  expect((await as(secret, 'PATCH', '/flags/f', { environments: { qa: { enabled: true } } })).status).toBe(200)
})

test('a PUT with a key for one environment replaces what the key sees, and keeps the other environments', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'write', environments: ['qa'] })
  const { environments: before } = (await as(adminKey, 'GET', '/flags/f')).json as Flag
  const exported = (await as(secret, 'GET', '/export?namespace=default')).json as { flags: [Flag] }
  const { environments: own, ...shared } = exported.flags[0]
  expect(own).toEqual({ qa: { enabled: false } })
  for (const method of ['PUT', 'POST'] as const) {
    expect((await as(secret, 'PATCH', '/flags/f', { environments: own })).status).toBe(200)
    const [url, body] = method === 'PUT' ? ['/flags/f', shared] : ['/import', { flags: [shared] }]
    expect((await as(secret, method, url, body)).status).toBe(200)
    const { environments: after } = (await as(adminKey, 'GET', '/flags/f')).json as Flag
    expect({ ...after, qa: undefined }).toEqual({ ...before, qa: undefined })
    expect(after?.qa).toBeUndefined()
  }
})

test('a key for one namespace cannot reach another one through the body', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'write', namespaces: ['a'] })
  const before = (await as(adminKey, 'GET', '/export')).json
  const documents = [
    { flags: [{ key: 'f', namespace: 'b', enabled: false }] },
    {
      flags: [
        { key: 'new', namespace: 'a' },
        { key: 'new', namespace: 'b' },
      ],
    },
    { segments: [{ key: 's', namespace: 'b' }] },
  ]
  for (const document of documents) {
    for (const mode of ['merge', 'replace']) {
      expect((await as(secret, 'POST', `/import?mode=${mode}`, document)).status).toBe(403)
    }
  }
  expect((await as(secret, 'POST', '/flags', { key: 'g', namespace: 'b' })).status).toBe(422)
  expect((await as(adminKey, 'GET', '/export')).json).toEqual(before)
  const exported = (await as(secret, 'GET', '/export')).json
  expect((await as(secret, 'POST', '/import?mode=replace', exported)).status).toBe(200)
})

test('a header opens no stream that the query would not', async () => {
  const { app, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'evaluate', namespaces: ['a', 'b'] })
  await app.listen({ host: '127.0.0.1', port: 0 })
  const { port } = app.server.address() as { port: number }
  const stop = new AbortController()
  onTestFinished(() => stop.abort())
  const headers = { 'x-api-key': secret, 'flags-namespace': 'a' }
  const response = await fetch(`http://127.0.0.1:${port}/ofrep/v1/stream`, { headers, signal: stop.signal })
  const reader = response.body?.pipeThrough(new TextDecoderStream()).getReader() as ReadableStreamDefaultReader<string>
  const change = (namespace: string) =>
    app.inject({
      method: 'POST',
      url: `/flags?namespace=${namespace}`,
      payload: { key: `new-${namespace}` },
      headers: { 'x-api-key': adminKey },
    })
  let heard = ''
  const hear = async (events: number) => {
    while (heard.split('event: message').length - 1 < events) heard += (await reader.read()).value
  }
  await hear(1)
  await change('default')
  await change('a')
  await hear(2)
  const last = heard.split('id: ').at(-1)?.split('\n')[0]
  expect(last).toBe(
    (await app.inject({ url: '/features?namespace=a', headers: { 'x-api-key': adminKey } })).headers['flags-version'],
  )
})

test('each key has its own bulk ETag, because the response has its stream token, and new keys leave it alone', async () => {
  const { as, makeKey } = await createTwoTeams()
  const etagFor = async (secret: string) => {
    const body = { context: { targetingKey: 'u' } }
    const response = await as(secret, 'POST', '/ofrep/v1/evaluate/flags?namespace=a&environment=qa', body)
    expect(response.status).toBe(200)
    return response.headers.etag
  }
  const views = [{}, { namespaces: ['a'] }, { environments: ['qa'] }, { namespaces: ['a'], environments: ['qa'] }]
  const tags = []
  for (const view of views) {
    const one = await makeKey(view)
    const tag = await etagFor(one)
    tags.push(tag, await etagFor(await makeKey({ ...view, name: 'new' })))
    expect(await etagFor(one)).toBe(tag)
  }
  expect(new Set(tags).size).toBe(2 * views.length)
})

test('a key for one environment can import its own export, and a dry run shows nothing about other environments', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  const environments = { qa: { enabled: true }, production: { overrides: { targetingKey: { carol: 'on' } } } }
  await as(adminKey, 'POST', '/flags', { key: 'search', environments })
  await as(adminKey, 'POST', '/flags', { key: 'live', environments: { production: { enabled: true } } })
  const before = (await as(adminKey, 'GET', '/export')).json
  const secret = await makeKey({ role: 'write', environments: ['qa'] })
  const exported = (await as(secret, 'GET', '/export')).json as { flags: Record<string, unknown>[] }
  for (const query of ['?dryRun=true', '', '?mode=replace']) {
    const { status, json, text } = await as(secret, 'POST', `/import${query}`, exported)
    expect([query, status, text.includes('carol')]).toEqual([query, 200, false])
    expect(json).toMatchObject({ flags: { created: 0, updated: 0, unchanged: 2, deleted: 0 } })
  }
  expect((await as(adminKey, 'GET', '/export')).json).toEqual(before)
  const forbidden = [
    { flags: [{ ...exported.flags[1], enabled: true }] },
    { flags: [{ key: 'search', environments: { production: { enabled: true } } }] },
    { flags: [{ key: 'new' }] },
  ]
  for (const document of forbidden) {
    for (const query of ['?dryRun=true', '']) {
      const { status, text } = await as(secret, 'POST', `/import${query}`, document)
      expect([query, status, text.includes('carol')]).toEqual([query, 403, false])
    }
  }
  expect((await as(secret, 'POST', '/import?dryRun=true&mode=replace', { flags: [exported.flags[0]] })).status).toBe(
    403,
  )
})

test('a key for the environment default changes no environment that inherits from it', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  const secret = await makeKey({ role: 'write', environments: ['default'] })
  const turnOff = () => as(secret, 'PATCH', '/flags/sale', { enabled: false })
  await as(adminKey, 'POST', '/flags', { key: 'sale', enabled: true })
  expect((await turnOff()).status).toBe(200)
  await as(adminKey, 'PATCH', '/flags/sale', { enabled: true })
  await as(adminKey, 'POST', '/flags', { key: 'search', environments: { production: {} } })
  for (const request of [
    turnOff(),
    as(secret, 'PATCH', '/flags/sale?environment=default', { enabled: false }),
    as(secret, 'POST', '/flags/sale/rollout', { percentage: 10 }),
    as(secret, 'POST', '/import?dryRun=true', { flags: [{ key: 'sale', enabled: false }] }),
    as(secret, 'POST', '/import', { flags: [{ key: 'sale', enabled: false }] }),
  ])
    expect(await request).toMatchObject({
      status: 403,
      json: { detail: expect.stringContaining('another environment') },
    })
  expect((await as(adminKey, 'GET', '/flags/sale/evaluate?environment=production')).json).toMatchObject({
    enabled: true,
  })
  await as(adminKey, 'PATCH', '/flags/sale?environment=production', { enabled: true })
  expect((await turnOff()).status).toBe(200)
  expect((await as(adminKey, 'GET', '/flags/sale/evaluate?environment=production')).json).toMatchObject({
    enabled: true,
  })
})

test('a rollback with a key for one environment leaves the others as they are', async () => {
  const { as, makeKey } = await createGuardedTestbed()
  const flag = { key: 'f', environments: { qa: { enabled: true }, production: { enabled: true } } }
  const { version } = (await as(adminKey, 'POST', '/flags', flag)).json as { version: string }
  for (const environment of ['qa', 'production'])
    await as(adminKey, 'PATCH', `/flags/f?environment=${environment}`, { enabled: false })
  const secret = await makeKey({ role: 'write', environments: ['qa'] })
  expect((await as(secret, 'POST', '/flags/f/rollback', { version })).status).toBe(200)
  expect((await as(adminKey, 'GET', '/flags/f')).json).toMatchObject({
    environments: { qa: { enabled: true }, production: { enabled: false } },
  })
})

test('a preview says nothing about a circle of references in a hidden environment', async () => {
  const { as, makeKey } = await createTwoTeams()
  const secret = await makeKey({ role: 'read', namespaces: ['a'], environments: ['qa'] })
  const toF = { prerequisites: [{ flag: 'f', variations: ['on'] }] }
  await as(adminKey, 'POST', '/flags?namespace=a', { key: 'g', environments: { production: toF } })
  const patch = { prerequisites: [{ flag: 'g', variations: ['on'] }] }
  const preview = (key: string) =>
    as(key, 'POST', '/whatif?namespace=a&environment=qa', { key: 'f', patch, contexts: [] })
  expect((await preview(adminKey)).json).toMatchObject({ fault: expect.stringContaining('refers back to this one') })
  expect((await preview(secret)).json).not.toHaveProperty('fault')
})
