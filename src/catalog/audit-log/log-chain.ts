import type { Steps } from '../../base/pauses/steps.ts'
import { mapInSteps } from '../../base/pauses/steps.ts'
import type { RegisterRecord } from '../../crdt/register.ts'
import type { LogEntry, Sha256 } from './log-entry.ts'

/** The result of verifying the whole log. */
export interface Verification {
  readonly entries: number
  /** Entries whose `prev` is missing or was changed, and one entry of each incomplete write. */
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
  /** The hash includes the stamp, so that swapping two entries' stamps is detected. */
  hashRecord(record: RegisterRecord): string
  /** Verifies all entries. A full log may have dropped part of its oldest write, so gaps there are allowed. */
  verify(records: readonly RegisterRecord[], isFull: boolean): Steps<Verification>
}

/** What verification keeps of an entry. Whole entries would take many times the memory of the compressed log. */
interface Link extends Pick<LogEntry, 'version' | 'at' | 'prev' | 'resources'> {
  readonly record: RegisterRecord
}

const decoder = new TextDecoder()

export interface LogChainDeps {
  readonly sha256: Sha256
  /** Returns undefined for unreadable records. */
  readonly read: (record: RegisterRecord) => LogEntry | undefined
}

/**
 * Chains log entries by hash. Each entry points to the newest one that its node had, so concurrent writes fork the
 * chain. To alter or remove an entry unnoticed, an attacker would have to rewrite every later entry on every node. A
 * missing entry that is older than all others has simply expired.
 */
export function createLogChain({ sha256, read }: LogChainDeps): LogChain {
  /** The last result. Entries of the same write refer to the same previous entry. */
  let last: { readonly record: RegisterRecord; readonly hash: string } | undefined

  function hashRecord(record: RegisterRecord): string {
    if (last?.record !== record) last = { record, hash: computeHash(record) }
    return last.hash
  }

  /** The hash of a compressed entry covers its text only, because its key depends on every byte. */
  function computeHash(record: RegisterRecord): string {
    return sha256(`${record.key}\n${record.stamp}\n${decoder.decode(record.value ?? undefined)}`)
  }

  return {
    hashRecord,
    *verify(records, isFull) {
      const hashes = new Set<string>()
      const links: Link[] = []
      const unreadable: string[] = []
      for (const record of records) {
        yield
        hashes.add(hashRecord(record))
        const entry = read(record)
        if (entry)
          links.push({ record, version: entry.version, at: entry.at, prev: entry.prev, resources: entry.resources })
        else unreadable.push(record.key)
      }
      const oldest = links.reduce((least, { version }) => (version < least ? version : least), '~')
      const isMissed = (version: string) => (isFull ? version > oldest : version >= oldest)
      const incomplete = incompleteWrites(links)
      const brokenLinks = links.filter((link) => {
        const { prev, version } = link
        return (prev && isMissed(prev.version) && !hashes.has(prev.hash)) || (isMissed(version) && incomplete.has(link))
      })
      const broken = (yield* mapInSteps(brokenLinks, ({ record }) => read(record) ?? [])).flat()
      const digest = sha256([...hashes].sort().join('\n'))
      const times = links.map(({ at }) => at).sort()
      const from = times[0]
      const to = times.at(-1)
      return { entries: records.length, broken, unreadable, digest, ...(from && to && { from, to }) }
    },
  }
}

/** Returns one entry from each write that is missing some. The chain only points to one entry per write. */
function incompleteWrites(links: readonly Link[]): ReadonlySet<Link> {
  const counting = links.filter(({ resources }) => resources !== undefined)
  const writes = Map.groupBy(counting, ({ version }) => version).values()
  return new Set(writes.flatMap((own) => own.slice(0, own.length < (own[0]?.resources ?? 0) ? 1 : 0)))
}
