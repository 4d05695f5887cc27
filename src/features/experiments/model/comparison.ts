import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import type { Flag, Guard, OutcomeEvent, Rollout } from '../../../evaluation/model/model.ts'
import { rolloutIn } from '../../../evaluation/model/served.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'

/** The subject of an experiment, of the guards of a rollout, or of a bandit in one environment. */
export interface Comparison {
  readonly kind: 'experiment' | 'guards' | 'bandit'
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

export interface ComparisonDeps {
  readonly ruleset: Pick<Ruleset, 'lastWrites'>
  readonly sha256: Sha256
}

/** Returns the comparison of a flag's experiment in an environment, or undefined without one. */
export function experimentIn(flag: Flag, environment: string, sha256: Sha256): Comparison | undefined {
  const { experiment, createdAt } = flag
  return experiment && comparison('experiment', flag, [environment, createdAt, experiment], experiment.events, sha256)
}

/**
 * Returns the comparison for the guards of a rollout, which checks whether subjects have an event at all. Undefined
 * without guards.
 */
export function guardedIn(
  flag: Flag,
  environment: string,
  { ruleset, sha256 }: ComparisonDeps,
): Comparison | undefined {
  const guards = guardsIn(flag, environment)
  if (guards.length === 0) return undefined
  const events = new Map<string, OutcomeEvent>()
  for (const { event, better = 'down' } of guards) events.set(event, { name: event, kind: 'conversion', better })
  const all = [...events.values()]
  // A user who enables a rollout again after a guard has stopped it starts without evidence. All other changes keep it.
  const written = ruleset.lastWrites(flag.namespace, flag.key, environment)
  const since = guards.map((guard) => (guard.then === 'off' ? written?.switch : written?.targeting))
  const endsMs = endMsOf(rolloutIn(flag, environment) as Rollout)
  return { ...comparison('guards', flag, [environment, flag.createdAt, 'guards', all, since], all, sha256), endsMs }
}

function endMsOf({ weights, schedule = [] }: Rollout): number | undefined {
  const last = schedule.at(-1)
  const isDivided = (last?.weights ?? weights).filter(({ weight }) => weight > 0).length > 1
  if (isDivided) return undefined
  return last ? parseInstant(last.at) : 0
}

/** A comparison that has ended takes no data, and counts for no limit. */
export function hasEnded({ endsMs }: Pick<Comparison, 'endsMs'>, nowMs: number): boolean {
  return endsMs !== undefined && endsMs <= nowMs
}

/** Time that the last data of a comparison needs to reach a node, and that node to act in its turn. */
const lateEvidenceMs = 60_000

/** Returns the wall clock until which guards act on the data of a comparison. */
export function judgedUntilMs({ endsMs = Number.POSITIVE_INFINITY }: Comparison): number {
  return endsMs + lateEvidenceMs
}

/** Returns the active guards in an environment. */
export function guardsIn(flag: Flag, environment: string): readonly Guard[] {
  return rolloutIn(flag, environment)?.guards ?? []
}

/**
 * Returns the comparison of a bandit in an environment, or undefined without one. It continues when the weights change.
 */
export function banditIn(flag: Flag, environment: string, sha256: Sha256): Comparison | undefined {
  const bandit = rolloutIn(flag, environment)?.bandit
  if (!bandit) return undefined
  const { event: name, better = 'up', windowMs } = bandit
  const events: OutcomeEvent[] = [{ name, kind: 'conversion', better, ...(windowMs !== undefined && { windowMs }) }]
  return comparison('bandit', flag, [environment, flag.createdAt, 'bandit', events], events, sha256)
}

/** Returns all comparisons of a flag in an environment. */
export function comparisonsOf(flag: Flag, environment: string, deps: ComparisonDeps): readonly Comparison[] {
  const { sha256 } = deps
  return [
    experimentIn(flag, environment, sha256),
    guardedIn(flag, environment, deps),
    banditIn(flag, environment, sha256),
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
