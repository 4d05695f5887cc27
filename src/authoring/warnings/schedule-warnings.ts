import { parseInstant } from '../../evaluation/compile/time/instant.ts'
import type { EnvironmentSettings, FlagDefinition, Serve } from '../../evaluation/model/model.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { Warning } from './warning.ts'

/**
 * Warns about schedules with no future step, because a mistyped year changes a flag immediately. Also warns about
 * guards that could only pause such a schedule.
 */
export function scheduleWarnings(flag: FlagDefinition, nowMs: number): Warning[] {
  const environments = Object.entries(flag.environments ?? {})
  return [
    ...checkSettings(flag, '', nowMs),
    ...environments.flatMap(([name, settings]) => checkSettings(settings, `${joinPath('environments', name)}.`, nowMs)),
  ]
}

function checkSettings(settings: EnvironmentSettings, prefix: string, nowMs: number): Warning[] {
  const { enabled = false, switchSchedule, rules = [], fallthrough } = settings
  const step = findLastPastStep(switchSchedule, nowMs)
  const state = step?.enabled ? 'on' : 'off'
  const serves = [...rules.map(({ serve }, index) => [`rules[${index}].serve`, serve] as const)]
  return [
    ...(step && step.enabled !== enabled
      ? [over(`${prefix}switchSchedule`, step.at, `the flag is already ${state}`)]
      : []),
    ...[...serves, ['fallthrough', fallthrough] as const].flatMap(([path, serve]) => {
      const weights = findLastPastStep(findSchedule(serve), nowMs)
      return weights ? over(`${prefix}${path}.rollout.schedule`, weights.at, 'its last weights already apply') : []
    }),
    ...guardWarnings(fallthrough, `${prefix}fallthrough.rollout.guards`, nowMs),
  ]
}

function guardWarnings(serve: Serve | undefined, path: string, nowMs: number): Warning[] {
  const { guards = [], schedule, waitingSteps, release } = serve && 'rollout' in serve ? serve.rollout : {}
  if (waitingSteps || release?.suspendedAt || (schedule && !findLastPastStep(schedule, nowMs))) return []
  const message = 'has no effect, because there are no scheduled steps left to pause. Use "off".'
  return guards.flatMap(({ then: action }, index) =>
    action === 'pause' ? { code: 'GUARD_WITHOUT_EFFECT', path: `${path}[${index}].then`, message } : [],
  )
}

function over(path: string, at: string, effect: string): Warning {
  return { code: 'SCHEDULE_OVER', path, message: `ended at ${at}, so ${effect}. Check the date.` }
}

function findSchedule(serve: Serve | undefined) {
  return serve && 'rollout' in serve ? serve.rollout.schedule : undefined
}

/** Returns the last step if its time has passed. */
function findLastPastStep<Step extends { readonly at: string }>(
  steps: readonly Step[] = [],
  nowMs: number,
): Step | undefined {
  const last = steps.at(-1)
  return last && (parseInstant(last.at) ?? nowMs + 1) <= nowMs ? last : undefined
}
