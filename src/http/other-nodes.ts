import type { MeshMember } from './ports.ts'

type Listed = Pick<MeshMember, 'id' | 'state'>

/** A node and its member list. */
interface Viewpoint<Member> {
  readonly id: string
  readonly members: () => readonly Member[]
}

/** Returns the other nodes that may answer clients. A node that has changed its address is still listed with both. */
export function listOtherNodes<Member extends Listed>({ id, members }: Viewpoint<Member>): readonly Member[] {
  const all = members()
  const living = new Set([id, ...all.filter(({ state }) => state === 'alive').map((one) => one.id)])
  return all.filter((one) => one.id !== id && one.state !== 'left' && (one.state !== 'dead' || !living.has(one.id)))
}

/**
 * Returns the nodes that are dead, and have not left, moved or been replaced. They can still answer clients behind a
 * partition, so receipts, releases, restores and write warnings all take them into account.
 */
export function listMissingNodes<Member extends Listed>(node: Viewpoint<Member>): readonly Member[] {
  return listOtherNodes(node).filter(({ state }) => state === 'dead')
}

/** Counts each missing node once, even if it has had several addresses. */
export function countUnreachable(node: Viewpoint<Listed>): number {
  return new Set(listMissingNodes(node).map(({ id }) => id)).size
}

/** Returns the other nodes that are alive or suspect. */
export function listLiveNodes<Member extends Listed>(node: Viewpoint<Member>): readonly Member[] {
  return listOtherNodes(node).filter(({ state }) => state !== 'dead')
}
