import { isObject } from '../../base/is-object.ts'
import { segmentBytesMax } from '../../base/limits.ts'
import { mapInSteps, runAtOnce, type Steps } from '../../base/pauses/steps.ts'
import { resourceKey } from '../../base/register-keys.ts'
import type { Condition, Segment, SegmentDefinition } from '../../evaluation/model/model.ts'
import { partMark, readPartKeys, toPartKey } from '../../evaluation/model/part-keys.ts'
import { replaceNonJson } from '../../evaluation/model/values/whole-numbers.ts'
import { digestStamps } from '../../evaluation/ruleset/flag-version.ts'
import { countCharacters, partCharactersMax, withOrderedUsers } from './user-lists.ts'

/** Adding this many new users to a set takes up to a millisecond. */
const usersPerStep = 1_000

/** A segment as people send it. */
export type SegmentBody = Partial<SegmentDefinition> & { readonly key: string }

/** Reads a stored segment. */
export type ReadSegment = (key: string) => SegmentDefinition | undefined

/**
 * A segment is split once its user list is long, and stays split even if the list shrinks, because another node may be
 * changing its parts concurrently.
 */
export function needsParts(body: unknown, stored: SegmentDefinition | undefined): body is SegmentBody {
  if (!isObject(body) || readPartKeys(body).length > 0) return false
  const { included = [] } = body
  if (!Array.isArray(included) || !included.every((user) => typeof user === 'string')) return false
  if (stored && readPartKeys(stored).length > 0) return true
  return included.length > 0 && exceedsRegister(body)
}

function exceedsRegister(body: Pick<SegmentBody, 'included'>): boolean {
  if (countCharacters(body.included) > segmentBytesMax) return true
  const text = JSON.stringify(body, replaceNonJson)
  return text.length * 3 > segmentBytesMax && new TextEncoder().encode(text).length > segmentBytesMax
}

/** Returns the key of the segment that has this part, or the key itself if it is not a part. */
export function findWholeKey(key: string, read: ReadSegment): string {
  const at = key.lastIndexOf(partMark)
  if (at <= 0) return key
  const whole = key.slice(0, at)
  const segment = read(whole)
  return segment && readPartKeys({ ...segment, key: whole }).includes(key) ? whole : key
}

/** Returns a stored segment with the users of its parts. Its version is the newest one of them. */
export function joinParts<S extends SegmentDefinition & Partial<Segment>>(segment: S, read: ReadSegment): S {
  const keys = readPartKeys(segment)
  if (keys.length === 0) return segment
  const parts = keys.map(read).filter((part) => part !== undefined)
  const users = runAtOnce(collectUsers([segment, ...parts]))
  return { ...withoutParts(segment), included: [...users], ...pickNewest([segment, ...parts]) }
}

/** Returns the users that any of these segments include. `flatMap` takes several times as long for long lists. */
export function* collectUsers(segments: readonly (Pick<SegmentBody, 'included'> | null)[]): Steps<Set<string>> {
  const users = new Set<string>()
  for (const segment of segments) {
    for (const user of segment?.included ?? []) users.add(user)
    yield
  }
  return users
}

/** Returns a stored segment without the references to its parts, and so without their users. */
export function withoutParts<S extends SegmentBody>(segment: S): S {
  const parts = readPartKeys(segment).length
  if (parts === 0) return segment
  const { if: condition, ...rest } = segment
  const [own] = (condition as { readonly any: readonly Condition[] }).any.slice(parts)
  return { ...rest, ...(own && { if: own }) } as S
}

/** A change of a stored segment. `after` is null for a deletion. */
interface StoredChange {
  readonly namespace: string
  readonly key: string
  readonly after: object | null
}

/**
 * Returns a function for the segments that one write changes. It identifies the other parts of the same long segment,
 * for `computeVersion`, and returns undefined for an ordinary segment.
 */
export function identifyUnchangedParts(
  changes: readonly StoredChange[],
  stored: (namespace: string, key: string) => object | undefined,
): (change: StoredChange) => string | undefined {
  const written = new Map(changes.map((one) => [resourceKey('segment', one.namespace, one.key), one]))
  return ({ namespace, key }) => {
    const findChange = (name: string) => written.get(resourceKey('segment', namespace, name))
    const read = (name: string) => {
      const change = findChange(name)
      return (change ? (change.after ?? undefined) : stored(namespace, name)) as Segment | undefined
    }
    const whole = findWholeKey(key, read)
    const parts = readPartKeys({ ...read(whole), key: whole })
    if (parts.length === 0) return undefined
    const stamps = [whole, ...parts].flatMap((name) => {
      const part = read(name)
      return part ? [[name, findChange(name) ? '' : part.version] as const] : []
    })
    return digestStamps(stamps)
  }
}

function pickNewest(stored: readonly Partial<Segment>[]): Partial<Segment> {
  const [newest] = stored.toSorted((a, b) => ((a.version ?? '') < (b.version ?? '') ? 1 : -1))
  if (newest?.version === undefined) return {}
  const { version, updatedAt, updatedBy } = newest
  return { version, updatedAt, ...(updatedBy !== undefined && { updatedBy }) }
}

/** Returns a segment and its parts. A list that would fit into one register keeps its order. */
export function* splitUp(body: SegmentBody, read: ReadSegment): Steps<readonly [SegmentBody, ...SegmentBody[]]> {
  const { key, included = [] } = body
  const stored = read(key)
  const before = (stored ? readPartKeys(stored) : []).map((part) => read(part)?.included ?? [])
  const lists = exceedsRegister(body)
    ? yield* filled(before, included)
    : withOrderedUsers(before, [...new Set(included)])
  const parts = lists.map((users, at) => ({ key: toPartKey(key, at), included: users }))
  return [withParts(body, parts.length), ...parts]
}

/** Returns lists with these users. Users stay in the list that has them, and new ones fill the first with room. */
function* filled(before: readonly (readonly string[])[], included: readonly string[]): Steps<readonly string[][]> {
  const left = new Set<string>()
  for (const user of included) if (left.add(user).size % usersPerStep === 0) yield
  const lists = yield* mapInSteps(before, (list) => list.filter((user) => left.delete(user)))
  let index = 0
  let characters = countCharacters(lists[0])
  for (const user of left) {
    const more = countCharacters([user])
    while (characters > 0 && characters + more > partCharactersMax) characters = countCharacters(lists[++index])
    const list = lists[index] ?? []
    if (list.length === 0) yield
    lists[index] = list
    list.push(user)
    characters += more
  }
  return lists
}

/** Returns a segment that includes this number of parts, instead of its own users and its previous parts. */
export function withParts(segment: SegmentBody, count: number): SegmentBody {
  const { included: _, if: condition, ...rest } = withoutParts(segment)
  const parts = Array.from({ length: count }, (_, index) => ({ segment: toPartKey(segment.key, index) }))
  return { ...rest, if: { any: [...parts, ...(condition ? [condition] : [])] } }
}
