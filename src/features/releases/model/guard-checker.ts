import { staggerMs } from '../../../base/stagger-ms.ts'
import type { ComparedRollout } from '../../experiments/model/active-comparisons.ts'
import type { GuardReport } from '../../experiments/model/guard-report.ts'
import type { OutcomeTracker } from '../../experiments/model/outcome-tracker.ts'
import { type FlagChange, planGuardStop } from './guard-stop.ts'

/**
 * Milliseconds that each node waits for the nodes before it to stop the rollout. The write reaches all nodes within a
 * second.
 */
const staggerStepMs = 4_000

/** The evidence of a guard against one variation. */
export interface KnownGuard {
  readonly namespace: string
  readonly key: string
  readonly environment: string
  readonly event: string
  readonly variation: string
  /** The evidence relative to the required one. At 1, the guard is triggered. */
  readonly ratio: number
}

/**
 * Checks the guards of rollouts and returns the necessary changes. All nodes check, and take turns to write, by rank.
 */
export class GuardChecker {
  readonly #outcomes: Pick<OutcomeTracker, 'guards'>
  /** Maps comparisons to the time at which one of their guards was triggered. */
  readonly #firing = new Map<string, number>()

  /** Comparisons whose guards were triggered, but have no schedule to pause. */
  readonly #powerless = new Set<string>()

  /** Maps comparisons to the last results of their guards. */
  readonly #known = new Map<string, readonly KnownGuard[]>()

  constructor(outcomes: Pick<OutcomeTracker, 'guards'>) {
    this.#outcomes = outcomes
  }

  /**
   * Returns the change that this node should make, or undefined. The node with rank 0 is the first. Calls `onPowerless`
   * once for a triggered guard that cannot change anything.
   */
  judge(
    { flag, environment, id }: ComparedRollout,
    nowMs: number,
    rank: number,
    onPowerless: (report: GuardReport) => void = () => {},
  ): FlagChange | undefined {
    const reports = this.#outcomes.guards(flag, environment, nowMs)
    const { namespace, key } = flag
    const known = reports.map(({ event, variation, evidence, needed }) => {
      return { namespace, key, environment, event, variation, ratio: Math.min(1, evidence / needed) }
    })
    this.#known.set(id, known)
    const allFired = reports.filter(({ fires }) => fires)
    // Turning the flag off also ends its schedule, and is possible without one.
    const fired = allFired.find((report) => report.then === 'off') ?? allFired[0]
    const stop = fired && planGuardStop(flag, environment, fired, nowMs)
    if (fired && !stop && !this.#powerless.has(id)) {
      this.#powerless.add(id)
      onPowerless(fired)
    }
    if (!stop) {
      this.#firing.delete(id)
      return undefined
    }
    const since = this.#firing.get(id) ?? nowMs
    this.#firing.set(id, since)
    return nowMs - since >= staggerMs(rank, staggerStepMs) ? stop : undefined
  }

  known(): readonly KnownGuard[] {
    return [...this.#known.values()].flat()
  }

  /** Forgets all other guards. */
  retain(ids: ReadonlySet<string>): void {
    for (const held of [this.#firing, this.#known, this.#powerless])
      for (const id of held.keys()) if (!ids.has(id)) held.delete(id)
  }
}
