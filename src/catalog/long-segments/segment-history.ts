import { FlagsError } from '../../base/errors.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { Segment, SegmentDefinition } from '../../evaluation/model/model.ts'
import { readPartKeys } from '../../evaluation/model/part-keys.ts'
import type { LogEntry } from '../audit-log/log-entry.ts'
import { joinParts } from '../model/segment-parts.ts'
import type { ResourceStore } from '../writes/types.ts'
import { listDefinitions, wholeEntry } from './segment-log.ts'

/** The stored segments, including parts. */
type Segments = Pick<ResourceStore<Segment, SegmentDefinition>, 'get' | 'readHistory'>

/** Returns one entry for each write to a segment or its parts, newest first. */
export function* readWholeHistory(
  segments: Segments,
  namespace: string,
  key: string,
  limit?: number,
): Steps<readonly LogEntry[]> {
  const own = yield* segments.readHistory(namespace, key, limit)
  const seen = new Set(own.map(({ version }) => version))
  const more: LogEntry[] = []
  for (const part of listPartKeys(own, segments.get(namespace, key))) {
    const entries = yield* segments.readHistory(namespace, part, limit)
    more.push(...entries.filter(({ version }) => !seen.has(version) && seen.add(version)))
  }
  const all = more.length === 0 ? own : [...own, ...more].sort((a, b) => (a.version < b.version ? 1 : -1))
  return all.slice(0, limit).map((entry) => wholeEntry(entry, key))
}

/**
 * Returns an earlier version of a long segment with all of its users. Returns undefined if the segment never had parts,
 * or if the version is unknown or a deletion.
 */
export function* readWholeVersion(
  segments: Segments,
  namespace: string,
  key: string,
  version: string,
): Steps<SegmentDefinition | undefined> {
  const own = yield* segments.readHistory(namespace, key)
  if (listPartKeys(own, segments.get(namespace, key)).length === 0) return undefined
  const history = yield* readWholeHistory(segments, namespace, key)
  if (!history.some((entry) => entry.version === version)) return undefined
  const definition = yield* readStoredVersion(segments, namespace, key, version)
  if (!definition) return undefined
  const segment = { ...definition, namespace, key }
  const parts = new Map<string, SegmentDefinition | undefined>()
  for (const part of readPartKeys(segment))
    parts.set(part, yield* readStoredVersion(segments, namespace, part, version))
  return joinParts(segment, (part) => parts.get(part))
}

/** Returns the keys of all parts that a segment has or had. */
function listPartKeys(history: readonly LogEntry[], stored: Segment | undefined): readonly string[] {
  return [...new Set([...(stored ? [stored] : []), ...listDefinitions(history)].flatMap(readPartKeys))]
}

/** Reads one stored segment or part as of a version. Throws NOT_FOUND if its entry has expired. */
function* readStoredVersion(
  segments: Segments,
  namespace: string,
  key: string,
  version: string,
): Steps<SegmentDefinition | undefined> {
  const history = yield* segments.readHistory(namespace, key)
  const entry = history.find((one) => one.version <= version)
  if (entry) return (entry.after ?? undefined) as SegmentDefinition | undefined
  const next = history.at(-1)
  if (!next) return segments.get(namespace, key)
  if (next.before === null) return undefined
  throw new FlagsError('NOT_FOUND', `The history no longer has all users of version ${version}. Nothing was changed.`)
}
