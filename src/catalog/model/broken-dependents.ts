import { dependentWarnings } from '../../authoring/warnings/renamed-variations.ts'
import type { Warning } from '../../authoring/warnings/warning.ts'
import { resourceKey } from '../../base/register-keys.ts'
import { type DefinitionSource, findReferringFlags } from '../../evaluation/model/dependents.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { ResourceChange } from './resource-change.ts'

/** Hides what the caller may not see of a flag. `Permissions` implements it. */
interface FlagView {
  flag<T extends object>(flag: T): T
}

type Varied = Pick<FlagDefinition, 'namespace' | 'key' | 'variations'>

/**
 * Warns about flags that require a variation that is being removed or renamed, since they would fall back to their off
 * variation for everyone.
 */
export function brokenBy(source: DefinitionSource, before: Varied, after: Varied, permissions?: FlagView): Warning[] {
  // Searching all flags would double the time of each write.
  if (hasAll(before, after)) return []
  const dependents = findReferringFlags(source, after.namespace, after.key)
  return dependentWarnings(after, permissions ? dependents.map((flag) => permissions.flag(flag)) : dependents)
}

/** The same for several changes, which can include the dependents. Paths start with the key, as for imports. */
export function brokenByAll(
  source: DefinitionSource,
  changes: readonly ResourceChange[],
  permissions: FlagView,
): readonly Warning[] {
  const flags = changes.filter(({ kind }) => kind === 'flag') as readonly {
    readonly before: FlagDefinition | null
    readonly after: FlagDefinition | null
    readonly namespace: string
    readonly key: string
  }[]
  const removing = flags.flatMap(({ key, before, after }) =>
    before && after && !hasAll(before, after) ? [{ key, before, after }] : [],
  )
  if (removing.length === 0) return []
  const changed = new Set(flags.map(({ namespace, key }) => resourceKey('flag', namespace, key)))
  const result: DefinitionSource = {
    ...source,
    flags: (name) => [
      ...source.flags(name).filter(({ namespace, key }) => !changed.has(resourceKey('flag', namespace, key))),
      ...flags.flatMap(({ namespace, after }) => (after && namespace === name ? [after] : [])),
    ],
  }
  return removing.flatMap(({ key, before, after }) =>
    placed('flags', key, brokenBy(result, before, after, permissions)),
  )
}

/** Returns warnings whose paths start with the key of the resource. */
export function placed(section: 'flags' | 'segments', key: string, warnings: readonly Warning[]): Warning[] {
  const at = joinPath(section, key)
  return warnings.map((warning) => ({ ...warning, path: warning.path === '' ? at : `${at}.${warning.path}` }))
}

function hasAll(before: Varied, after: Varied): boolean {
  return Object.keys(before.variations).every((name) => Object.hasOwn(after.variations, name))
}
