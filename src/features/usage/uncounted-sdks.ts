import type { Scope } from '../../base/scope.ts'
import { type KeyUses, sdkReport, sdkUse } from '../../counters/key-uses.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'

/** Names the SDKs that may have read flags in the last 90 days without reporting it. Their flags look unused. */
export function listUncountedSdks(
  keyUses: Pick<KeyUses, 'startingWith'>,
  ruleset: Pick<Ruleset, 'environment'>,
  wants: (scope: Scope) => boolean,
): readonly string[] {
  function findScopes(prefix: string): ReadonlySet<string> {
    const scopes = keyUses.startingWith(prefix).flatMap((id) => {
      const [namespace = '', environment = ''] = id.slice(prefix.length).split('|')
      return wants({ namespace, environment }) ? `${namespace}|${ruleset.environment(namespace, environment)}` : []
    })
    return new Set(scopes)
  }
  // Browser SDKs only show up through their reports.
  const isUsed = (format: string) => findScopes(sdkUse(format)).size + findScopes(sdkReport(format)).size > 0
  const isSilent = (format: string) => !findScopes(sdkUse(format)).isSubsetOf(findScopes(sdkReport(format)))
  return [
    isUsed('flagd') && 'providers of flagd (not counted)',
    isUsed('launchdarkly') && 'LaunchDarkly SDKs (allFlags calls not counted)',
    isSilent('unleash') && 'Unleash SDKs (not counted)',
    isSilent('goff') && 'GO Feature Flag providers (not counted)',
  ].filter((name) => name !== false)
}
