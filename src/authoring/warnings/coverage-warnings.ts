import { defaultEnvironment, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Rollout, Targeting, Weight } from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { Warning } from './warning.ts'

/** Coverage and weights multiply: 50 % of 20 % is 10 %. `at` is the path of the rollout. */
export function rolloutWarning({ coverage = bucketsCount, weights }: Rollout, at: string): Warning[] {
  const [first] = weights
  return coverage === bucketsCount || !isSplit(weights) || !first ? [] : [smallerShare(first, coverage, at)]
}

/**
 * Warns when a write changes the percentage of a fallthrough that has a coverage. Removing the coverage moves users,
 * and keeping it reduces the effective percentage.
 */
export function coverageWarnings(before: FlagDefinition, after: FlagDefinition): Warning[] {
  const own = Object.entries(after.environments ?? {}).flatMap(([name, { fallthrough }]) => (fallthrough ? name : []))
  return [defaultEnvironment, ...own].flatMap((environment): Warning[] => {
    const { targeting, locate } = getEffectiveSettings(after, environment)
    const former = findRollout(getEffectiveSettings(before, environment).targeting)
    const next = findRollout(targeting)
    if (!former || !next || (former.coverage ?? bucketsCount) === bucketsCount) return []
    const at = `${locate('fallthrough')}.rollout`
    if (next.coverage === undefined) {
      const message = `is removed: the rollout includes all users instead of ${toPercent(former.coverage ?? 0)} % of them. Users can gain or lose a variation`
      return [{ code: 'COVERAGE_REMOVED', path: `${at}.coverage`, message }]
    }
    if (next.coverage !== former.coverage) return []
    // `rolloutWarning` reports a new split.
    if (isSplit(next.weights) && !sameJson(next.weights, former.weights)) return []
    const known = [former, ...(former.schedule ?? [])]
    const added = [next, ...(next.schedule ?? [])].find(
      ({ weights }) => !known.some((one) => sameJson(one.weights, weights)),
    )
    const share = added?.weights.find(({ variation, weight }) => weight > 0 && variation !== targeting.offVariation)
    return share ? [smallerShare(share, next.coverage, at)] : []
  })
}

function findRollout({ fallthrough }: Targeting): Rollout | undefined {
  return fallthrough && 'rollout' in fallthrough ? fallthrough.rollout : undefined
}

function isSplit(weights: readonly Weight[]): boolean {
  return weights.filter(({ weight }) => weight > 0).length > 1
}

function smallerShare({ variation, weight }: Weight, coverage: number, at: string): Warning {
  const message =
    coverage === 0
      ? 'the rollout includes no users, because its coverage is 0'
      : `"${variation}" goes to ${toPercent((weight * coverage) / bucketsCount)} % of the users, not to ${toPercent(weight)} %, because the rollout includes only ${toPercent(coverage)} % of them`
  return { code: 'ROLLOUT_SMALLER', path: `${at}.coverage`, message }
}
