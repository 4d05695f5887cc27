import { listOtherNodes } from './other-nodes.ts'
import type { NodeView } from './ports.ts'

/** Milliseconds for which the rulesets of two nodes can differ while a write replicates. */
const replicatingMs = 2_000

/**
 * Returns the `Flags-Peers` header, which tells clients whether another node could have a newer version. It is
 * `missing` if a peer is unreachable or has different flags, and `agree` otherwise. A node without peers omits it.
 */
export function peerAgreement(node: Pick<NodeView, 'id' | 'members' | 'notReady'>): Record<string, string> {
  const peers = listOtherNodes(node)
  const isMissing = peers.some(({ state, behindMs }) => state !== 'alive' || (behindMs ?? 0) > replicatingMs)
  if (isMissing || node.notReady() !== null) return { 'flags-peers': 'missing' }
  return peers.length > 0 ? { 'flags-peers': 'agree' } : {}
}
