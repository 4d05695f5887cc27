import { settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Serve } from '../../evaluation/model/model.ts'
import { onOf, rolledOut, servedIn } from '../../evaluation/model/served.ts'
import { percent } from '../components/format.ts'
import { texts } from '../texts.ts'

const t = texts.proposals

/** Describes what users without a matching rule get at a time: `75% of users in production get on`. */
export function servedWords(flag: FlagDefinition, environment: string, atMs: number): string {
  const state = servedIn(flag, environment, atMs)
  if (!state.enabled) return t.turnsOff(environment)
  const share = rolledOut(flag, state)
  if (share !== undefined) return t.get(percent(share), onOf(flag), environment)
  const served = state.weights.filter(({ weight }) => weight > 0)
  if (served.length === 0) return t.get(percent(10_000), unsharedWords(flag, environment), environment)
  return served.map(({ variation, weight }) => t.get(percent(weight), variation, environment)).join(', ')
}

/** Names a result without fixed shares: an expression, or none. */
export function unsharedWords(flag: FlagDefinition, environment: string): string {
  return settingsIn(flag, environment).targeting.fallthrough ? texts.state.computed : texts.sentence.nothing
}

/** Returns the times of the scheduled steps that a change adds in an environment, oldest first. */
export function addedStepsMs(
  before: FlagDefinition | undefined,
  after: FlagDefinition,
  environment: string,
): readonly number[] {
  const held = new Set(before && stepsMs(before, environment))
  return stepsMs(after, environment)
    .filter((atMs) => !held.has(atMs))
    .sort((a, b) => a - b)
}

/** Returns the times of all scheduled steps in an environment. */
export function stepsMs(flag: FlagDefinition, environment: string): readonly number[] {
  const { switchSchedule, targeting } = settingsIn(flag, environment)
  const serves: readonly (Serve | undefined)[] = [
    targeting.fallthrough,
    ...(targeting.rules ?? []).map(({ serve }) => serve),
  ]
  const steps = serves.flatMap((serve) => (serve && 'rollout' in serve ? (serve.rollout.schedule ?? []) : []))
  return [...switchSchedule, ...steps].map(({ at }) => Date.parse(at))
}
