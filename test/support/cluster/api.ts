import { setTimeout as delay } from 'node:timers/promises'
import type { NodeProcess } from './launch.ts'
import { metricsOf, sampleOf } from './metrics.ts'
import { until } from './until.ts'

export interface ReceivedResponse {
  readonly status: number
  readonly body: Record<string, unknown>
}

/** Sends a request to a node, with the API key if one is given. Returns null if the node does not answer. */
export async function ask(
  node: Pick<NodeProcess, 'url'>,
  method: string,
  path: string,
  body?: unknown,
  key?: string,
): Promise<ReceivedResponse | null> {
  try {
    const response = await fetch(`${node.url}/api/v1${path}`, {
      method,
      headers: {
        ...(body !== undefined && { 'content-type': 'application/json' }),
        ...(key !== undefined && { 'x-api-key': key }),
      },
      ...(body !== undefined && { body: JSON.stringify(body) }),
    })
    const text = await response.text()
    return { status: response.status, body: text === '' ? {} : JSON.parse(text) }
  } catch {
    return null
  }
}

export interface MeshMember {
  readonly region?: string | null
  readonly roundTripMs?: number | null
  readonly id: string
  readonly address: string
  readonly url: string
  readonly state: string
  readonly lastSeenMs: number | null
}

export interface MeshResponse {
  readonly self: { readonly id: string }
  readonly members: readonly MeshMember[]
  readonly ruleset: { readonly root: string; readonly flags: number }
}

/** Returns `GET /mesh` of a running node. */
export async function meshOf(node: NodeProcess, key?: string): Promise<MeshResponse> {
  const response = await ask(node, 'GET', '/mesh', undefined, key)
  if (response?.status !== 200) throw new Error(`${node.url} does not tell its mesh`)
  return response.body as unknown as MeshResponse
}

/**
 * Returns the root hash of a node's ruleset. Cheaper for the node than `GET /mesh`. Waits while the node does not trust
 * its clock, which happens on busy machines.
 */
export async function rootOf(node: NodeProcess): Promise<string> {
  let last: ReceivedResponse | null = null
  const answered = await until(`${node.url} is well`, async () => {
    last = await ask(node, 'GET', '/health')
    return last?.status === 200 ? last : null
  }).catch((error: Error) => {
    throw new Error(`${error.message}. Last answer: ${JSON.stringify(last)}`)
  })
  return String(answered.body.root)
}

/** Returns a metric without labels. */
export async function metric(node: NodeProcess, name: string): Promise<number> {
  return sampleOf(await metricsOf(node.url), name)
}

/** Waits until all nodes see each other and hold the same ruleset. Returns its root hash. */
export function convergence(nodes: readonly NodeProcess[], key?: string, deadlineMs?: number): Promise<string> {
  return until(
    `${nodes.length} nodes see each other and hold one ruleset`,
    async () => {
      const views = await Promise.all(nodes.map((node) => meshOf(node, key)))
      const seesAll = ({ self, members }: MeshResponse) =>
        new Set([self.id, ...members.filter(({ state }) => state === 'alive').map(({ id }) => id)]).size ===
        nodes.length
      const roots = new Set(views.map(({ ruleset }) => ruleset.root))
      return views.every(seesAll) && roots.size === 1 ? ([...roots][0] as string) : null
    },
    deadlineMs,
  )
}

/** Returns the keys of all flags on a node. */
export async function flagKeysOf(node: NodeProcess): Promise<Set<string>> {
  const response = await ask(node, 'GET', '/export')
  if (response?.status !== 200) throw new Error(`${node.url} does not export`)
  return new Set((response.body.flags as { key: string }[]).map(({ key }) => key))
}

export interface Writers {
  /** Keys of the flags whose creation returned 201. */
  readonly acknowledged: readonly string[]
  stop(): Promise<void>
}

/**
 * Creates flags on every node until stopped: two concurrent writers a node, each pausing `pauseMs` after a response. A
 * writer ends when its node does not answer.
 */
export function startWriters(nodes: readonly NodeProcess[], prefix: string, pauseMs = 0): Writers {
  const acknowledged: string[] = []
  let stopped = false
  const write = async (node: NodeProcess, writer: string) => {
    for (let i = 0; !stopped; i++) {
      const key = `${prefix}-${writer}-${i}`
      const response = await ask(node, 'POST', '/flags', { key })
      if (response === null) return
      if (response.status === 201) acknowledged.push(key)
      if (pauseMs > 0) await delay(pauseMs)
    }
  }
  const running = nodes.flatMap((node, n) => ['a', 'b'].map((letter) => write(node, `${n}${letter}`)))
  return {
    acknowledged,
    async stop() {
      stopped = true
      await Promise.all(running)
    },
  }
}
