import type { Warning } from '../../authoring/warnings/warnings.ts'
import type { InputIssue } from '../../base/errors.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { Difference } from '../model/document-diff.ts'
import type { BatchReport, RequiredApproval } from '../model/resource-change.ts'
import type { ParseCache } from './definition-parser.ts'

export interface ImportOptions {
  /** From `catalog.parseImport`. Without it, the import parses everything while other writes wait. */
  readonly parsed?: ParseCache
  /** Bodies to leave out. One with an issue counts as invalid. */
  readonly excluded?: ReadonlyMap<unknown, InputIssue | undefined>
  /** The flags before they were merged with the stored ones, which show what their author has named. */
  readonly sentFlags?: readonly unknown[]
  /** Returns the environments that a flag's definition resets by omitting them. After `init`, all others are kept. */
  readonly listResetEnvironments?: (flag: { readonly namespace: string; readonly key: string }) => readonly string[]
  /** Further registers of the same write. */
  readonly also?: readonly RegisterChange[]
  /** Skips invalid definitions and those that refer to them, and lists them in `skipped`. */
  readonly skipInvalid?: boolean
  /** Keeps the switch, rules and environments that the document does not set for an existing flag. */
  readonly keepUnset?: boolean
  /** Ends the stops of the flags that the document turns on. */
  readonly turnOn?: boolean
  /** The paths of flags and segments in the original file, if its format differs. */
  readonly origins?: { readonly flags: readonly string[]; readonly segments: readonly string[] }
  /** Maps each dependent segment to the one it must be imported with, by position. */
  readonly partOf?: ReadonlyMap<number, number>
  /** Definitions that an earlier step skipped. */
  readonly skipped?: readonly InputIssue[]
  /** Their keys. `replace` deletes none of them, because the document contains them. */
  readonly skippedKeys?: readonly string[]
  /** Warnings of an earlier step, for the report. */
  readonly warnings?: readonly Warning[]
}

/** A planned change of a flag or segment. */
export interface PlannedChange {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  readonly change: 'created' | 'updated' | 'deleted'
  /** The differences of an update. */
  readonly differs?: readonly Difference[]
}

export type ImportCounts = BatchReport

export interface ImportReport {
  /** True for a dry run, otherwise absent. */
  readonly dryRun?: boolean
  /** Dry runs only. Pass it to the import as `If-Match` to make sure that it applies exactly these changes. */
  readonly plan?: string
  /** Only for dry runs: the protected environments that the import affects. Absent if it requires no approval. */
  readonly approvals?: readonly RequiredApproval[]
  /** Only for dry runs: the first 1,000 planned changes. */
  readonly changes?: readonly PlannedChange[]
  /** The skipped definitions, with their paths in the original file. */
  readonly skipped?: readonly InputIssue[]
  /** Probable mistakes in the document. */
  readonly warnings?: readonly Warning[]
  readonly flags: ImportCounts
  readonly segments: ImportCounts
}
