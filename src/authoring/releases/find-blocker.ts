import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Prerequisite } from '../../evaluation/model/model.ts'
import { servedIn } from '../../evaluation/model/served.ts'

type FindFlag = (namespace: string, key: string) => FlagDefinition | undefined

/** Returns a prerequisite that no user meets, so that the flag is served to nobody even while it is on. */
export function findBlocker(
  flag: FlagDefinition,
  environment: string,
  nowMs: number,
  find: FindFlag,
): string | undefined {
  // Merges can leave circular prerequisites.
  const known = new Map<string, string | undefined>()
  function search(dependent: FlagDefinition): string | undefined {
    if (!known.has(dependent.key)) {
      known.set(dependent.key, undefined)
      known.set(dependent.key, settingsIn(dependent, environment).targeting.prerequisites?.find(isUnmet)?.flag)
    }
    return known.get(dependent.key)
  }
  function isUnmet({ flag: key, variations, enabled }: Prerequisite): boolean {
    const required = find(flag.namespace, key)
    if (!required) return false
    const { offVariation = '', overrides = {}, rules = [] } = settingsIn(required, environment).targeting
    const served = servedIn(required, environment, nowMs)
    if (!served.enabled || search(required)) return (enabled && !served.enabled) || !variations.includes(offVariation)
    const isUniform = rules.length + Object.keys(overrides).length === 0 && served.weights.length > 0
    return isUniform && served.weights.every(({ variation, weight }) => weight === 0 || !variations.includes(variation))
  }
  return search(flag)
}
