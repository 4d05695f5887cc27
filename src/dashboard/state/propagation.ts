import type { Member, MeshView } from '../api/types.ts'
import { texts } from '../texts.ts'
import { getMemberStatus, members, mesh } from './mesh.ts'

/** How a write from this tab has spread through the mesh. */
export interface Propagation {
  readonly key: string
  readonly namespace: string
  /** Identifies the write, to undo it. */
  readonly version: string
  /** Milliseconds until the write was on disk, by the address of the node. `here` is the one that accepted it. */
  readonly tookMs: Readonly<Record<string, number>>
  /** Set if the write turned the flag on or off with one click. */
  readonly switched?: { readonly environment: string; readonly enabled: boolean }
  /** Number of live nodes. */
  readonly of: number
  /** The last state of the mesh before the write, which does not include it. */
  readonly seen: MeshView | undefined
}

/** Returns the milliseconds until a node had the write on disk, or undefined if it is not confirmed. */
export function findArrivalMs({ tookMs }: Propagation, { id, address }: Member): number | undefined {
  return tookMs[address] ?? (id === mesh.value?.self.id ? tookMs.here : undefined)
}

/**
 * Behind a load balancer, any node may have described the cluster, even one that lacks the write. Late arrivals are
 * therefore only certain once all live nodes have the same root, which includes only data on disk.
 */
function countSaved(travel: Propagation): number {
  const seen = mesh.value
  const live = members.value.filter((member) => getMemberStatus(member) !== 'dead')
  const areInSync = seen !== travel.seen && live.every(({ root }) => root === seen?.ruleset.root)
  return Math.max(Object.keys(travel.tookMs).length, areInSync ? live.length : 0)
}

/** Describes how many nodes have saved the last write, and which nodes are down. */
export function arrivalText(travel: Propagation): string {
  const saved = countSaved(travel)
  const isMissing = (member: Member) =>
    getMemberStatus(member) === 'dead' && findArrivalMs(travel, member) === undefined
  const down = members.value.filter(isMissing).map(({ name }) => name)
  if (down.length > 0) {
    const of = Math.max(travel.of, members.value.length)
    return `${texts.arrived.some(saved, of)}. ${texts.arrived.down(down)}`
  }
  if (saved < travel.of) return texts.arrived.some(saved, travel.of)
  return texts.arrived.all(travel.of)
}
