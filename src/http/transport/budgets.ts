import { documentsMax, strangersBytesMax, streamsMax } from '../../base/limits.ts'
import { computeLimits, memoryBytes, normalBytes, roomForBodies } from './memory.ts'
import { SharedQuota } from './shared-quota.ts'

/** Limits on the resources that all clients share. They keep the node from running out of memory. */
export interface Budgets {
  /** Bytes of request bodies from clients with a valid key, or from all clients of an open node. */
  readonly bodies: SharedQuota
  /** Bytes of frames from members of the mesh. */
  readonly frames: SharedQuota
  /** Bytes of frames from other nodes. */
  readonly strangers: SharedQuota
  /** Bytes of large responses that are being built, or that clients have not read yet. */
  readonly answers: SharedQuota
  /** Rulesets and exports that are being created. */
  readonly documents: SharedQuota
  /** Event streams by API key. */
  readonly streams: SharedQuota
  /** Event streams by client address. */
  readonly addresses: SharedQuota
}

export function createBudgets(): Budgets {
  const memory = memoryBytes()
  const limits = computeLimits(memory)
  return {
    bodies: new SharedQuota(limits.bodies, memory < normalBytes ? roomForBodies : undefined),
    frames: new SharedQuota(limits.frames),
    strangers: new SharedQuota(strangersBytesMax),
    answers: new SharedQuota(limits.answers),
    documents: new SharedQuota(documentsMax),
    streams: new SharedQuota(streamsMax),
    addresses: new SharedQuota(streamsMax),
  }
}
