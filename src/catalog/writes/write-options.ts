import type { Actor, Approval } from '../audit-log/log-entry.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { Arrival } from './arrivals.ts'
import type { GetIntent } from './stops/intent.ts'
import type { WriteKind } from './write-kinds.ts'
import type { WriteSlot } from './write-slot.ts'

export type { Actor } from '../audit-log/log-entry.ts'

/** What a write waits for before its response. By default, all live peers must serve it. */
export interface AckRequest {
  /** The peers that must also have it on disk. With `none`, it waits for no peer at all. */
  readonly ack?: 'none' | 'one' | 'majority' | 'all' | undefined
  readonly timeoutMs?: number | undefined
  /** Called with the disk confirmations so far, if there are too few at the timeout. */
  readonly onTimeout?: (replicated: Replication['replicated']) => void
  /** Receives the addresses of the peers that do not serve the write after the timeout. */
  readonly onLacking?: (peers: readonly string[]) => void
  /** A part of the write has taken effect, so it is no longer safe to retry. */
  readonly onStored?: () => void
  /** Called for writes that take turns. If one ran out of order, a write at another node can overwrite it. */
  readonly onTurnEnded?: (ranInOrder: boolean) => void
}

/** The approvals that allow a write. */
export type WriteApproval = Exclude<Approval, { readonly because: 'unprotected' }>

/** Who writes, where, and under which conditions. Leaving out a property never lifts a policy. */
export interface WriteRequest {
  readonly kind: WriteKind
  readonly actor: Actor
  /** A write that exceeds these permissions throws FORBIDDEN and stores nothing. */
  readonly permissions: Permissions
  /** The environment that the caller has named, if any. */
  readonly environment?: string | undefined
  /** Turns a patch's switch-offs into held stops. */
  readonly hold?: boolean | undefined
  /** Stores a proposal if the write needs approval. */
  readonly propose?: boolean | undefined
  /**
   * The version that the client has seen. If the current version differs, the write throws VERSION_MISMATCH. `*`
   * requires that the resource exists.
   */
  readonly ifMatch?: string
  /** `*` requires that the resource does not exist. */
  readonly ifNoneMatch?: string
  readonly reason?: string
  /** Why the write may change protected environments. Without it, such a write throws ApprovalRequired. */
  readonly approval?: WriteApproval | undefined
  /** Part of the log messages of all nodes that receive the write. */
  readonly requestId?: string
  readonly ack?: AckRequest
  /** From `catalog.arrive`. Default: now. */
  readonly arrival?: Arrival | undefined
  /** Set if the caller has said what it knew. Returns true for a stop that it cannot have known about. */
  readonly isUnseen?: ((stopStamp: string) => boolean) | undefined
  /** Shared by all copies of a switch-off, so that they leave one stop instead of several. */
  readonly stopId?: string | undefined
  /** Throws if the caller has given up. Runs right before the write gets its stamp. */
  readonly checkDeadline?: (() => void) | undefined
  /** Called when the caller has named a flag by a former key. */
  readonly onRenamed?: (formerKey: string, key: string) => void
}

/** A write that is running. Every function that stores something needs this, and only `catalog.write` provides it. */
export interface WriteOptions extends WriteRequest {
  readonly slot: WriteSlot
  /** Without it, a batch names no environment and ends no held stop. Single writes derive it from their body. */
  readonly getIntent?: GetIntent | undefined
}

/** Milliseconds from the start of a write until it was on disk. */
export interface OnDisk {
  readonly here: number
  /** By address. Contains only peers that confirmed in time. */
  readonly peers: Readonly<Record<string, number>>
}

/** The progress of a write. */
export interface Replication {
  /** Identifies the write in the audit log. Absent if the write changed nothing. */
  readonly stamp?: string
  /** Number of nodes with the write on disk, including this one, and number of live nodes. */
  readonly replicated: { readonly nodes: number; readonly of: number }
  /** Absent if the write changed nothing. */
  readonly tookMs?: OnDisk
}
