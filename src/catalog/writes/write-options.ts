import type { Actor, Approval } from '../audit-log/log-entry.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import type { IntentOf } from './stops/intent.ts'

export type { Actor } from '../audit-log/log-entry.ts'
export type { Confinement } from '../audit-log/permissions.ts'

/** What a write waits for before its response. By default, all live peers must serve it. */
export interface AckRequest {
  /** The peers that must also have it on disk. With `none`, it waits for no peer at all. */
  readonly ack?: 'none' | 'one' | 'majority' | 'all' | undefined
  readonly timeoutMs?: number | undefined
  /** Receives the confirmations of disks if they are too few after the timeout. */
  readonly onTimeout?: (replicated: Replication['replicated']) => void
  /** Receives the addresses of the peers that do not serve the write after the timeout. */
  readonly onLacking?: (peers: readonly string[]) => void
}

/** The approvals that allow a write. */
export type WriteApproval = Exclude<Approval, { readonly because: 'unprotected' }>

export interface WriteOptions {
  readonly actor: Actor
  /** The access of the actor. A write outside of it throws FORBIDDEN, and stores nothing. */
  readonly view?: Permissions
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
  /** Without it, the write ends no held stop. `put` and `patch` derive it from their body. */
  readonly intentOf?: IntentOf | undefined
  /** The registers of stops that overtook the write while it waited for its turn. It cannot end them. */
  readonly laterStops?: ReadonlySet<string> | undefined
  /** Receives each change of a flag or segment before it is stored. */
  readonly onChange?: ((change: ResourceChange) => void) | undefined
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
