import type { MeshMember, NodeView } from './ports.ts'

/** Returns the other nodes that may answer clients. A node that has changed its address is still listed with both. */
export function otherNodes({ id, members }: Pick<NodeView, 'id' | 'members'>): readonly MeshMember[] {
  const all = members()
  const living = new Set([id, ...all.filter(({ state }) => state === 'alive').map((one) => one.id)])
  return all.filter((one) => one.id !== id && one.state !== 'left' && (one.state !== 'dead' || !living.has(one.id)))
}

/** Returns the number of nodes that are dead and have not left. They can still answer clients behind a partition. */
export function countUnreachable(node: Pick<NodeView, 'id' | 'members'>): number {
  return new Set(otherNodes(node).flatMap(({ id, state }) => (state === 'dead' ? id : []))).size
}

/** Returns the other nodes that are alive or suspect. */
export function liveNodes(node: Pick<NodeView, 'id' | 'members'>): readonly MeshMember[] {
  return otherNodes(node).filter(({ state }) => state !== 'dead')
}
