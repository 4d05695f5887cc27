import { readFile } from 'node:fs/promises'
import type { InjectOptions } from 'fastify'
import { expect, test } from 'vitest'
import type { NewApiKey } from '../../src/catalog/access/api-keys.ts'
import { heavy } from '../support/heavy.ts'
import { adminKey, createGuardedTestbed, type GuardedTestbed } from './access-keys.ts'
import { contextBody, fixed, type Named, pathOf, type Sent } from './example-requests.ts'
import { type Content, contents, hidden, type Kind, kinds, rights, rightsAsMarkdown } from './rights.ts'
import { createTestbed } from './testbed.ts'

/** Texts that the flags, keys and webhooks of the test contain. A response with such a text shows that content. */
const marks: Readonly<Record<Content, string>> = {
  'user ids': 'grace',
  descriptions: 'why-we-have-it',
  authors: 'carol',
  'other environments': 'incident',
  'other namespaces': 'bank',
  'webhook URLs': 'in-the-url',
}

const keyOf: Readonly<Partial<Record<Kind, Partial<NewApiKey>>>> = {
  'stream token': { role: 'admin' },
  'browser key': { role: 'evaluate', browser: true },
  evaluate: { role: 'evaluate' },
  read: { role: 'read' },
  write: { role: 'write' },
  admin: { role: 'admin' },
  'one namespace': { role: 'admin', namespaces: ['default'] },
  'one environment': { role: 'admin', environments: ['qa'] },
}

interface Planted extends Named {
  /** Changes the flag in another environment. */
  change(): Promise<void>
}

async function plant({ as, makeKey }: GuardedTestbed): Promise<Planted> {
  const { 'user ids': id, descriptions: text, 'other environments': incident, 'other namespaces': bank } = marks
  const written = async (...request: [method: 'POST' | 'PATCH', url: string, body: object]) => {
    const { status, json } = await as(adminKey, ...request)
    expect([request, status]).toEqual([request, expect.toBeOneOf([200, 201])])
    return json as { version: string; id: string }
  }
  const segment = { key: 'friends', description: text, included: [`${id}-1`], if: listing(`${id}-2`) }
  const { version: segmentVersion } = await written('POST', '/segments', segment)
  await written('PATCH', '/segments/friends', { excluded: ['nobody'] })
  await written('POST', '/flags', {
    key: 'vip',
    description: text,
    owner: text,
    enabled: true,
    overrides: { targetingKey: { [`${id}-3`]: 'on' } },
    rules: [
      { description: text, if: { any: [{ segment: 'friends' }, listing(`${id}-4`)] }, serve: { variation: 'on' } },
    ],
    fallthrough: { variation: 'off' },
    experiment: { control: 'off', events: [{ name: 'buy', kind: 'conversion', better: 'up' }] },
    environments: { qa: { enabled: false }, production: { overrides: { targetingKey: { [`${incident}-1`]: 'on' } } } },
  })
  const { version } = await written('PATCH', '/flags/vip?environment=qa', { enabled: true })
  await written('POST', '/flags', { key: 'team/vip', enabled: true })
  const past = { lifecycle: 'temporary', expectedUntil: '2020-01-01T00:00:00Z' }
  await written('POST', `/flags?namespace=${bank}`, { key: bank, ...past, environments: { qa: {} } })
  await as(adminKey, 'GET', `/flags/${bank}/evaluate?namespace=${bank}&environment=qa`)
  await written('POST', '/keys', { name: bank, role: 'read', namespaces: [bank], environments: ['qa'] })
  const spare = { name: 'spare', role: 'read', namespaces: ['default'], environments: ['qa'] }
  await written('POST', '/grants', { claim: 'groups', value: bank, role: 'read', namespaces: [bank] })
  const hook = { url: `https://chat.example/${marks['webhook URLs']}`, events: ['flag.changed'] }
  const author = await makeKey({
    name: marks.authors,
    role: 'write',
    namespaces: ['default'],
    environments: ['production'],
  })
  let isOn = true
  const planted = {
    flag: version,
    segment: segmentVersion,
    hook: (await written('POST', '/hooks', hook)).id,
    key: (await written('POST', '/keys', spare)).id,
    async change() {
      isOn = !isOn
      const url = `/flags/vip?environment=production&reason=${incident}`
      expect((await as(author, 'PATCH', url, { enabled: isOn })).status).toBe(200)
    },
  }
  await planted.change()
  return planted
}

function listing(...values: string[]): object {
  return { attribute: 'targetingKey', op: 'in', values }
}

/** What depends on the key that asks, or on what the test planted. */
async function sentBy(
  kind: Kind,
  request: string,
  planted: Planted,
  read: (url: string) => Promise<unknown>,
): Promise<Sent> {
  switch (request) {
    case 'POST /flags/:key/history/:version/reason':
    case 'POST /segments/:key/history/:version/reason':
      return { body: { reason: 'because' } }
    case 'POST /flags/:key/rollback':
      return { body: { version: planted.flag } }
    case 'POST /segments/:key/rollback':
      return { body: { version: planted.segment } }
    case 'POST /keys':
      return { body: { name: 'new', ...keyOf[kind], role: 'read' } }
    // What the key reads, it may write back.
    case 'POST /import':
      return { body: await read('/export') }
    case 'PUT /flags/:key':
      return { body: await read('/flags/vip') }
    case 'PUT /segments/:key':
      return { body: await read('/segments/friends') }
    default:
      return fixed[request] ?? {}
  }
}

/** The first event of a stream after a change. */
async function firstEvent(
  { app }: GuardedTestbed,
  change: () => Promise<void>,
  request: Pick<InjectOptions, 'method' | 'url' | 'headers' | 'body'>,
) {
  const response = await app.inject({ ...request, payloadAsStream: true })
  const stream = response.stream()
  let text = ''
  if (response.statusCode === 200) await change()
  for await (const part of stream) {
    text += part
    if (response.statusCode === 200 && /vip|refetchEvaluation|event: ping/.test(text)) break
  }
  return { status: response.statusCode, headers: response.headers, text }
}

type Credential = Kind | 'expired key' | 'revoked key'

async function secretOf(credential: Credential, { as, makeKey, catalog }: GuardedTestbed): Promise<string | undefined> {
  if (credential === 'no key') return undefined
  if (credential === 'expired key') return makeKey({ role: 'admin', expiresAt: '2020-01-01T00:00:00Z' })
  if (credential !== 'revoked key') return makeKey(keyOf[credential] ?? {})
  const secret = await makeKey({ name: 'revoked', role: 'admin' })
  const { id } = catalog.keys.list().find(({ name }) => name === 'revoked') ?? { id: '' }
  expect((await as(adminKey, 'DELETE', `/keys/${id}`)).status).toBe(204)
  return secret
}

test.each<Credential>([...kinds, 'expired key', 'revoked key'])(
  '%s: every request is answered as the table of rights says',
  heavy,
  async (credential) => {
    const bed = await createGuardedTestbed()
    const planted = await plant(bed)
    const secret = await secretOf(credential, bed)
    const kind = credential === 'expired key' || credential === 'revoked key' ? 'no key' : credential
    const isToken = kind === 'stream token'
    const { json } = isToken
      ? await bed.as(secret ?? '', 'POST', '/ofrep/v1/evaluate/flags', contextBody)
      : { json: {} }
    const token = /token=[^"&]+/.exec(JSON.stringify(json))?.[0]
    const headers: Record<string, string> = secret === undefined || isToken ? {} : { 'x-api-key': secret }
    const read = async (url: string) => (await bed.send('GET', url, undefined, headers)).json
    const all = rights.flatMap(({ allowed, requests }) =>
      Object.entries(requests).map(([request, shows]) => ({ request, allowed, shows })),
    )
    // Sends deletions last, because other requests need the deleted objects.
    const inOrder = all.sort((a, b) => Number(a.request.startsWith('DELETE')) - Number(b.request.startsWith('DELETE')))
    const [found, expected]: [string[], string[]] = [[], []]
    for (const { request, allowed, shows } of inOrder) {
      const { query, body } = await sentBy(kind, request, planted, read)
      const url = `${pathOf(request, planted)}?${[query, allowed !== kinds && token].filter(Boolean).join('&')}`
      const method = request.split(' ')[0] as 'GET'
      const type: Record<string, string> = Buffer.isBuffer(body) ? { 'content-type': 'application/octet-stream' } : {}
      const response = /stream(ing|\/results)?$|\/ld\/(all|m?eval|m?ping|sdk\/stream)/.test(request)
        ? await firstEvent(bed, planted.change, { method, url, headers, ...(method !== 'GET' && { body: {} }) })
        : await bed.send(method, url, body ?? (method === 'GET' || method === 'DELETE' ? undefined : {}), {
            ...headers,
            ...type,
          })
      const said = `${response.text} ${JSON.stringify(response.headers)}`
      const seen = contents.filter((content) => said.includes(marks[content]))
      const isRejected = response.status === 401 || response.status === 403
      const outcome = isRejected || response.status >= 500 ? response.status : 'answered'
      // SDKs of LaunchDarkly retry only after 503, and the node cannot know whether a key is revoked or new.
      const isUnknown = secret !== undefined && kind === 'no key'
      const isRetried =
        request.includes(' /ld/') && (isUnknown || (request.includes('/:id') && headers['x-api-key'] === undefined))
      const rejection = isRetried ? 503 : kind === 'no key' || isToken ? 401 : 403
      const shown = allowed.includes(kind) ? shows.filter((one) => !hidden[kind].includes(one)) : []
      found.push([request, outcome, ...seen].join(', '))
      expected.push([request, allowed.includes(kind) ? 'answered' : rejection, ...shown].join(', '))
    }
    expect(found).toEqual(expected)
  },
)

test('the table of rights names every route', async () => {
  const { routes } = await createTestbed()
  const named = rights.flatMap(({ requests }) => Object.keys(requests))
  expect(named.sort()).toEqual(routes.map(({ method, url }) => `${method} ${url}`).sort())
})

test('the documentation has the table of rights', async () => {
  expect(await readFile('docs/reference/security.md', 'utf8')).toContain(rightsAsMarkdown())
})
