import { documentsMax, strangersBytesMax, streamsMax } from '../../base/limits.ts'
import { limitsFor, memoryBytes, normalBytes, roomForBodies } from './memory.ts'
import { SharedBudget } from './shared-budget.ts'

/** Limits of resources that all clients share, which protect the memory of the node. */
export interface Budgets {
  /** Bytes of request bodies from clients with a valid key, or from all clients of an open node. */
  readonly bodies: SharedBudget
  /** Bytes of frames from members of the mesh. */
  readonly frames: SharedBudget
  /** Bytes of frames from other nodes. */
  readonly strangers: SharedBudget
  /** Bytes of large responses that clients have not read yet. */
  readonly answers: SharedBudget
  /** Rulesets and exports that are being created. */
  readonly documents: SharedBudget
  /** Event streams by API key. */
  readonly streams: SharedBudget
  /** Event streams by client address. */
  readonly addresses: SharedBudget
}

export function createBudgets(): Budgets {
  const memory = memoryBytes()
  const limits = limitsFor(memory)
  return {
    bodies: new SharedBudget(limits.bodies, memory < normalBytes ? roomForBodies : undefined),
    frames: new SharedBudget(limits.frames),
    strangers: new SharedBudget(strangersBytesMax),
    answers: new SharedBudget(limits.answers),
    documents: new SharedBudget(documentsMax),
    streams: new SharedBudget(streamsMax),
    addresses: new SharedBudget(streamsMax),
  }
}
