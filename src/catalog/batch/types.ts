import type { InputIssue } from '../../base/errors.ts'
import type { BatchReport } from '../model/resource-change.ts'
import type { ApplyBatch, BatchWritten } from '../writes/types.ts'
import type { WriteOptions } from '../writes/write-options.ts'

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
}

export interface UndoReport extends BatchReport {
  /** Flags and segments that stay as they are, because later writes changed the same settings or others need them. */
  readonly kept?: readonly InputIssue[]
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
