import type { EffectiveSettings } from '../../model/effective-settings.ts'
import type { Serve, Weight } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'
import { toPercent } from '../../model/values/percentage.ts'
import { isOnAt, weightsInForce } from '../time/schedule.ts'

type Settings = Pick<EffectiveSettings, 'enabled' | 'targeting'> & Partial<Pick<EffectiveSettings, 'switchSchedule'>>

/** Summarizes the settings of an environment at a time: `disabled: off`, `on`, `25 % on, 75 % off, 2 rules`. */
export function describeSettings({ enabled, switchSchedule = [], targeting }: Settings, nowMs: number): string {
  const { offVariation = 'nothing', rules = [], fallthrough } = targeting
  if (!isOnAt({ enabled, switchSchedule }, nowMs)) return `disabled: ${offVariation}`
  const most = describeServe(fallthrough, nowMs)
  return rules.length === 0 ? most : `${most}, ${rules.length} ${rules.length === 1 ? 'rule' : 'rules'}`
}

function describeServe(serve: Serve | undefined, nowMs: number): string {
  if (!serve) return 'nothing'
  if ('variation' in serve) return serve.variation
  if ('jsonLogic' in serve) return 'by an expression'
  const { coverage = bucketsCount } = serve.rollout
  const weights = describeWeights(weightsInForce(serve.rollout, nowMs))
  return coverage === bucketsCount ? weights : `${weights} for ${toPercent(coverage)} % of users`
}

/** Returns `25 % on, 75 % off`. */
export function describeWeights(weights: readonly Weight[]): string {
  return weights
    .filter(({ weight }) => weight > 0)
    .map(({ variation, weight }) => (weight === bucketsCount ? variation : `${toPercent(weight)} % ${variation}`))
    .join(', ')
}
