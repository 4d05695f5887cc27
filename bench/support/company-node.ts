import type { ChildProcess } from 'node:child_process'
import { buildServer } from '../../scripts/runtime.ts'
import { type NodeProcess, spawnMain, whenReady } from '../../test/support/cluster/launch.ts'
import { fiveFlags, flags, segments } from './company.ts'
import { onCore } from './wrk.ts'

const adminKey = 'the-admin-key-of-the-benchmark'
const meshKey = Buffer.alloc(32, 'benchmark').toString('base64')

/** The bundles of other checkouts. */
const programs = new Map<string, string>()

const experiment = { control: 'off', events: [{ name: 'purchase', kind: 'conversion', better: 'up' }] }

/** The flags by namespace. In `tested`, five of them have an experiment. */
const namespaces = {
  shop: flags,
  tested: flags.map((flag) => (fiveFlags.includes(flag) ? { ...flag, experiment } : flag)),
  five: fiveFlags,
}
export type Namespace = keyof typeof namespaces | `plain-${number}`

export interface Launch {
  /** The root of another checkout. */
  readonly root?: string | undefined
  readonly args?: readonly string[]
  readonly env?: NodeJS.ProcessEnv
}

export interface CompanyNode extends NodeProcess {
  readonly child: ChildProcess
  /** Returns the secret of a new key that evaluates, by default in production. */
  makeKey(namespace: Namespace, more?: object): Promise<string>
}

/** Starts an empty node on core 0 with keys in force, behind a proxy on the same machine. It ends with this process. */
export async function startGuardedNode({ root, args = [], env }: Launch = {}): Promise<CompanyNode> {
  const alone = ['--port', '0', '--multicast', 'off', '--data-dir', ':memory:', '--trust-proxy', '127.0.0.1']
  const secrets = { FLAGS_ADMIN_KEY: adminKey, FLAGS_MESH_KEY: meshKey }
  const child = spawnMain([...alone, '--mesh-port', '0', ...args], {
    within: onCore(0),
    root,
    program: root && programs.getOrInsertComputed(root, buildServer),
    env: { ...secrets, ...env },
  })
  process.once('exit', () => child.kill('SIGKILL'))
  const node = await whenReady(child)
  let keys = 0
  async function makeKey(namespace: Namespace, more = {}): Promise<string> {
    const key = { name: `service-${keys++}`, role: 'evaluate', namespaces: [namespace], environments: ['production'] }
    return (await send(node, 'POST', '/keys', { ...key, ...more })).secret as string
  }
  return { ...node, child, makeKey }
}

/** Starts such a node with the flags of the company. */
export async function startCompanyNode(launch?: Launch): Promise<CompanyNode> {
  const node = await startGuardedNode(launch)
  for (const [namespace, flags] of Object.entries(namespaces))
    await send(node, 'POST', `/import?namespace=${namespace}`, { flags, segments })
  return node
}

/** Sends a request as the administrator. Throws if it fails. */
export async function send(
  { url }: Pick<NodeProcess, 'url'>,
  method: string,
  path: string,
  body?: object,
): Promise<Record<string, unknown>> {
  const headers = { 'content-type': 'application/json', 'x-api-key': adminKey }
  const response = await fetch(url + path, { method, headers, body: JSON.stringify(body) })
  if (!response.ok) throw new Error(`${method} ${path} is answered with ${response.status}: ${await response.text()}`)
  return (await response.json()) as Record<string, unknown>
}
