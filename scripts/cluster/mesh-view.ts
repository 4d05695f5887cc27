import { setTimeout as delay } from 'node:timers/promises'
import type { LocalNode } from './local-node.ts'

/** A node's view of the mesh. */
export interface MeshView {
  readonly ready: boolean
  /** The number of live nodes, including this one. */
  readonly alive: number
  readonly root: string
}

const requestTimeoutMs = 2_000
const pollEveryMs = 100
const progressEveryMs = 3_000

interface MeshResponse {
  readonly self: { readonly id: string }
  readonly members: readonly { readonly id: string; readonly state: string }[]
  readonly ruleset: { readonly root: string }
}

export async function viewOf(url: string, apiKey: string | undefined): Promise<MeshView | null> {
  const headers: Record<string, string> = apiKey === undefined ? {} : { 'x-api-key': apiKey }
  const get = (path: string) => fetch(`${url}${path}`, { headers, signal: AbortSignal.timeout(requestTimeoutMs) })
  try {
    const mesh = await get('/api/v1/mesh')
    if (!mesh.ok) return null
    const { self, members, ruleset } = (await mesh.json()) as MeshResponse
    const ready = await get('/health/ready')
    await ready.body?.cancel()
    const alive = new Set([self.id, ...members.filter(({ state }) => state === 'alive').map(({ id }) => id)])
    return { ready: ready.ok, alive: alive.size, root: ruleset.root }
  } catch {
    return null
  }
}

export interface WaitOptions {
  readonly deadlineMs: number
  readonly giveUp: () => string | null
  /** Receives what is still missing, every few seconds. */
  readonly onProgress?: (missing: string) => void
}

/**
 * Waits until all nodes are ready, see each other and hold the same ruleset. Resolves to null on success. Resolves to a
 * description of what is missing after `deadlineMs`, or when `giveUp` returns a reason.
 */
export async function waitForMesh(
  nodes: readonly LocalNode[],
  apiKey: string | undefined,
  { deadlineMs, giveUp, onProgress }: WaitOptions,
): Promise<string | null> {
  const endMs = performance.now() + deadlineMs
  let progressMs = performance.now() + progressEveryMs
  const complete = new Set<LocalNode>()
  for (;;) {
    const reason = giveUp()
    if (reason !== null) return reason
    const missing = await firstMissing(nodes, apiKey, complete)
    if (missing === null) return null
    if (performance.now() > progressMs) {
      progressMs = performance.now() + progressEveryMs
      onProgress?.(`${complete.size} of ${nodes.length} nodes are complete; ${missing}`)
    }
    if (performance.now() > endMs) return `${missing} after ${deadlineMs / 1000} s`
    await delay(pollEveryMs)
  }
}

/**
 * Checks the nodes one after another, the `complete` ones last. Stops at the first that is not ready, because the
 * starting nodes need the processors.
 */
async function firstMissing(
  nodes: readonly LocalNode[],
  apiKey: string | undefined,
  complete: Set<LocalNode>,
): Promise<string | null> {
  const roots = new Set<string>()
  const inOrder = [...nodes.filter((node) => !complete.has(node)), ...complete]
  for (const node of inOrder) {
    const { index, url } = node
    complete.delete(node)
    const view = await viewOf(url, apiKey)
    if (view === null) return `node-${index} does not answer at ${url}`
    if (!view.ready) return `node-${index} is not ready`
    if (view.alive !== nodes.length) return `node-${index} sees ${view.alive} of ${nodes.length} nodes`
    roots.add(view.root)
    complete.add(node)
  }
  return roots.size === 1 ? null : 'the nodes hold different rulesets'
}
