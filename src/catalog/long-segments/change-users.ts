import { FlagsError } from '../../base/errors.ts'
import type { Segment } from '../../evaluation/model/model.ts'
import { readPartKeys, toPartKey } from '../../evaluation/model/part-keys.ts'
import { type Revision, withoutProvenance } from '../model/resource-change.ts'
import { joinParts, type SegmentBody, withParts } from '../model/segment-parts.ts'
import { type UsersChange, withUsers } from '../model/user-lists.ts'
import type { Catalog, WriteOptions, Written } from '../ports.ts'
import { checkPreconditions, withoutPreconditions } from '../writes/preconditions.ts'
import { canGetParts, isCausedByParts } from './first-parts.ts'

type Deps = Pick<Catalog, 'registers' | 'ruleset' | 'segments'>

interface Named {
  readonly namespace: string
  readonly key: string
}

/** `isWhole` is false if the value lacks the users, because joining the parts of a long list takes long. */
export interface ChangedUsers extends Written<Segment> {
  readonly isWhole: boolean
}

/**
 * Adds and removes included users. In a long list, it only rewrites small parts, because everything that a write
 * changes goes to the audit log and to every client. Throws whatever `revise` throws.
 */
export async function changeUsers(
  deps: Deps,
  named: Named,
  change: UsersChange,
  options: WriteOptions,
): Promise<ChangedUsers> {
  const { namespace, key } = named
  const stored = deps.ruleset.segment(namespace, key)
  const hasParts = stored !== undefined && readPartKeys(stored).length > 0
  // The store hides a segment that is itself a part.
  const getsParts = () =>
    stored &&
    deps.segments.get(namespace, key) &&
    canGetParts(stored, change.add, (part) => deps.ruleset.segment(namespace, part))
  if (hasParts || getsParts()) {
    try {
      return await changeParts(deps, named, change, options)
    } catch (error) {
      if (hasParts || !isCausedByParts(error)) throw error
    }
  }
  const next = (segment: Segment) => withChangedUsers(segment, change)
  return { ...(await deps.segments.revise(namespace, key, next, options)), isWhole: true }
}

export function withChangedUsers({ included = [], ...rest }: Segment, change: UsersChange): Segment {
  return { ...rest, included: [...new Set([...included, ...change.add]).difference(new Set(change.remove))] }
}

async function changeParts(
  { registers, ruleset }: Deps,
  { namespace, key }: Named,
  change: UsersChange,
  options: WriteOptions,
): Promise<ChangedUsers> {
  const read = (name: string) => ruleset.segment(namespace, name)
  const readVersion = () => ruleset.segmentVersion(namespace, key) as string
  checkPreconditions({ kind: 'segment', key, before: { version: readVersion() } }, options)
  const bodies = changedBodies(read(key) as Segment, read, change)
  const revisions = [...bodies].map(
    ([name, body]): Revision => ({ kind: 'segment', namespace, key: name, revise: () => body }),
  )
  const written = await registers.applyBatch(revisions, { ...withoutPreconditions(options), change: 'updated' })
  const { value: report, changes, replication } = written
  const stored = read(key)
  if (!stored) throw new FlagsError('NOT_FOUND', `Another write has deleted the segment "${key}".`)
  const withoutUsers = (name: string) => {
    const part = read(name)
    return part && { ...part, included: [] }
  }
  const { included: _, ...rest } = joinParts(stored, withoutUsers)
  const value = { ...rest, version: readVersion() }
  return {
    value,
    created: false,
    warnings: report.warnings,
    approvals: report.approvals,
    isWhole: false,
    changes,
    replication,
  }
}

/** Returns the parts that change, and the segment if it gets more parts. */
function changedBodies(
  stored: Segment,
  read: (key: string) => Segment | undefined,
  change: UsersChange,
): ReadonlyMap<string, SegmentBody> {
  const { key, included: own = [] } = stored
  const parts = readPartKeys(stored).map(read)
  const before = parts.map((part) => part?.included ?? [])
  // A segment without parts has the users itself.
  const lists = withUsers(before, { ...change, add: [...own, ...change.add] })
  const bodies = new Map<string, SegmentBody>()
  for (const [index, included] of lists.entries()) {
    const name = toPartKey(key, index)
    if (included !== before[index] || !parts[index]) bodies.set(name, { key: name, included })
  }
  if (lists.length > parts.length || own.length > 0) bodies.set(key, withParts(withoutProvenance(stored), lists.length))
  return bodies
}
