import { compileWindow } from '../../evaluation/compile/time/time-window.ts'
import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Prerequisite, Rule } from '../../evaluation/model/model.ts'
import { servedIn } from '../../evaluation/model/served.ts'
import { nameText } from '../description/value-text.ts'
import { weeklyHours } from '../edits/weekly-hours.ts'

type FindFlag = (namespace: string, key: string) => FlagDefinition | undefined

/** Names what keeps a flag from all users even while it is on: its weekly hours, or a prerequisite that nobody meets. */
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
      const { prerequisites, rules = [] } = settingsIn(dependent, environment).targeting
      const unmet = prerequisites?.find(isUnmet)
      if (unmet) known.set(dependent.key, `its prerequisite ${nameText(unmet.flag)}`)
      else if (isOutsideHours(rules, nowMs)) known.set(dependent.key, 'its weekly hours')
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

function isOutsideHours(rules: readonly Rule[], nowMs: number): boolean {
  const hours = weeklyHours(rules)
  try {
    return hours !== undefined && !compileWindow(hours)(nowMs)
  } catch {
    // Validation reports an invalid window.
    return false
  }
}
