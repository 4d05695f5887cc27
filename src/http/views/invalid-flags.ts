import type { Scope } from '../../base/scope.ts'
import { isAvailableToBrowsers } from '../../evaluation/model/available-to.ts'
import { collectReferences } from '../../evaluation/model/dependents.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { collectFlagReferences, collectSegmentReferences } from '../../evaluation/model/references.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/** Flags and segments that the hints name. */
const namedMax = 20

/**
 * Returns a hint for each stored flag or segment that has an error. Nodes reject invalid writes, but partitioned nodes
 * can accept conflicting ones, such as deleting a segment and creating a flag that uses it.
 */
export function invalidFlagHints(ruleset: Ruleset, isSeen: (scope: Scope) => boolean): readonly string[] {
  const hasIssues = ruleset.size().faults > 0
  const hints = ruleset.namespaces().flatMap((namespace) => {
    const environments = new Set([defaultEnvironment, ...ruleset.others(namespace).environments.keys()])
    const seen = [...environments].filter((environment) => isSeen({ namespace, environment }))
    if (seen.length === 0) return []
    const issues = new Map<string, string>()
    for (const key of ruleset.invalidFlags(namespace)) {
      // Most errors are the same in all environments.
      const faults = seen.values().map((environment) => ruleset.findFault(namespace, environment, key))
      const fault = faults.find(Boolean)
      if (fault) issues.set(`flag "${key}"`, fault)
    }
    for (const [key, missing] of hasIssues ? missingSegments(ruleset, namespace) : [])
      issues.set(`segment "${key}"`, `refers to the segment "${missing}", which does not exist`)
    for (const [key, hidden] of brokenForPages(ruleset, namespace, seen)) {
      const issue = `browser apps cannot evaluate it, because it refers to the flag "${hidden}", which is for servers only. Give both the same availableTo`
      if (!issues.has(`flag "${key}"`)) issues.set(`flag "${key}"`, issue)
    }
    const place = namespace === 'default' ? '' : ` of the namespace ${namespace}`
    return [...issues].sort().map(([name, issue]) => `the ${name}${place} has an error: ${issue}`)
  })
  const more = hints.length - namedMax
  return more > 0 ? [...hints.slice(0, namedMax), `${more} more flags and segments have errors`] : hints
}

/** Returns the flags of pages that refer to a flag for servers only in one of the environments, with its key. */
function brokenForPages(
  ruleset: Ruleset,
  namespace: string,
  environments: readonly string[],
): readonly (readonly [string, string])[] {
  const flags = ruleset.flags(namespace)
  const serverKeys = new Set(flags.filter((flag) => !isAvailableToBrowsers(flag)).map(({ key }) => key))
  if (serverKeys.size === 0) return []
  const isForServers = (key: string) => serverKeys.has(key)
  return flags
    .filter((flag) => isAvailableToBrowsers(flag) && collectReferences(flag).flags.some(isForServers))
    .flatMap((flag) => {
      const named = environments.flatMap((name) => [
        ...collectFlagReferences(getEffectiveSettings(flag, name).targeting).flags.keys(),
      ])
      const hidden = named.find(isForServers)
      return hidden === undefined ? [] : [[flag.key, hidden] as const]
    })
}

/** Returns the segments that refer to a missing one, with its key. */
function missingSegments(ruleset: Ruleset, namespace: string): readonly (readonly [string, string])[] {
  return ruleset.segments(namespace).flatMap((segment) => {
    const missing = [...collectSegmentReferences(segment).segments.keys()].find(
      (key) => !ruleset.segment(namespace, key),
    )
    return missing === undefined ? [] : [[segment.key, missing] as const]
  })
}
