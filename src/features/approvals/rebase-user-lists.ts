import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import type { SegmentDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

const listNames = ['included', 'excluded'] as const
type UserLists = Pick<SegmentDefinition, (typeof listNames)[number]>

/**
 * Replays a proposal that only adds and removes users on the current segments. A change stays as proposed, and so
 * becomes outdated, if one of its users or anything else about the segment has changed since.
 *
 * Other proposals are left alone, because they could put a segment into use along with users that nobody reviewed.
 */
export function rebaseUserLists(
  changes: readonly ResourceChange[],
  readStored: (change: ResourceChange) => object | undefined,
): readonly ResourceChange[] {
  if (!changes.every(({ kind, before, after }) => kind === 'segment' && differOnlyInUsers(before, after)))
    return changes
  return changes.map((change) => {
    const [before, after] = [change.before as UserLists, change.after as UserLists]
    const stored: UserLists | undefined = readStored(change)
    if (!stored || sameJson(before, stored) || !differOnlyInUsers(before, stored)) return change
    if (!findChangedUsers(before, after).isDisjointFrom(findChangedUsers(before, stored))) return change
    const merged = { ...stored }
    for (const name of listNames) {
      const changed = new Set(before[name]).symmetricDifference(new Set(after[name]))
      if (changed.size > 0) merged[name] = [...new Set(stored[name]).symmetricDifference(changed)]
    }
    return { ...change, before: stored, after: merged }
  })
}

function differOnlyInUsers(a: object | null, b: object | null): boolean {
  const noUsers = { included: [], excluded: [] }
  return a !== null && b !== null && sameJson({ ...a, ...noUsers }, { ...b, ...noUsers })
}

function findChangedUsers(before: UserLists, after: UserLists): Set<string> {
  return new Set(listNames.flatMap((name) => [...new Set(before[name]).symmetricDifference(new Set(after[name]))]))
}
