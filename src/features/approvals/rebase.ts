import { clashes, merged } from '../../authoring/edits/merge-edits.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { collectSettings } from '../../catalog/writes/protected-effects.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

/**
 * Returns the result of a proposed change for the current definition, or null for a deletion. Keeps later changes of
 * other settings. Returns `outdated` if a protected environment differs from what the approvers saw, or if the same
 * settings changed.
 */
export function rebased(
  { kind, before, after }: ResourceChange,
  held: object | undefined,
  protectedEnvironments: readonly string[],
): object | null | 'outdated' {
  if (before === null || !held) return before === null && !held ? after : 'outdated'
  if (kind === 'segment' || after === null) return sameJson(before, held) ? after : 'outdated'
  const isEqual = (seen: object, current: object) =>
    protectedEnvironments.every((name) =>
      sameJson(collectSettings(seen as FlagDefinition, name), collectSettings(current as FlagDefinition, name)),
    )
  if (!isEqual(before, held) || clashes(before, after, held).length > 0) return 'outdated'
  const next = merged(before, after, held, new Set())
  // The change can let an environment inherit settings of the top level, which may have changed.
  return isEqual(after, next) ? next : 'outdated'
}
