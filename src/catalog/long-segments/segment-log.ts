import { isObject } from '../../base/is-object.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { SegmentDefinition } from '../../evaluation/model/model.ts'
import { readPartKeys, toPartKey } from '../../evaluation/model/part-keys.ts'
import type { ChangedDefinitions, LogPage, LogQuery, LogReader } from '../audit-log/change-log.ts'
import type { LogEntry } from '../audit-log/log-entry.ts'
import { decodeReplaced } from '../audit-log/replaced-definition.ts'
import { collectUsers, findWholeKey, withoutParts } from '../model/segment-parts.ts'

/** The stored segments, including parts. */
export interface StoredSegments {
  get(namespace: string, key: string): SegmentDefinition | undefined
  history(namespace: string, key: string, limit?: number): readonly LogEntry[]
}

/** Returns the key of the segment that has or had this part, or the key itself if it is not a part. */
export function findOwner(
  { kind, namespace, key }: Pick<LogEntry, 'namespace' | 'kind' | 'key'>,
  { get, history }: StoredSegments,
): string {
  if (kind !== 'segment') return key
  const owner = findWholeKey(key, (name) => get(namespace, name))
  if (owner !== key) return owner
  return findWholeKey(key, (name) =>
    listDefinitions(history(namespace, name)).find((earlier) => readPartKeys(earlier).includes(key)),
  )
}

/** Returns the definitions of a history, the newest first, including the one whose own entry has expired. */
export function listDefinitions(history: readonly LogEntry[]): readonly SegmentDefinition[] {
  const oldest = history.at(-1)
  const replaced = oldest?.replaced && { key: oldest.key, after: decodeReplaced(oldest.replaced, oldest.after) }
  const versions = replaced ? [...history, replaced] : history
  return versions.flatMap(({ key, after }) => (after ? [{ ...(after as SegmentDefinition), key }] : []))
}

/** Returns an entry of a segment, or of its part, as an entry of the segment `key`. */
export function wholeEntry(entry: LogEntry, key: string): LogEntry {
  const after = wholeDefinition(entry.after, key)
  return entry.key === key ? { ...entry, after } : { ...entry, key, part: entry.key, after }
}

function wholeDefinition(definition: unknown, key: string): unknown {
  return isObject(definition)
    ? { ...withoutParts({ ...(definition as unknown as SegmentDefinition), key }) }
    : definition
}

/**
 * Returns the changes of a segment and its parts as one change with the added and removed users. The segment comes
 * first if it changed. With `isExpired`, the log no longer has all previous users.
 */
function* joinChanges(
  key: string,
  changes: readonly ChangedDefinitions[],
  isExpired: boolean,
): Steps<ChangedDefinitions> {
  const before = changes.map((one) => one.before as SegmentDefinition | null)
  const after = changes.map((one) => one.after as SegmentDefinition | null)
  const left = isExpired ? new Set<string>() : yield* collectUsers(before)
  const right = yield* collectUsers(after)
  const removed = [...left.difference(right)]
  yield
  const added = [...right.difference(left)]
  const shownRemoved = shortened(removed)
  const shownAdded = shortened(added)
  const usersLeftOut = removed.length - shownRemoved.length + added.length - shownAdded.length
  const withUsers = (definition: unknown, included: readonly string[]) => {
    const whole = wholeDefinition(definition, key)
    if (!isObject(whole)) return null
    const { included: _, ...rest } = whole
    return removed.length + added.length === 0 ? rest : { ...rest, included }
  }
  return {
    before: isExpired ? null : withUsers(before[0], shownRemoved),
    after: withUsers(after[0], shownAdded),
    ...(usersLeftOut > 0 && { usersLeftOut }),
  }
}

/** Returns the first users, up to `shownCharactersMax`. */
function shortened(users: readonly string[]): readonly string[] {
  let charactersLeft = shownCharactersMax
  return users.filter((user) => {
    charactersLeft -= user.length
    return charactersLeft >= 0
  })
}

/** Caps the added users, and separately the removed users, in a long segment's entry. */
const shownCharactersMax = 100_000

/**
 * Returns an audit log with one entry per write of a long segment. `readDefinitions` returns only the users that the
 * write added and removed, because the complete lists of many entries would exceed the memory of a node.
 */
export function withWholeEntries(log: LogReader, stored: StoredSegments): LogReader {
  /** Returns undefined for further parts of the same write. */
  function whole(entry: LogEntry): LogEntry | undefined {
    if (entry.kind !== 'segment') return entry
    const key = findOwner(entry, stored)
    for (let index = -1, one = key; one !== entry.key; one = toPartKey(key, ++index))
      if (log.findRegister({ ...entry, key: one })) return undefined
    return wholeEntry(entry, key)
  }

  /** Returns the entries of one write about a segment and its parts. */
  function* findRelatedEntries({ part: _, ...write }: LogEntry): Steps<readonly LogEntry[]> {
    const { namespace, key } = write
    const found: LogEntry[] = []
    for (let index = -1, one = key; ; one = toPartKey(key, ++index)) {
      yield
      const register = log.findRegister({ ...write, key: one })
      const entry = register === undefined ? undefined : log.entry(register)
      if (entry) found.push(entry)
      else if (index >= 0 && !stored.get(namespace, one) && stored.history(namespace, one, 1).length === 0) return found
    }
  }

  const definitionBefore: LogReader['definitionBefore'] = ({ part, ...entry }) => {
    const before = log.definitionBefore(part === undefined ? entry : { ...entry, key: part })
    return entry.kind === 'segment' ? wholeDefinition(before, entry.key) : before
  }

  function ofWhole({ select, ...query }: LogQuery): LogQuery {
    const isShown = (entry: LogEntry) => {
      const one = whole(entry)
      return one !== undefined && (query.key ?? one.key) === one.key && (select?.(one) ?? true)
    }
    return { ...query, select: isShown }
  }

  const wholePage = (page: LogPage) => ({ ...page, entries: page.entries.map((entry) => whole(entry) ?? entry) })

  return {
    ...log,
    definitionBefore,
    *readDefinitions(entry) {
      yield
      // A scheduled change is not stored. It names the write that scheduled it.
      const isStored = entry.kind === 'segment' && entry.before !== entry.version
      const entries = isStored ? yield* findRelatedEntries(entry) : []
      if (entries.every(({ key }) => key === entry.key)) return { before: definitionBefore(entry), after: entry.after }
      const changes: ChangedDefinitions[] = []
      for (const one of entries) changes.push(yield* log.readDefinitions(one))
      const isExpired = entries.some((one, index) => one.before !== null && changes[index]?.before === null)
      return yield* joinChanges(entry.key, changes, isExpired)
    },
    query: (query) => wholePage(log.query(ofWhole(query))),
    search: async (query) => wholePage(await log.search(ofWhole(query))),
    entry(registerKey) {
      const entry = log.entry(registerKey)
      return entry && whole(entry)
    },
  }
}
