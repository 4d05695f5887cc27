import { parseInstant } from '../../evaluation/compile/time/instant.ts'
import { isOnAt } from '../../evaluation/compile/time/schedule.ts'
import type { EffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { Serve } from '../../evaluation/model/model.ts'

/**
 * Returns settings without past steps of schedules. Afterwards, a flag that a schedule turned on, or released to all
 * users, needs no clock and no percentage. Keeps the schedules of other algorithms, which the formats may have.
 */
export function withoutPastSteps(settings: EffectiveSettings, nowMs: number): EffectiveSettings {
  const isPast = ({ at }: { readonly at: string }) => (parseInstant(at) ?? Number.POSITIVE_INFINITY) <= nowMs
  const settled = (serve: Serve): Serve => {
    if (!('rollout' in serve) || (serve.rollout.algorithm ?? 'flags') !== 'flags') return serve
    const { schedule = [], curve: _, ...rollout } = serve.rollout
    const last = schedule.at(-1)
    return last && isPast(last) ? { rollout: { ...rollout, weights: last.weights } } : serve
  }
  const { rules, fallthrough } = settings.targeting
  return {
    ...settings,
    enabled: isOnAt(settings, nowMs),
    switchSchedule: settings.switchSchedule.filter((step) => !isPast(step)),
    targeting: {
      ...settings.targeting,
      ...(rules && { rules: rules.map((rule) => ({ ...rule, serve: settled(rule.serve) })) }),
      ...(fallthrough && { fallthrough: settled(fallthrough) }),
    },
  }
}
