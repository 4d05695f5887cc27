import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { allSettingsIn, segmentsIn } from '../../catalog/writes/protected-effects.ts'
import { clashes, merged } from '../../evaluation/model/edits/merge-edits.ts'
import { defaultEnvironment, settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { flagReferences, reach } from '../../evaluation/model/references.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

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
      sameJson(allSettingsIn(seen as FlagDefinition, name), allSettingsIn(current as FlagDefinition, name)),
    )
  if (!isEqual(before, held) || clashes(before, after, held).length > 0) return 'outdated'
  const next = merged(before, after, held, new Set())
  // The change can let an environment inherit settings of the top level, which may have changed.
  return isEqual(after, next) ? next : 'outdated'
}

/**
 * Returns the segments behind the changed flags, each with its version. While no protected environment uses a segment,
 * it can change without approval, even if a proposal refers to it.
 */
export function segmentsBehind(
  changes: readonly ResourceChange[],
  definitions: Pick<Ruleset, 'segment'>,
): readonly string[] {
  const proposed = new Map(
    changes.flatMap(({ kind, namespace, key, after }) =>
      kind === 'segment' ? [[`${namespace}|${key}`, (after ?? undefined) as SegmentDefinition | undefined]] : [],
    ),
  )
  const found = changes.flatMap(({ kind, namespace, after }) => {
    if (kind !== 'flag' || !after) return []
    const flag = after as FlagDefinition
    const environments = [defaultEnvironment, ...Object.keys(flag.environments ?? {})]
    const named = environments.flatMap((name) => [...flagReferences(settingsIn(flag, name).targeting).segments.keys()])
    const nameOf = (key: string) => `${namespace}|${key}`
    const segmentOf = (key: string) =>
      proposed.has(nameOf(key)) ? proposed.get(nameOf(key)) : definitions.segment(namespace, key)
    return [...reach(named, (key) => segmentsIn(segmentOf(key)))]
      .filter((key) => !proposed.has(nameOf(key)))
      .map((key) => `${nameOf(key)}|${definitions.segment(namespace, key)?.version ?? ''}`)
  })
  return [...new Set(found)].sort()
}
