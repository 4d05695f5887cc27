import { stampToWallMs } from '../../../base/register.ts'
import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { defaultEnvironment, listOverridingEnvironments } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, Guard, OutcomeEvent, Rollout, WaitingSteps } from '../../../evaluation/model/model.ts'
import { listPendingSteps } from '../../../evaluation/model/pending-steps.ts'
import { findDefaultRollout } from '../../../evaluation/model/served.ts'
import type { LastWrites } from '../../../evaluation/ruleset/assemble-flag.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'

/** What an experiment, the guards of a rollout, a bandit or a waiting step counts in one environment. */
export interface Comparison {
  readonly kind: 'experiment' | 'guards' | 'bandit' | 'step'
  /**
   * 16 hex digits, equal on all nodes. A new id restarts the evidence. The id changes with the variations and events,
   * and for guards also with each write to a setting that they change.
   */
  readonly id: string
  /** In the order of the flag. Samples refer to variations by index. */
  readonly variations: readonly string[]
  readonly events: readonly OutcomeEvent[]
  /** The wall clock at which guards end, because all users get one variation and no step follows. */
  readonly endsMs?: number | undefined
}

/** What a comparison measures. */
export type Compared = Omit<Comparison, 'id'>

export type Sha256 = (text: string) => string

/** What identifies the settings of a flag in an environment, and so the evidence about them. */
interface SettingsOrigin extends Partial<LastWrites> {
  readonly key: string
  readonly createdAt: string
}

export type FindOrigin = (flag: Flag, environment: string) => SettingsOrigin

export function storedOrigin(ruleset: Pick<Ruleset, 'lastWrites'>): FindOrigin {
  return ({ namespace, key, createdAt }, environment) => ({
    key,
    createdAt,
    ...ruleset.lastWrites(namespace, key, environment),
  })
}

export interface ComparisonDeps {
  readonly findOrigin: FindOrigin
  readonly sha256: Sha256
}

/** Returns the comparison of a flag's experiment in an environment, or undefined without one. */
export function findExperimentComparison(flag: Flag, environment: string, sha256: Sha256): Comparison | undefined {
  const { experiment, createdAt } = flag
  return experiment && comparison('experiment', flag, [environment, createdAt, experiment], experiment.events, sha256)
}

/**
 * Returns the comparison for the guards of a rollout, which checks whether subjects have an event at all. Undefined
 * without guards.
 */
export function findGuardComparison(
  flag: Flag,
  environment: string,
  { findOrigin, sha256 }: ComparisonDeps,
): Comparison | undefined {
  const guards = listActiveGuards(flag, environment)
  if (guards.length === 0) return undefined
  const events = new Map<string, OutcomeEvent>()
  for (const { event, better = 'down' } of guards) events.set(event, { name: event, kind: 'conversion', better })
  const all = [...events.values()]
  // A user who enables a rollout again after a guard has stopped it starts without evidence. All other changes keep it.
  const { key, createdAt, ...written } = findOrigin(flag, environment)
  const since = guards.map((guard) => (guard.then === 'off' ? written.switch : (written.began ?? written.targeting)))
  const endsMs = findEndMs(findDefaultRollout(flag, environment) as Rollout)
  const epoch = [environment, createdAt, 'guards', all, since]
  return { ...comparison('guards', { ...flag, key }, epoch, all, sha256), endsMs }
}

/** The users in a release's current step. All environments that serve the same rollout share it. */
export interface StepComparison extends Comparison {
  readonly steps: WaitingSteps
  /** The environment that defines the rollout. */
  readonly owner: string
  /** The wall clock of the last change of its settings. */
  readonly startMs: number
}

/** Returns the current step's comparison, or undefined if no further step is waiting. */
export function findStepComparison(
  flag: Flag,
  environment: string,
  { findOrigin, sha256 }: ComparisonDeps,
): StepComparison | undefined {
  const rollout = findDefaultRollout(flag, environment)
  if (!rollout?.waitingSteps || listPendingSteps(rollout, 0).length === 0) return undefined
  const owner = listOverridingEnvironments(flag, 'fallthrough').includes(environment) ? environment : defaultEnvironment
  const { key, switch: switched = '', targeting = '', edited = targeting } = findOrigin(flag, owner)
  const startMs = stampToWallMs(switched > edited ? switched : edited)
  const counted = comparison('step', { ...flag, key }, [owner, 'step', switched, edited], [], sha256)
  return { ...counted, steps: rollout.waitingSteps, owner, startMs }
}

function findEndMs({ weights, schedule = [] }: Rollout): number | undefined {
  const last = schedule.at(-1)
  const isDivided = (last?.weights ?? weights).filter(({ weight }) => weight > 0).length > 1
  if (isDivided) return undefined
  return last ? parseInstant(last.at) : 0
}

/** An ended comparison accepts no more data, and does not count toward any limit. */
export function hasEnded({ endsMs }: Pick<Comparison, 'endsMs'>, nowMs: number): boolean {
  return endsMs !== undefined && endsMs <= nowMs
}

/** Time that the last data of a comparison needs to reach a node, and that node to act in its turn. */
const lateEvidenceMs = 60_000

/** Returns the wall clock time until which guards act on a comparison's data. */
export function findGuardDeadlineMs({ endsMs = Number.POSITIVE_INFINITY }: Comparison): number {
  return endsMs + lateEvidenceMs
}

/** Returns the active guards in an environment. */
export function listActiveGuards(flag: Flag, environment: string): readonly Guard[] {
  return findDefaultRollout(flag, environment)?.guards ?? []
}

/**
 * Returns the comparison of a bandit in an environment, or undefined without one. It continues when the weights change.
 */
export function findBanditComparison(flag: Flag, environment: string, sha256: Sha256): Comparison | undefined {
  const bandit = findDefaultRollout(flag, environment)?.bandit
  if (!bandit) return undefined
  const { event: name, better = 'up', windowMs } = bandit
  const events: OutcomeEvent[] = [{ name, kind: 'conversion', better, ...(windowMs !== undefined && { windowMs }) }]
  return comparison('bandit', flag, [environment, flag.createdAt, 'bandit', events], events, sha256)
}

/** Returns all comparisons of a flag in an environment. */
export function listFlagComparisons(flag: Flag, environment: string, deps: ComparisonDeps): readonly Comparison[] {
  const { sha256 } = deps
  return [
    findExperimentComparison(flag, environment, sha256),
    findGuardComparison(flag, environment, deps),
    findBanditComparison(flag, environment, sha256),
    findStepComparison(flag, environment, deps),
  ].filter((comparison) => comparison !== undefined)
}

function comparison(
  kind: Comparison['kind'],
  { namespace, key, variations }: Flag,
  epoch: readonly unknown[],
  events: readonly OutcomeEvent[],
  sha256: Sha256,
): Comparison {
  const names = Object.keys(variations)
  const id = sha256(JSON.stringify([namespace, key, names, ...epoch])).slice(0, 16)
  return { kind, id, variations: names, events }
}
