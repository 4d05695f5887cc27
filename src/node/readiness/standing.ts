import type { ReplicationFault } from '../../replica/ports.ts'

export type Fault =
  | ReplicationFault
  | 'superseded'
  | 'empty'
  | 'cutOff'
  | 'catchingUp'
  | 'failedDisk'
  | 'wrongClock'
  | 'slowDisk'
  | 'brokenLink'

interface FaultRules {
  /** Connected nodes yield to one with a lower severity. The numbers are part of the wire format. */
  readonly severity: number
  /** False if the node has the current flags, and only writes should go elsewhere. */
  readonly isStale: boolean
  readonly reason: string
}

export const faults: Readonly<Record<Fault, FaultRules>> = {
  superseded: { severity: 100, isStale: true, reason: 'the cluster was restored from a backup without this node' },
  empty: { severity: 90, isStale: true, reason: 'this node has not received the flags that other nodes serve' },
  cutOff: { severity: 80, isStale: true, reason: 'cut off from nodes that serve' },
  catchingUp: { severity: 70, isStale: true, reason: 'this node is catching up after a partition' },
  behind: { severity: 60, isStale: true, reason: 'changes from peers do not reach this node over TCP' },
  incomplete: { severity: 50, isStale: true, reason: "one peer's changes do not reach the other nodes over TCP" },
  unsynced: { severity: 40, isStale: true, reason: 'this node cannot synchronize with any peer over TCP' },
  failedDisk: { severity: 30, isStale: false, reason: "this node's disk cannot store writes" },
  wrongClock: { severity: 30, isStale: false, reason: "this node's clock is wrong" },
  slowDisk: { severity: 20, isStale: false, reason: "this node's disk is slow" },
  brokenLink: { severity: 10, isStale: false, reason: 'this node reaches a live peer only through other nodes' },
}

/** How sure a node is that it has the mesh's flags. */
export const dataRanks = {
  empty: 0,
  /** It has only what was written while a seed was silent. */
  unconfirmed: 1,
  established: 2,
} as const

/** What nodes compare to decide which of them serve. */
export interface Standing {
  readonly id: string
  readonly dataRank: number
  /** 0 for a healthy node. */
  readonly severity: number
  /** The node and its live peers. */
  readonly groupSize: number
  readonly highestId: string
  /** The time of its data's latest restore, or 0. Earlier releases do not report it. */
  readonly restoredWallMs?: number | undefined
}

/** The response of a ready node that the load balancer has selected. */
export interface Claim extends Standing {
  /** True if that node counts the asking one as dead, or has never met it. */
  readonly hasLostAsker: boolean
  /** True if the load balancer has replaced the header `Host`. */
  readonly isHostRewritten: boolean
}

export interface OwnStanding extends Standing {
  readonly restoredWallMs: number
  readonly fault: Fault | undefined
  readonly liveIds: readonly string[]
  /** True if the node has lost at least half of the mesh, or does not know its size. */
  readonly isMinority: boolean
}

/** Returns why this node should leave the traffic to the other one. The order is strict, so two never yield to each other. */
export function findReasonToYield(own: OwnStanding, other: Claim): Fault | undefined {
  if (other.dataRank === dataRanks.empty) return undefined
  // Whoever puts restored nodes behind the load balancer wants them to serve, however many old nodes are left.
  const { restoredWallMs = own.restoredWallMs } = other
  if (restoredWallMs !== own.restoredWallMs && own.dataRank !== dataRanks.empty)
    return restoredWallMs > own.restoredWallMs ? 'superseded' : undefined
  if (!other.hasLostAsker) {
    // The two sides of a partition notice its start and its end at different times.
    const wasCutOff = own.fault === 'cutOff' || own.fault === 'catchingUp'
    if (wasCutOff && other.groupSize > own.groupSize && other.severity < own.severity)
      return own.isMinority ? 'cutOff' : own.fault
    // An isolated node looks healthy until it notices the partition.
    return own.liveIds.includes(other.id) && other.severity < own.severity ? own.fault : undefined
  }
  if (other.dataRank !== own.dataRank) return other.dataRank > own.dataRank ? 'empty' : undefined
  // This node has noticed the end of the partition first, but still lacks the other side's changes.
  const isRejoining = own.fault === 'catchingUp' && !own.isMinority
  // Peers return one by one, so the node that answers may not be part of this node's group yet.
  const groupSizeMin = own.liveIds.includes(other.id) ? own.groupSize / 2 : own.groupSize
  if (isRejoining && other.groupSize >= groupSizeMin && other.severity < own.severity) return 'catchingUp'
  const isLarger = other.groupSize === own.groupSize ? other.highestId > own.highestId : other.groupSize > own.groupSize
  return own.isMinority && isLarger ? 'cutOff' : undefined
}
