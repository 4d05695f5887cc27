import { findEditConflicts, mergeEdits } from '../../authoring/edits/merge-edits.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { collectSettings } from '../../catalog/writes/protected-effects.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

/**
 * Returns the result of a proposed change for the current definition, or null for a deletion. Keeps later changes of
 * other settings. Returns `outdated` if the same settings changed, or if the effect on a protected environment is not
 * the reviewed one: either exactly the same change, or none at all.
 */
export function rebaseChange(
  { kind, before, after }: ResourceChange,
  held: object | undefined,
  protectedEnvironments: readonly string[],
): object | null | 'outdated' {
  if (before === null || !held) return before === null && !held ? after : 'outdated'
  if (kind === 'segment' || after === null) return sameJson(before, held) ? after : 'outdated'
  if (findEditConflicts(before, after, held).length > 0) return 'outdated'
  const next = mergeEdits(before, after, held, new Set())
  const isAsReviewed = (name: string) => {
    const isSame = (one: object, other: object) =>
      sameJson(collectSettings(one as FlagDefinition, name), collectSettings(other as FlagDefinition, name))
    // `next` needs checking too, because an environment can inherit top-level settings that have changed.
    return isSame(before, after) ? isSame(held, next) : isSame(before, held) && isSame(after, next)
  }
  return protectedEnvironments.every(isAsReviewed) ? next : 'outdated'
}
