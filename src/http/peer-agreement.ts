import { otherNodes } from './other-nodes.ts'
import type { NodeView } from './ports.ts'

/** Milliseconds for which the rulesets of two nodes can differ while a write replicates. */
const replicatingMs = 2_000

/**
 * Returns the header `Flags-Peers`, from which clients learn whether another node can have a newer version than this
 * one: `missing` if a peer is unreachable or has other flags, and otherwise `agree`. A node without peers sends none.
 */
export function peerAgreement(node: Pick<NodeView, 'id' | 'members' | 'notReady'>): Record<string, string> {
  const peers = otherNodes(node)
  const isMissing = peers.some(({ state, behindMs }) => state !== 'alive' || (behindMs ?? 0) > replicatingMs)
  if (isMissing || node.notReady() !== null) return { 'flags-peers': 'missing' }
  return peers.length > 0 ? { 'flags-peers': 'agree' } : {}
}
