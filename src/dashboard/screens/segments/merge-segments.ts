import { mergeEdits } from '../../../authoring/edits/merge-edits.ts'
import type { SegmentDefinition } from '../../api/types.ts'

type Edited = Partial<SegmentDefinition>

/** Applies our changes on top of someone else's version. User lists are merged, and for other settings ours win. */
export function mergeSegments(base: Edited, mine: Edited, theirs: Edited): Edited {
  const mergeList = (name: 'included' | 'excluded') => {
    const before = new Set(base[name])
    const ours = new Set(mine[name])
    const kept = (theirs[name] ?? []).filter((user) => ours.has(user) || !before.has(user))
    const added = (mine[name] ?? []).filter((user) => !before.has(user))
    const users = [...new Set([...kept, ...added])]
    return users.length > 0 ? users : undefined
  }
  return {
    ...mergeEdits(base, mine, theirs, new Set()),
    included: mergeList('included'),
    excluded: mergeList('excluded'),
  }
}
