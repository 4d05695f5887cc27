import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { type IncomingMessage, request } from 'node:http'
import { join } from 'node:path'
import type { Readable } from 'node:stream'
import { text } from 'node:stream/consumers'
import { freeTcpPort, freeUdpPort } from '../../../scripts/cluster/free-ports.ts'
import { ask } from '../../support/cluster/api.ts'
import { builtServer } from '../../support/cluster/built-server.ts'
import { type NodeProcess, whenReady } from '../../support/cluster/launch.ts'
import { type Ended, makeDirectory, spawnForTest, uniqueCluster } from '../../support/cluster/node-process.ts'
import { cdnNetwork, createProxy } from '../../support/cluster/reverse-proxy.ts'

/** Another build of the server, to see what the rehearsal finds in it. */
const program = process.env.REHEARSAL_PROGRAM ?? builtServer

interface Visit {
  /** An address in 127.0.0.0/8, all of which are loopback on Linux. */
  readonly from: string
  readonly key: string
  readonly method?: string
  readonly headers?: Readonly<Record<string, string>>
  readonly body?: unknown
}

/** Starts three nodes with the settings of the container behind a proxy. `whenOver` receives what ends them. */
export async function startCompany(proxyName: string, whenOver: (end: () => unknown) => void) {
  const adminKey = randomBytes(24).toString('hex')
  const places: { readonly port: number; readonly meshPort: number }[] = []
  for (let i = 0; i < 3; i++) places.push({ port: await freeTcpPort(), meshPort: await freeUdpPort() })
  const ports = places.map(({ port }) => port)
  const proxy = await createProxy(
    proxyName,
    ports.map((port) => `127.0.0.1:${port}`),
    makeDirectory(whenOver),
  )
  whenOver(proxy.stop)
  const settings = {
    ...containerSettings(),
    FLAGS_HOST: '127.0.0.1',
    // `auto` would start no worker on one core, and dozens on a large machine.
    FLAGS_WORKERS: '2',
    FLAGS_ADMIN_KEY: adminKey,
    FLAGS_MESH_KEY: randomBytes(32).toString('base64'),
    FLAGS_CLUSTER: uniqueCluster(),
    FLAGS_MULTICAST: 'off',
    FLAGS_SEEDS: places.map(({ meshPort }) => `127.0.0.1:${meshPort}`).join(),
    FLAGS_PUBLIC_URL: proxy.url,
    FLAGS_TRUST_PROXY: `127.0.0.1,${cdnNetwork}`,
  }

  /** Starts a node with an empty disk. */
  function startNode(index: number, args: readonly string[] = []): Promise<NodeProcess> {
    const { port, meshPort } = places[index] as (typeof places)[number]
    const own = { FLAGS_PORT: `${port}`, FLAGS_MESH_PORT: `${meshPort}`, FLAGS_DATA_DIR: makeDirectory(whenOver) }
    return whenReady(spawnForTest(args, { program, env: { ...settings, ...own } }, whenOver))
  }

  const nodes: (NodeProcess | undefined)[] = await Promise.all(places.map((_, index) => startNode(index)))
  await proxy.start()
  const running = () => nodes.filter((node) => node !== undefined)

  return {
    proxy,
    adminKey,
    running,
    /** The addresses of the nodes behind the proxy. */
    urls: ports.map((port) => `http://127.0.0.1:${port}`),

    async endNode(index: number, signal: 'SIGTERM' | 'SIGKILL'): Promise<number | null | undefined> {
      const node = nodes[index]
      nodes[index] = undefined
      return node?.end(signal)
    },

    async addNode(index: number, args: readonly string[] = []): Promise<void> {
      nodes[index] = await startNode(index, args)
    },

    /** Runs the command line of an operator, through the proxy. */
    async command(...args: readonly string[]): Promise<Ended> {
      const env = { FLAGS_URL: proxy.url, FLAGS_API_KEY: adminKey }
      const child = spawnForTest(args, { program, env }, whenOver)
      const [out, err, [code]] = await Promise.all([
        text(child.stdout as Readable),
        text(child.stderr as Readable),
        once(child, 'close'),
      ])
      return { code, out, err }
    },

    /** Sends a request of an operator through the proxy. */
    call: (method: string, path: string, body?: unknown) => ask(proxy, method, path, body, adminKey),

    /** Sends a request through the proxy from another address. */
    async visit(path: string, { from, key, headers, body, method = body ? 'POST' : 'GET' }: Visit) {
      const all = { ...headers, authorization: key, ...(body !== undefined && { 'content-type': 'application/json' }) }
      const sent = request(proxy.url + path, { method, headers: all, localAddress: from, agent: false })
      sent.end(JSON.stringify(body))
      const [response] = (await once(sent, 'response')) as [IncomingMessage]
      return { status: response.statusCode, text: await text(response) }
    },
  }
}

export type Company = Awaited<ReturnType<typeof startCompany>>

/** Returns the settings of the image. */
function containerSettings(): Record<string, string> {
  const image = readFileSync(join(import.meta.dirname, '../../../Dockerfile.arm64'), 'utf8')
  return Object.fromEntries([...image.matchAll(/^ +(FLAGS_\w+)=(\S+)/gm)].map(([, name, value]) => [name, value]))
}
