import type { Member, MeshView } from '../api/types.ts'
import { texts } from '../texts.ts'
import { members, mesh, standingOf } from './mesh.ts'

/** The propagation of a write of this tab. */
export interface Travel {
  readonly key: string
  readonly namespace: string
  /** Identifies the write, to undo it. */
  readonly version: string
  /** Milliseconds until the write was on disk, by the address of the node. `here` is the connected one. */
  readonly tookMs: Readonly<Record<string, number>>
  /** Set if the write turned the flag on or off with one click. */
  readonly switched?: { readonly environment: string; readonly enabled: boolean }
  /** Number of live nodes. */
  readonly of: number
  /** The last state of the mesh before the write, which does not include it. */
  readonly seen: MeshView | undefined
}

/** Returns the milliseconds until a node had the write on disk, or undefined if it is not confirmed. */
export function timeOf({ tookMs }: Travel, { id, address }: Member): number | undefined {
  return id === mesh.value?.self.id ? tookMs.here : tookMs[address]
}

/**
 * True if a node confirmed the write after the request ended. It then has the same root, which includes only data on
 * disk.
 */
function hadItLater(travel: Travel, member: Member): boolean {
  const seen = mesh.value
  return timeOf(travel, member) === undefined && seen !== travel.seen && member.root === seen?.ruleset.root
}

/** Describes how many nodes have saved the last write, and which nodes are down. */
export function arrivalText(travel: Travel): string {
  const times = Object.values(travel.tookMs)
  const late = members.value.filter((member) => hadItLater(travel, member)).length
  const saved = times.length + late
  const isMissing = (member: Member) => standingOf(member) === 'dead' && timeOf(travel, member) === undefined
  const down = members.value.filter(isMissing).map(({ name }) => name)
  if (down.length > 0) {
    const of = Math.max(travel.of, members.value.length)
    return `${texts.arrived.some(saved, of)}. ${texts.arrived.down(down)}`
  }
  if (saved < travel.of) return texts.arrived.some(saved, travel.of)
  return late > 0 ? texts.arrived.late(travel.of) : texts.arrived.all(travel.of, Math.max(...times))
}
