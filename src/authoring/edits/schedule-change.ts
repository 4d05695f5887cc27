import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type {
  EnvironmentSettings,
  FlagDefinition,
  Rollout,
  ScheduleStep,
  Serve,
  SwitchStep,
  Weight,
} from '../../evaluation/model/model.ts'
import { findDefaultRollout, resolveDefaultResult, resolveWeights } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { arrangeWeights } from './arrange-weights.ts'
import { createSiblingRollout } from './rule-percentages.ts'
import { withEnvironmentSettings } from './with-settings.ts'

export interface ScheduledChange {
  readonly at: string
  /** What users without a matching rule get from then on, or `off` to turn the flag off. */
  readonly weights: readonly Weight[] | 'off'
}

/** Adds a change to an environment's schedule. If the flag would be off at that time, the change also turns it on. */
export function scheduleChange(
  flag: FlagDefinition,
  environment: string,
  { at, weights }: ScheduledChange,
): FlagDefinition {
  if (weights === 'off') return scheduleSwitch(flag, environment, { at, enabled: false })
  const { switchSchedule, targeting } = getEffectiveSettings(flag, environment)
  // A later launch may have needed no weights of its own so far. It has to keep its audience.
  const launches = switchSchedule
    .filter((step) => step.enabled && Date.parse(step.at) > Date.parse(at))
    .map((step) => ({ at: step.at, weights: resolveWeights(targeting.fallthrough, Date.parse(step.at)) }))
  return [{ at, weights }, ...launches].reduce(
    (changed, step) => scheduleWeights(changed, environment, step),
    scheduleSwitch(flag, environment, { at, enabled: true }),
  )
}

/** Removes the change at a time. If it would have turned the flag on, the next change does so instead. */
export function cancelChange(flag: FlagDefinition, environment: string, atMs: number): FlagDefinition {
  const { switchSchedule } = getEffectiveSettings(flag, environment)
  const rollout = findDefaultRollout(flag, environment)
  const isCanceled = ({ at }: { readonly at: string }) => Date.parse(at) === atMs
  const switches = switchSchedule.filter((step) => !isCanceled(step))
  const steps = rollout?.schedule?.filter((step) => !isCanceled(step)) ?? []
  const rest = withEnvironmentSettings(flag, environment, {
    ...(switchSchedule.some(isCanceled) && toSwitchSettings(flag, environment, switches)),
    ...(rollout?.schedule?.some(isCanceled) && { fallthrough: toServe(rollout, steps) }),
  })
  const next = steps.find(({ at }) => Date.parse(at) > atMs)
  const wasOn = next && resolveDefaultResult(flag, environment, Date.parse(next.at)).enabled
  return wasOn ? scheduleSwitch(rest, environment, { at: next.at, enabled: true }) : rest
}

/** Returns the times of the coming changes to the switch and the default rule, soonest first. */
export function listChangeTimes(flag: FlagDefinition, environment: string, nowMs: number): readonly number[] {
  const steps = [
    ...getEffectiveSettings(flag, environment).switchSchedule,
    ...(findDefaultRollout(flag, environment)?.schedule ?? []),
  ]
  return [...new Set(steps.map(({ at }) => Date.parse(at)))].filter((atMs) => atMs > nowMs).sort((a, b) => a - b)
}

function scheduleSwitch(flag: FlagDefinition, environment: string, step: SwitchStep): FlagDefinition {
  if (resolveDefaultResult(flag, environment, Date.parse(step.at)).enabled === step.enabled) return flag
  const steps = insertStep(getEffectiveSettings(flag, environment).switchSchedule, step)
  return withEnvironmentSettings(flag, environment, toSwitchSettings(flag, environment, steps))
}

/** Without `enabled`, an environment with no steps would inherit those of `default`. */
function toSwitchSettings(
  flag: FlagDefinition,
  environment: string,
  steps: readonly SwitchStep[],
): EnvironmentSettings {
  return steps.length > 0
    ? { switchSchedule: steps }
    : { enabled: getEffectiveSettings(flag, environment).enabled, switchSchedule: undefined }
}

function scheduleWeights(flag: FlagDefinition, environment: string, { at, weights }: ScheduleStep): FlagDefinition {
  const { targeting } = getEffectiveSettings(flag, environment)
  const former = resolveWeights(targeting.fallthrough, Date.parse(at))
  const rollout = findDefaultRollout(flag, environment) ?? createSiblingRollout(former, targeting)
  const { schedule = [], curve, guards } = rollout
  const split = [former, rollout.weights, ...schedule.map((step) => step.weights)].find(({ length }) => length > 1)
  const arranged = arrangeWeights(weights, split ?? [])
  const served = arranged.filter(({ weight }) => weight > 0)
  if (
    sameJson(
      served,
      former.filter(({ weight }) => weight > 0),
    )
  )
    return flag
  // Visitors without a user key get the last variation even at 0%, so "everyone" lists only one where it can.
  const step = { at, weights: curve === 'linear' || guards ? arranged : served }
  return withEnvironmentSettings(flag, environment, { fallthrough: toServe(rollout, insertStep(schedule, step)) })
}

function toServe({ schedule: _, ...rollout }: Rollout, schedule: readonly ScheduleStep[]): Serve {
  if (schedule.length > 0) return { rollout: { ...rollout, schedule } }
  const [first, second] = rollout.weights
  return first && !second && rollout.coverage === undefined ? { variation: first.variation } : { rollout }
}

/** Replaces a step at the same time. */
function insertStep<Step extends { readonly at: string }>(steps: readonly Step[], step: Step): readonly Step[] {
  const others = steps.filter(({ at }) => Date.parse(at) !== Date.parse(step.at))
  return [...others, step].sort((a, b) => Date.parse(a.at) - Date.parse(b.at))
}
