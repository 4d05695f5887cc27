import type { Steps } from '../../base/pauses/steps.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { LogEntry, Sha256 } from './log-entry.ts'

/** The result of verifying the whole log. */
export interface Verification {
  readonly entries: number
  /** Entries whose `prev` is missing or was changed, and one entry of each write that lacks another. */
  readonly broken: readonly LogEntry[]
  /** Register keys without a valid entry. */
  readonly unreadable: readonly string[]
  /**
   * SHA-256 of all entries, equal on all nodes with the same log. Also reveals changes of entries that no other entry
   * refers to.
   */
  readonly digest: string
  /** The times of the oldest and the newest entry. Missing without entries. */
  readonly from?: string
  readonly to?: string
}

export interface LogChain {
  /**
   * Returns the SHA-256 of key, stamp and content as hex. The stamp is included to detect entries with exchanged
   * stamps.
   */
  hashOf(record: RegisterRecord): string
  /**
   * Verifies all entries. A full log can lack a part of the oldest write, such as an import, so missing entries of the
   * oldest moment are valid.
   */
  verify(records: readonly RegisterRecord[], isFull: boolean): Steps<Verification>
}

const decoder = new TextDecoder()

export interface LogChainDeps {
  readonly sha256: Sha256
  /** Returns undefined for unreadable records. */
  readonly read: (record: RegisterRecord) => LogEntry | undefined
}

/**
 * Links log entries by hash. Each entry refers to the newest entry that its author's node had. The chain branches if
 * nodes write at the same time. To change or remove an entry unnoticed, an attacker would have to change all later
 * entries on all nodes. A missing entry older than all existing ones has expired, and is valid.
 */
export function createLogChain({ sha256, read }: LogChainDeps): LogChain {
  /** The last result. Entries of the same write refer to the same previous entry. */
  let last: { readonly record: RegisterRecord; readonly hash: string } | undefined

  function hashOf(record: RegisterRecord): string {
    if (last?.record !== record) last = { record, hash: computeHash(record) }
    return last.hash
  }

  /** The hash of a compressed entry covers its text only, because its key depends on every byte. */
  function computeHash(record: RegisterRecord): string {
    return sha256(`${record.key}\n${record.stamp}\n${decoder.decode(record.value ?? undefined)}`)
  }

  return {
    hashOf,
    *verify(records, isFull) {
      const hashes = new Set<string>()
      const entries: LogEntry[] = []
      const unreadable: string[] = []
      for (const record of records) {
        yield
        hashes.add(hashOf(record))
        const entry = read(record)
        if (entry) entries.push(entry)
        else unreadable.push(record.key)
      }
      const oldest = entries.reduce((least, { version }) => (version < least ? version : least), '~')
      const isMissed = (version: string) => (isFull ? version > oldest : version >= oldest)
      const incomplete = incompleteWrites(entries)
      const broken = entries.filter((entry) => {
        const { prev, version } = entry
        return (
          (prev && isMissed(prev.version) && !hashes.has(prev.hash)) || (isMissed(version) && incomplete.has(entry))
        )
      })
      const digest = sha256([...hashes].sort().join('\n'))
      const times = entries.map(({ at }) => at).sort()
      const from = times[0]
      const to = times.at(-1)
      return { entries: records.length, broken, unreadable, digest, ...(from && to && { from, to }) }
    },
  }
}

/** Returns one entry of each write with fewer entries than it states. A later entry refers to only one of them. */
function incompleteWrites(entries: readonly LogEntry[]): ReadonlySet<LogEntry> {
  const counting = entries.filter(({ resources }) => resources !== undefined)
  const writes = Map.groupBy(counting, ({ version }) => version).values()
  return new Set(writes.flatMap((own) => own.slice(0, own.length < (own[0]?.resources ?? 0) ? 1 : 0)))
}
