import type { Warning } from '../../authoring/warnings/warnings.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { ChangeKind, LogEntry } from '../audit-log/log-entry.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { BatchReport, ResourceChange, Revision } from '../model/resource-change.ts'
import type { Preview } from './write-checker.ts'
import type { Replication, WriteOptions } from './write-options.ts'

export interface Written<T> {
  /** Settled by the time that `catalog.write` resolves. */
  readonly replication: Promise<Replication>
  /** The environment that a `put` or `patch` of a flag was limited to. */
  readonly environment?: string | undefined
  /** The resource as this write stored it. For a deletion, only the version. */
  readonly value: T
  /** What the caller sees instead of `value`, such as an override under its shared key. */
  readonly shown?: T
  readonly created: boolean
  /** A long segment has one for each part that changes. */
  readonly changes: readonly ResourceChange[]
  /** Only for a dry run. */
  readonly approvals?: BatchReport['approvals']
  /** The resource that the write replaced. */
  readonly former?: T | undefined
  /** Warnings for parts of the request that have no effect or were adjusted, and for other resources that it breaks. */
  readonly warnings?: readonly Warning[]
}

export interface Deletion {
  /** Used by clients in `Flags-Min-Version` to check whether a node has deleted the resource. */
  readonly version: string
}

export interface Page<T> {
  readonly items: readonly T[]
  readonly nextCursor?: string
}

export interface ListQuery {
  readonly tag?: string
  readonly prefix?: string
  readonly limit?: number
  /** The last key of the previous page. */
  readonly cursor?: string
}

export interface Draft<D> {
  readonly definition: D
  /** Warnings for parts of the change that have no effect. */
  readonly ignored: readonly Warning[]
}

/** A body for `put`, or a merge patch of the resource `key`. */
export type DraftedChange = { readonly body: unknown } | { readonly key: string; readonly patch: unknown }

/** Reads and writes flags or segments. Bodies are parsed, unvalidated JSON. */
export interface ResourceStore<T, D = unknown> {
  get(namespace: string, key: string): T | undefined
  list(namespace: string, query: ListQuery): Page<T>
  /** Throws MALFORMED (structure), INVALID (content), ALREADY_EXISTS, STORAGE_UNAVAILABLE and CLOCK_UNTRUSTED. */
  create(namespace: string, body: unknown, options: WriteOptions): Promise<Written<T>>
  /** Replaces or creates a resource. Also throws VERSION_MISMATCH. */
  put(namespace: string, key: string, body: unknown, options: WriteOptions): Promise<Written<T>>
  /** Applies a JSON merge patch (RFC 7396). Writes only the changed registers. Also throws NOT_FOUND. */
  patch(namespace: string, key: string, body: unknown, options: WriteOptions): Promise<Written<T>>
  /** Parses the input of `put` or `patch` without storing it. Throws their errors for the definition itself. */
  draft(namespace: string, change: DraftedChange, permissions?: Permissions): Draft<D>
  /** Runs the checks of a write for the definition of a draft, and returns all that they find. Ignores rights. */
  preview(definition: D, options: WriteOptions): Promise<Preview<D>>
  /**
   * Replaces a resource with the result of `revise`, a body for `put`. Writes only the changed registers.
   * Also throws NOT_FOUND, and the errors of `revise`.
   */
  revise(namespace: string, key: string, revise: (stored: T) => unknown, options: WriteOptions): Promise<Written<T>>
  remove(namespace: string, key: string, options: WriteOptions): Promise<Written<Deletion>>
  /** Returns the history of a resource, newest first, at most `limit` entries. Includes deleted resources. */
  history(namespace: string, key: string, limit?: number): readonly LogEntry[]
  /** Like `history`, with pauses. Use it for more than a few entries, because a segment's can take 1 MB each. */
  readHistory(namespace: string, key: string, limit?: number): Steps<readonly LogEntry[]>
  /**
   * Restores an earlier version. Writes only the registers that differ. Throws NOT_FOUND if the history does not have
   * the version.
   */
  rollback(namespace: string, key: string, version: string, options: WriteOptions): Promise<Written<T>>
  /** Adds a reason to an earlier change. Throws NOT_FOUND if the history does not have the version. */
  explain(namespace: string, key: string, version: string, options: WriteOptions): Promise<Written<T>>
}

export interface BatchOptions extends WriteOptions {
  /** The kind of the log entries. */
  readonly change: ChangeKind
  /** Returns whether a change restores what protected environments served, so that it requires no approval. */
  readonly restores?: (change: ResourceChange) => boolean
  /** Further registers of the same write. */
  readonly also?: readonly RegisterChange[]
}

export interface BatchWritten<T = BatchReport> {
  /** Identifies the write in the audit log. Absent if it changed nothing. */
  readonly stamp?: string
  /** Settled by the time that `catalog.write` resolves. */
  readonly replication: Promise<Replication>
  readonly value: T
  readonly changes: readonly ResourceChange[]
}

/** Changes several flags and segments. */
export type ApplyBatch = (revisions: readonly Revision[], options: BatchOptions) => Promise<BatchWritten>
