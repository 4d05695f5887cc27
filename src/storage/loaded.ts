import type { RegisterRecord } from '../crdt/register.ts'
import type { NodeId, Recovered } from '../replica/ports.ts'

/** What was lost when a damaged database was replaced. */
export interface RescueReport {
  /** New path of the damaged file. */
  readonly moved: string
  readonly recordsKept: number
  /** Rows that are unreadable or have a wrong checksum, and unreadable pages. */
  readonly rowsLost: number
  readonly pagesLost: number
  /** Up to ten keys of lost registers, if readable. */
  readonly keysLost: readonly string[]
}

/** The content of a data directory. */
export interface Loaded extends Recovered {
  /** Belongs to the caller, who can release them one by one. */
  readonly records: RegisterRecord[]
  /** Earlier values of registers, the oldest first, for nodes that cannot read the newest. Not replicated. */
  readonly fallbacks: readonly RegisterRecord[]
  readonly nodeId: NodeId
  /** Null if the database was intact. */
  readonly rescue: RescueReport | null
  /** True if the directory was used before, but its database is missing or empty. */
  readonly isLost: boolean
  /** True if the database was copied without `flags.db-wal`, which had the last changes. */
  readonly lacksLog: boolean
}
