import { printable } from '../../base/text/printable.ts'
import type { EnvironmentSettings } from './model.ts'

/** `off` turned the flag off, `back` set its percentages to 0, and `pause` ended its schedule. */
export const stopActions = ['off', 'back', 'pause'] as const
export type StopAction = (typeof stopActions)[number]

/** The record of a switch-off, or of a rollout that was stopped (docs/decisions/059). */
export interface Stop {
  readonly environment: string
  readonly action: StopAction
  /** True for an emergency. Only a write that asks to turn this flag on ends it. */
  readonly held: boolean
  /** RFC 3339. */
  readonly at: string
  /** Name of the author. Missing for keys that see no authors. */
  readonly by?: string | undefined
  readonly reason?: string | undefined
}

/** Returns whether a switch is on, inherits its state, or has a step that turns it on. */
export function canBeOn({ enabled, switchSchedule = [] }: Pick<EnvironmentSettings, 'enabled' | 'switchSchedule'>) {
  return enabled !== false || switchSchedule.some((step) => step.enabled)
}

const deeds: Readonly<Record<StopAction, string>> = {
  off: 'turned it off',
  back: 'set its rollout back to 0 %',
  pause: 'paused its rollout',
}

/** Returns one line such as "ann turned it off in qa at 2027-01-31T10:00:00Z (slow queries)". */
export function describeStop(stop: Stop, time = stop.at): string {
  const { environment, action } = stop
  const place = environment === 'default' ? '' : ` in ${environment}`
  const { author, cause } = describeStopOrigin(stop)
  return printable(`${author} ${deeds[action]}${place} at ${time}${cause ? ` (${cause})` : ''}`)
}

/** Says who stopped a flag and why. Omits the start of a guard's reason, which only repeats the action. */
export function describeStopOrigin({ by = 'a user', reason = '' }: Pick<Stop, 'by' | 'reason'>) {
  const [, findings] = (by === 'guard' && /^A guard [^:]*: (.*?)\.?$/s.exec(reason)) || []
  return findings === undefined ? { author: by, cause: reason } : { author: 'a guard', cause: findings }
}

/** A stop in the audit log, whose entry has its author, time and reason. */
export type LoggedStop = Pick<Stop, 'environment' | 'action' | 'held'>

type StopStates = Readonly<Record<StopAction, string>>

const usualStates: StopStates = { off: 'stopped', back: 'stopped at 0%', pause: 'paused' }

/** Describes what a write's diff cannot show: an emergency, or turning off a flag that was already off. */
export function describeLoggedStops(
  stops: readonly LoggedStop[] = [],
  hasDifferences = true,
  states = usualStates,
): readonly string[] {
  return stops.flatMap(({ environment, action, held }) => {
    if (held) return `${states[action]} in ${environment}`
    return hasDifferences ? [] : `turned off again in ${environment}`
  })
}
