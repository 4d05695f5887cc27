import { mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import type { UsualCompany } from '../../test/support/usual-company.ts'
import { usualCompany } from '../../test/support/usual-company.ts'
import { largeCompany, largest } from './company.ts'
import { ProbedNode } from './probed-node.ts'

const goalMs = 50

interface Operation {
  readonly parameters?: readonly { readonly name: string; readonly in: string }[]
  readonly requestBody?: { readonly content: Readonly<Record<string, { readonly example?: object }>> }
}

interface Call {
  readonly query?: Readonly<Record<string, string>>
  readonly body?: object
}

/** By operation. An error status means that the benchmark has measured only its rejection. */
export type Blocked = Record<string, { readonly status: number; readonly ms: number }>

/** Calls each operation of `/openapi.json` once, on a freshly started node, and measures how long it blocks. */
export async function measureOperations(folder: string): Promise<Blocked> {
  const company = usualCompany(largeCompany)
  const blocked: Blocked = {}
  let node = await ProbedNode.start(folder)
  async function measure(name: string, method: string, path: string, body?: object): Promise<string> {
    let [status, text] = [0, '']
    const ms = await node.blockedBy(async () => {
      const response = await node.request(method, path, body)
      const stream = response.headers.get('content-type')?.includes('event-stream') && response.body?.getReader()
      if (stream) await stream.read().then(() => stream.cancel())
      else text = await response.text()
      status = response.status
    })
    blocked[name] = { status, ms }
    return text
  }

  const { flags, segments } = company
  await measure('First import', 'POST', '/import', { flags, segments })
  await measure('First three-way import', 'POST', '/import?threeWay=true', { flags, segments })
  await measure('Unchanged three-way import', 'POST', '/import?threeWay=true', { flags, segments })
  // Reading the history and the audit log costs most after a long segment has been replaced.
  for (let upload = 0; upload < 5; upload++)
    await node.send('PUT', `/segments/customers-0?namespace=${largest.namespace}`, createSegment())
  await node.process.end('SIGTERM')
  node = await ProbedNode.start(folder, { isCold: true })
  await measure('First administrative request', 'GET', '/whoami')
  const { paths } = JSON.parse(await measure('GET /openapi.json', 'GET', '/openapi.json'))
  const operations = Object.entries<Record<string, Operation>>(paths)
    .flatMap(([path, methods]) =>
      Object.entries(methods).map(([method, operation]) => ({ path, method: method.toUpperCase(), ...operation })),
    )
    .toSorted((a, b) => rank(a) - rank(b))

  const flag = flags.find(({ namespace }) => namespace === largest.namespace)?.key ?? ''
  for (const { path, method, parameters = [], requestBody } of operations) {
    const name = `${method} ${path}`
    if (name in blocked) continue
    const [kind, key] = path.startsWith('/segments') ? ['segments', 'customers-0'] : ['flags', flag]
    const stored = await node.request('GET', `/${kind}/${key}?namespace=${largest.namespace}`)
    const resource = (await stored.json()) as { readonly version: string }
    const values: Readonly<Record<string, string>> = {
      ...largest,
      environment: 'acceptance',
      key,
      name: key,
      version: resource.version,
    }
    const scope = Object.entries(largest).filter(([name]) =>
      parameters.some((one) => one.name === name && one.in === 'query'),
    )
    const { query = Object.fromEntries(scope), body = Object.values(requestBody?.content ?? {})[0]?.example } =
      listCalls(company, flag, resource)[name] ?? {}
    const url = path.replace(/\{(\w+)\}/g, (_, part) => values[part] ?? 'none')
    await measure(name, method, `${url}?${new URLSearchParams(query)}`, body)
  }
  await node.process.end('SIGTERM')
  blocked['First import, at a peer'] = await measureAtPeer(folder, { flags, segments })
  console.table(blocked)
  for (const [name, { ms }] of Object.entries(blocked)) if (ms > goalMs) console.log(`${name} blocks for ${ms} ms`)
  return blocked
}

async function measureAtPeer(folder: string, document: object): Promise<Blocked[string]> {
  const writer = await ProbedNode.start(mkdtempSync(join(folder, 'writer-')))
  await writer.send('POST', '/flags', { key: 'first' })
  const peer = await ProbedNode.start(mkdtempSync(join(folder, 'peer-')), { joins: writer })
  // The response waits until the peer serves the import.
  const ms = await peer.blockedBy(() => writer.send('POST', '/import', document))
  await Promise.all([writer, peer].map((node) => node.process.end('SIGKILL')))
  return { status: 200, ms }
}

/** Reads come first. Writes that would make others fail come last. */
function rank({ method, path }: Record<'method' | 'path', string>): number {
  if (method === 'GET') return 0
  if (method === 'DELETE') return /freezes|protections/.test(path) ? 3 : 4
  return /environments|init|freezes|protections|key-patterns|rename|hooks/.test(path) ? 2 : 1
}

/** The operations whose example does not fit the company, or is much smaller than real use. */
function listCalls(
  { flags, segments }: UsualCompany,
  flagKey: string,
  resource: { readonly version: string },
): Readonly<Record<string, Call>> {
  const { namespace } = largest
  const { version } = resource
  const context = { targetingKey: 'user-1' }
  const own = flags.filter((flag) => flag.namespace === namespace)
  return {
    'GET /export': { query: {} },
    'GET /reports/diff': { query: { environments: 'staging,production' } },
    'GET /reports/changes': { query: { since: '2026-01-01T00:00:00Z' } },
    'POST /import': { query: {}, body: { flags, segments } },
    'POST /evaluate': { body: { flagKey, context } },
    'POST /guards/preview': { body: { query: 'errors', op: '>', limit: 1 } },
    'POST /whatif': { body: { key: flagKey, patch: { rolloutPercentage: 5 }, contexts: [context] } },
    'POST /undo': { body: { version } },
    // The example would make the node send messages to another host.
    'POST /hooks': { body: {} },
    'POST /flags/{key}/rollback': { body: { version } },
    'POST /segments/{key}/rollback': { body: { version } },
    'PUT /flags/{key}': { query: { namespace }, body: { ...resource, owner: 'bench' } },
    'PUT /segments/{key}': { body: createSegment() },
    'PATCH /flags': { body: Object.fromEntries(own.map(({ key }) => [key, { enabled: false }])) },
  }
}

function createSegment(): object {
  return { included: Array.from({ length: largeCompany.segmentUsers }, () => crypto.randomUUID()) }
}
