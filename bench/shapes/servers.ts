import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { join } from 'node:path'
import { until } from '../../test/support/cluster/until.ts'
import { flags } from '../support/company.ts'
import { type CompanyNode, send, startCompanyNode, startGuardedNode } from '../support/company-node.ts'
import { startOnNodeCore } from '../support/sides.ts'
import type { Server } from './shapes.ts'
import { plainSizes } from './shapes.ts'

/** A running server. Bare servers have no keys. */
export type Running = Pick<CompanyNode, 'url' | 'pid'> &
  Partial<Pick<CompanyNode, 'makeKey'>> & { readonly threads?: number }

export function isBare(server: Server | undefined): boolean {
  return server?.startsWith('http') ?? false
}

const [certFile, keyFile] = ['cert', 'key'].map((kind) =>
  join(import.meta.dirname, `../../test/http/fixtures/first.${kind}.pem`),
) as [string, string]

const keepConnections = ['--idle-seconds', '600']

/** Starts a server on core 0. `root` is the checkout of a node. */
export function startServer(server: Server, root?: string): Promise<Running> {
  const starts: Record<Server, () => Promise<Running>> = {
    http: () => startBare(),
    https: () => startBare('--cert', certFile, '--key', keyFile),
    httpThreads: async () => ({ ...(await startBare('--threads', '2')), threads: 2 }),
    node: () => startEdited(root),
    sizes: () => startWithSizes(root),
    workers: () => withWorkers((args) => startEdited(root, args)),
    tls: () => startCompanyNode({ root, args: ['--tls-cert', certFile, '--tls-key', keyFile] }),
    traced: () => startTraced(root),
    tracedWorkers: () => withWorkers((args) => startTraced(root, args)),
    // Nodes of their own, because their changes discard the caches of other shapes.
    streams: () => startCompanyNode({ root, args: keepConnections }),
    streamsWorkers: () => withWorkers((args) => startCompanyNode({ root, args: [...args, ...keepConnections] })),
    isolated: () => startIsolated(root),
  }
  return starts[server]()
}

async function withWorkers(start: (args: readonly string[]) => Promise<Running>): Promise<Running> {
  return { ...(await start(['--workers', '2'])), threads: 2 }
}

async function startBare(...args: string[]): Promise<Running> {
  const { origin: url, pid, child } = await startOnNodeCore('bare', ['bare-server.ts', ...args])
  process.once('exit', () => child.kill('SIGKILL'))
  return { url, pid }
}

/** One import gives all flags the same version, which would compress better than real flags. */
async function startEdited(root: string | undefined, args: readonly string[] = []): Promise<Running> {
  const node = await startCompanyNode({ root, args })
  for (const namespace of ['shop', 'tested'])
    for (const { key } of flags) await send(node, 'PATCH', `/flags/${key}?namespace=${namespace}`, { owner: 'growth' })
  return node
}

async function startWithSizes(root: string | undefined): Promise<Running> {
  const node = await startGuardedNode({ root, args: keepConnections })
  for (const length of plainSizes) {
    const settings = { rolloutPercentage: 50, environments: { production: { enabled: true } } }
    const plain = Array.from({ length }, (_, index) => ({ key: `flag-${index}`, ...settings }))
    await send(node, 'POST', `/import?namespace=plain-${length}`, { flags: plain })
  }
  return node
}

async function startTraced(root: string | undefined, args: readonly string[] = []): Promise<Running> {
  const collector = createServer((request, response) => request.resume().on('end', () => response.end('{}')))
  await once(collector.listen(0, '127.0.0.1'), 'listening')
  const env = {
    OTEL_EXPORTER_OTLP_ENDPOINT: `http://127.0.0.1:${(collector.address() as AddressInfo).port}`,
    OTEL_LOGS_EXPORTER: 'none',
    OTEL_TRACES_SAMPLER: 'parentbased_traceidratio',
    OTEL_TRACES_SAMPLER_ARG: '0.01',
  }
  return startCompanyNode({ root, args, env })
}

/** Starts a mesh of two nodes, and kills one. */
async function startIsolated(root: string | undefined): Promise<Running> {
  const peer = await startGuardedNode({ root })
  const seed = String(peer.log.find(({ msg }) => msg === 'listening')?.mesh)
  const node = await startCompanyNode({ root, args: ['--seeds', seed] })
  await peer.end('SIGKILL')
  const headers = { 'x-api-key': await node.makeKey('shop') }
  const isStale = async () => (await fetch(`${node.url}/flags/none/evaluate`, { headers })).headers.has('flags-stale')
  await until('the node is isolated', async () => (await isStale()) || null, 120_000)
  return node
}
