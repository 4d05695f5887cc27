import fc from 'fast-check'
import { expect, test } from 'vitest'
import { documents } from '../evaluation/arbitraries.ts'
import { inputCount } from '../support/input-count.ts'
import { adminKey, createGuardedTestbed, type GuardedTestbed } from './access-keys.ts'
import { fixed, pathOf } from './example-requests.ts'
import { rights } from './rights.ts'
import type { ReceivedResponse } from './testbed.ts'

/** Enough for different documents, and fast enough for each run of the tests. */
const numRuns = inputCount(3)

interface Document {
  readonly key: string
  readonly variations?: Readonly<Record<string, unknown>>
  readonly environments?: Readonly<Record<string, object>>
}

const secret = 'secret-customer'

/** Returns a flag with secrets in every setting of `production`. */
function withSecrets(flag: Document): Document {
  const variation = Object.keys(flag.variations ?? { on: true })[0] ?? ''
  const weights = [{ variation, weight: 10_000 }]
  // biome-ignore lint/suspicious/noThenProperty: the schema of guards
  const guards = [{ event: secret, against: variation, then: 'off' }]
  const schedule = [{ at: '2020-01-01T00:00:00Z', weights }]
  const rules = [{ id: secret, description: secret, if: { attribute: secret, op: 'in', values: [secret] } }]
  const production = {
    enabled: true,
    switchSchedule: [{ at: '2020-01-01T00:00:00Z', enabled: false }],
    offVariation: variation,
    overrides: { targetingKey: { [secret]: variation } },
    rules: rules.map((rule) => ({ ...rule, serve: { variation } })),
    fallthrough: { rollout: { salt: secret, bucketBy: secret, weights, schedule, guards } },
    prerequisites: [],
  }
  return { ...flag, environments: { ...flag.environments, production } }
}

/** Uses `production` in all ways that the responses of a node could show. */
async function useProduction(bed: GuardedTestbed, flags: readonly Document[]): Promise<void> {
  const author = await bed.makeKey({ name: secret, role: 'admin', environments: ['production'] })
  await bed.makeKey({ name: secret, role: 'read', environments: ['production'] })
  const context = { targetingKey: secret, [secret]: secret }
  for (const { key } of flags) {
    const sent = [
      await bed.as(author, 'POST', '/evaluate?environment=production', { flagKey: key, context }),
      await bed.as(author, 'POST', '/track?environment=production', { events: [{ event: secret, context }] }),
      await bed.as(author, 'PATCH', `/flags/${key}?environment=production&reason=${secret}`, { enabled: false }),
    ]
    expect(sent.filter(({ status }) => status >= 500)).toEqual([])
  }
  const grant = { claim: 'groups', value: secret, role: 'read', environments: ['production'] }
  await bed.as(adminKey, 'POST', '/grants', grant)
  await bed.as(adminKey, 'PUT', '/protections/production', { approvals: 1 })
  const [{ key } = { key: '' }] = flags
  await bed.as(adminKey, 'PATCH', `/flags/${key}?environment=production&propose=true&reason=${secret}`, {
    enabled: true,
  })
}

/** Returns what the key learns: everything except for versions, entity tags, times and the ids of requests. */
function learned({ status, text, headers }: Pick<ReceivedResponse, 'status' | 'text' | 'headers'>): readonly unknown[] {
  const ignored =
    /^(etag|date|content-length|x-request-id|retry-after|ratelimit|last-modified|flags-(version|write|on-disk))/
  const shown = Object.entries(headers).filter(([name]) => !ignored.test(name))
  const clean = (part: string) =>
    part
      // A slow machine gives a stream time for a heartbeat.
      .replaceAll(': still here\n\n', '')
      .replaceAll(/\d{4}-\d\d-\d\dT[\d:.]+Z/g, 'TIME')
      .replaceAll(/\b[0-9a-f]{8,}\b/g, 'ID')
      .replaceAll(/[\w-]{21,}/g, 'ID')
      .replaceAll(/\b\d{12,}\b/g, 'TIME')
      .replaceAll(/,"servedForMs":\d+/g, '')
      .replaceAll(/"requestId":"[^"]*"/g, 'REQUEST')
      // Evaluations count since the time of the version.
      .replaceAll(/(\d+ evaluations by |The event .{5,9} is arriving, but no application has evaluated)[^"]*/g, 'LACKS')
      // SDKs of LaunchDarkly need versions that are numbers.
      .replaceAll(/"(version|target|state|position)":(\d+|"[^"]*")/g, 'VERSION')
  // The audit log lists the entries of one write in a random order.
  const isLog = /"actor"|^\{"changes"/.test(text)
  const parts = clean(text).split(/(?=\{)/)
  const body = isLog ? parts.map((part) => part.replace(/[\]},]*$/, '')).sort() : parts
  return [status, body, clean(JSON.stringify(shown))]
}

const streams = /stream(ing|\/results)?$|\/ld\/(all|m?eval|m?ping|sdk\/stream)/
const requests = rights
  .filter(({ allowed }) => allowed.includes('one environment'))
  .flatMap(({ requests }) => Object.keys(requests))
  .filter((request) => !request.includes('/mcp') && !request.startsWith('POST /mesh'))

type Responses = Map<string, readonly unknown[]>

/** Sends all requests of a restricted key, and returns the responses by request. */
async function responsesOf(bed: GuardedTestbed, flag: Document): Promise<Responses> {
  const key = await bed.makeKey({ role: 'admin', environments: ['qa'], rateLimit: 0 })
  const isHidden = bed.catalog.ruleset.others('default').environments.has('production')
  const found: Responses = new Map()
  const send = async (request: string, url: string, body: unknown) => {
    const method = request.split(' ')[0] as 'GET'
    found.set(`${request} ${JSON.stringify(body)}`, learned(await bed.as(key, method, url, body)))
  }
  const versionOf = async (url: string) => {
    const { versions = [] } = (await bed.as(key, 'GET', `${url}/history`)).json as { versions?: { version: string }[] }
    return versions.at(-1)?.version ?? 'none'
  }
  const named = {
    flag: await versionOf(`/flags/${flag.key}`),
    segment: await versionOf('/segments/s0'),
    hook: 'x',
    key: 'x',
  }
  const mine = (text: string) =>
    text.replaceAll('team/vip', 'vip').replaceAll('vip', flag.key).replaceAll('friends', 's0')
  const urlOf = (request: string) => `${mine(pathOf(request, named))}?${fixed[request]?.query ?? ''}`
  await askTools(bed, { key, flag, found })
  for (const variation of ['on', 'off', 'blue']) {
    const patch = { variations: { [variation]: null } }
    await send('POST /whatif', '/whatif?environment=qa', { key: flag.key, patch, contexts: [] })
    await send('PATCH /flags', '/flags', { [flag.key]: patch })
    await send('PATCH /flags/:key', `/flags/${flag.key}`, patch)
  }
  for (const production of [null, {}, { enabled: true }, withSecrets(flag).environments?.production]) {
    const patch = { environments: { production } }
    await send('PATCH /flags/:key', `/flags/${flag.key}`, patch)
    await send('POST /whatif', '/whatif?environment=qa', { key: flag.key, patch, contexts: [] })
    await send('PUT /flags/:key', `/flags/${flag.key}`, { ...flag, ...patch })
    await send('POST /import', '/import', { flags: [{ ...flag, ...patch }] })
  }
  await send('PUT /flags/:key', `/flags/${flag.key}`, flag)
  await send('POST /import', '/import', { flags: [flag] })
  const others = requests.filter((request) => !streams.test(request))
  for (const request of others.toSorted((a, b) => Number(a.startsWith('DELETE')) - Number(b.startsWith('DELETE')))) {
    const { body } = fixed[request] ?? {}
    const sent = body === undefined || Buffer.isBuffer(body) ? undefined : JSON.parse(mine(JSON.stringify(body)))
    const isRead = /^(GET|DELETE)/.test(request)
    await send(request, urlOf(request), sent ?? (isRead ? undefined : {}))
  }
  await readStreams(bed, { key, flag, found, urlOf, isHidden })
  return found
}

interface Asking {
  readonly key: string
  readonly flag: Document
  readonly found: Responses
}

interface StreamOptions {
  readonly urlOf: (request: string) => string
  /** True if the node has the environment `production`. */
  readonly isHidden: boolean
}

/** Calls the tools for AI agents. */
async function askTools(bed: GuardedTestbed, { key, flag, found }: Asking): Promise<void> {
  const tools = {
    find_flags: { words: secret },
    get_flag: { key: flag.key },
    explain_value: { key: flag.key, context: { targetingKey: secret } },
    preview_change: { key: flag.key, patch: { variations: { on: null } }, environment: 'qa' },
    find_stale_flags: {},
    list_changes: {},
  }
  for (const [name, input] of Object.entries(tools)) {
    const call = { jsonrpc: '2.0', id: 1, method: 'tools/call', params: { name, arguments: input } }
    const headers = { accept: 'application/json, text/event-stream' }
    const response = await bed.as(key, 'POST', '/mcp', call, headers)
    expect([name, response.status]).toEqual([name, 200])
    const [, event = ''] = /^data: (.*)$/m.exec(response.text) ?? []
    found.set(`tool ${name}`, learned({ ...response, text: JSON.parse(event).result.content[0].text }))
  }
}

/** Reads the event streams of all protocols, until they tell of a new flag. Another environment changes before. */
async function readStreams(
  bed: GuardedTestbed,
  { key, flag, found, urlOf, isHidden }: Asking & StreamOptions,
): Promise<void> {
  for (const request of requests.filter((one) => streams.test(one))) {
    const [method = 'GET'] = request.split(' ')
    const { statusCode, headers, stream } = await bed.app
      .inject({
        method: method as 'GET',
        url: urlOf(request),
        headers: { 'x-api-key': key },
        ...(method !== 'GET' && { body: { key: 'ada' } }),
        payloadAsStream: true,
      })
      .then((response) => ({
        ...response,
        headers: response.headers,
        statusCode: response.statusCode,
        stream: response.stream(),
      }))
    let text = ''
    const readUntil = async (end: RegExp) => {
      for await (const part of stream.iterator({ destroyOnReturn: false })) {
        text += part
        if (statusCode !== 200 || end.test(text)) break
      }
    }
    if (statusCode === 200) {
      const url = `/flags/${flag.key}`
      // Streams tell each new version of a flag. Without `production`, an equal definition has one.
      const rules = [
        { description: `${found.size}`, if: { all: [] }, serve: { variation: Object.keys(flag.variations ?? {})[0] } },
      ]
      const changed = isHidden
        ? await bed.as(adminKey, 'PATCH', `${url}?environment=production`, { rules })
        : await bed.as(adminKey, 'PUT', url, (await bed.as(adminKey, 'GET', url)).json)
      expect(changed.status).toBe(200)
      // Otherwise the timing decides whether both writes share an event.
      if (request === 'GET /stream') await readUntil(/event: change/)
      if (request === 'GET /flag-stream') await readUntil(/"removed"/)
      await bed.as(adminKey, 'POST', '/flags', { key: `marker-${found.size}` })
    }
    await readUntil(/marker-|refetchEvaluation|event: ping/)
    stream.destroy()
    found.set(request, learned({ status: statusCode, headers, text }))
  }
}

test('a key for one environment gets the same results as from a node without the other environments', async () => {
  await fc.assert(
    fc.asyncProperty(documents, async ({ flags, segments }) => {
      const known = (flags as Document[]).map(({ environments: { production: _, ...others } = {}, ...flag }) => {
        return { ...flag, environments: { qa: {}, ...others } }
      })
      const beds = await Promise.all([createGuardedTestbed(), createGuardedTestbed()])
      for (const [index, bed] of beds.entries()) {
        const body = { flags: index === 0 ? known : known.map(withSecrets), segments }
        const { status, json } = await bed.as(adminKey, 'POST', '/import?skipInvalid=true', body)
        expect([status, json]).toEqual([200, expect.anything()])
      }
      const names = beds.map(({ catalog }) => catalog.ruleset.flags('default').map(({ key }) => key))
      fc.pre(names[0]?.length !== 0 && `${names[0]}` === `${names[1]}`)
      const imported = known.filter(({ key }) => names[0]?.includes(key))
      await useProduction(beds[1], imported)
      const flag = imported[0] as Document
      const [without, within] = [await responsesOf(beds[0], flag), await responsesOf(beds[1], flag)]
      expect(within).toEqual(without)
    }),
    // Shrinking takes minutes.
    { numRuns, endOnFailure: true },
  )
})
