import { stampToWallMs } from '../../../base/register.ts'
import { staggerMs } from '../../../base/stagger-ms.ts'
import { formatInstant, parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { toFlagPatch } from '../../../evaluation/model/effective-settings.ts'
import type { Bandit, Weight } from '../../../evaluation/model/model.ts'
import { findDefaultRollout } from '../../../evaluation/model/served.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import type { ComparedRollout } from '../../experiments/model/active-comparisons.ts'
import type { OutcomeTracker } from '../../experiments/model/outcome-tracker.ts'
import type { Outcomes } from '../../experiments/model/statistics/difference.ts'
import { thompsonWeights } from '../../experiments/model/statistics/thompson.ts'
import type { FlagChange } from './guard-stop.ts'

/** Milliseconds after the end of a slice during which nodes still exchange its results. */
const graceMs = 120_000
/** Milliseconds that each node waits for the nodes before it to write the weights. */
const staggerStepMs = 10_000
const unitsMs: Readonly<Record<string, number>> = { m: 60_000, h: 3_600_000, d: 86_400_000 }

/**
 * Computes the new weights of a rollout after each time slice. All nodes get the same result, and take turns to write
 * it, by rank.
 */
export class BanditUpdater {
  readonly #outcomes: Pick<OutcomeTracker, 'bandit'>
  readonly #ruleset: Pick<Ruleset, 'lastWrites'>
  /** Maps comparisons to the end of the last evaluated slice. */
  readonly #settled = new Map<string, number>()

  constructor(outcomes: Pick<OutcomeTracker, 'bandit'>, ruleset: Pick<Ruleset, 'lastWrites'>) {
    this.#ruleset = ruleset
    this.#outcomes = outcomes
  }

  /** Returns the change that this node should make, or undefined. The node with rank 0 is the first. */
  judge({ flag, environment, id }: ComparedRollout, nowMs: number, rank: number): FlagChange | undefined {
    const rollout = findDefaultRollout(flag, environment)
    if (!rollout?.bandit) return undefined
    const endMs = lastEndMs(rollout.bandit, nowMs)
    // A change of this environment's settings applies until the next slice ends.
    const lastWrites = this.#ruleset.lastWrites(flag.namespace, flag.key, environment)
    if (!lastWrites || endMs <= Math.max(stampToWallMs(lastWrites.switch), stampToWallMs(lastWrites.targeting)))
      return undefined
    const isDecided = (parseInstant(rollout.bandit.decidedAt ?? '') ?? 0) >= endMs || this.#settled.get(id) === endMs
    if (isDecided || nowMs < endMs + graceMs + staggerMs(rank, staggerStepMs)) return undefined
    this.#settled.set(id, endMs)
    const arms = this.#outcomes.bandit(flag, environment, nowMs)
    const weights = computeWeights(rollout.bandit, rollout.weights, arms)
    if (!weights || weights.every(({ weight }, index) => weight === rollout.weights[index]?.weight)) return undefined
    const bandit = { ...rollout.bandit, decidedAt: formatInstant(endMs) }
    const settings = { fallthrough: { rollout: { ...rollout, weights, bandit } } }
    const patch = toFlagPatch(environment, settings)
    return {
      namespace: flag.namespace,
      key: flag.key,
      version: flag.version,
      basis: { environment, rollout },
      patch,
      reason: describeUpdate(rollout.bandit, arms),
    }
  }
}

/**
 * Returns the end of the last slice. Slices start at the full hour, minute or day in UTC, so they are the same on all
 * nodes.
 */
function lastEndMs({ every = '1h' }: Bandit, nowMs: number): number {
  const sliceMs = Number.parseInt(every, 10) * (unitsMs[every.slice(-1)] as number)
  return Math.floor(nowMs / sliceMs) * sliceMs
}

/**
 * Returns the new weights in the order of the rollout, so that the first ranges keep their subjects. Undefined before
 * the first subject.
 */
function computeWeights(
  { floor = 0.05, better = 'up' }: Bandit,
  held: readonly Weight[],
  arms: ReadonlyMap<string, Outcomes>,
): Weight[] | undefined {
  const outcomes = held.map(({ variation }) => arms.get(variation) ?? { n: 0, x: 0 })
  if (outcomes.every(({ n }) => n === 0)) return undefined
  const successes = outcomes.map(({ n, x }) => ({ n, x: better === 'up' ? x : n - x }))
  return thompsonWeights(successes, floor).map((weight, index) => ({
    variation: (held[index] as Weight).variation,
    weight,
  }))
}

function describeUpdate({ event }: Bandit, arms: ReadonlyMap<string, Outcomes>): string {
  const seen = [...arms].map(([variation, { n, x }]) => `${x} of ${n} with "${variation}"`)
  return `The bandit changed the weights by the rate of "${event}": ${seen.join(', ')}.`
}
