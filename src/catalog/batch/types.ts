import type { InputFault } from '../../base/errors.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { Warning } from '../../evaluation/model/warnings/warning.ts'
import type { ResourceChange } from '../approvals/protected-effects.ts'
import type { ChangeKind } from '../audit-log/log-entry.ts'
import type { Spread, WriteOptions } from '../writes/write-options.ts'

/** A change of one flag or segment, as part of a larger write. */
export interface Revision {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  /** Returns the new body, null to delete the resource, or undefined to keep it. `held` is the current definition. */
  revise(held: object | undefined): unknown
}

/** The numbers of changed flags and segments. */
export interface BatchReport {
  readonly created: number
  readonly updated: number
  readonly unchanged: number
  readonly deleted: number
  /** Only for a dry run. */
  readonly warnings?: readonly Warning[]
}

export interface BatchOptions extends WriteOptions {
  /** The kind of the log entries. */
  readonly change: ChangeKind
  /** Returns the report without writing. */
  readonly dryRun?: boolean
  /** Returns whether a change restores what protected environments served, so that it requires no approval. */
  readonly restores?: (change: ResourceChange) => boolean
  /** Further registers of the same write. */
  readonly also?: readonly RegisterChange[]
}

export interface BatchWritten<T = BatchReport> extends Spread {
  readonly value: T
  readonly changes: readonly ResourceChange[]
}

/** Changes several flags and segments. */
export type ApplyBatch = (revisions: readonly Revision[], options: BatchOptions) => Promise<BatchWritten>

export interface UndoRequest {
  /** The version that the write gave to its flags and segments. */
  readonly version: string
  /** Default: all that the caller sees. */
  readonly namespace?: string
  /** Undoes only the change of this flag or segment. */
  readonly kind?: 'flag' | 'segment'
  readonly key?: string
  /** Applies the changes again, if a concurrent write has overwritten them. */
  readonly again?: boolean
  readonly dryRun?: boolean
}

export interface UndoReport extends BatchReport {
  /** Flags and segments that stay as they are, because later writes changed the same settings or others need them. */
  readonly kept?: readonly InputFault[]
}

export type Undo = (request: UndoRequest, options: WriteOptions) => Promise<BatchWritten<UndoReport>>

/** Writes several flags and segments in one step. */
export interface BatchWrites {
  readonly applyBatch: ApplyBatch
  /**
   * Reverts the changes of one write and keeps later ones. Deletes created flags and restores deleted ones. Throws
   * NOT_FOUND if the audit log does not have the write, and VERSION_MISMATCH if later writes changed all of its
   * settings.
   */
  readonly undo: Undo
}
