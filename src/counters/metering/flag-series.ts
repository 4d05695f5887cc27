import { meteredFlagsMax } from '../../base/limits.ts'
import type { Reason } from '../../evaluation/model/model.ts'
import type { Counts, FlagTally } from './flag-tally.ts'

export interface FlagEvaluations {
  /** '' for the sum of all flags beyond the limit. */
  readonly namespace: string
  readonly key: string
  readonly reason: Reason
  readonly count: number
}

const reasons: readonly Reason[] = ['STATIC', 'TARGETING_MATCH', 'SPLIT', 'DEFAULT', 'DISABLED', 'ERROR']

interface Series {
  readonly namespace: string
  readonly key: string
  /** All evaluations of the flag. */
  sum: Counts
  /** Evaluations that the common series contains, or that an ended one had. */
  before: Counts
  /** The part of `sum` in environments that were deleted. */
  readonly ofDeleted: Counts
  isNamed: boolean
}

/**
 * Assigns the evaluations to at most `meteredFlagsMax` series, one per flag, and a common one. Invariants:
 * 1. Only existing flags have a series of their own. A deleted flag releases its place.
 * 2. No series decreases, because Prometheus would count a decrease as a restart. A flag that receives a place later
 *    starts with its evaluations since then.
 */
export class FlagSeries {
  readonly #exists: (namespace: string, key: string) => boolean
  readonly #flags = new Map<string, Series>()
  readonly #common = noCounts()
  #named = 0

  constructor(exists: (namespace: string, key: string) => boolean) {
    this.#exists = exists
  }

  /** Returns the counts above 0. `tallies` are those of all counted flags. */
  of(tallies: readonly FlagTally[]): readonly FlagEvaluations[] {
    this.#sum(tallies)
    for (const flag of this.#flags.values())
      if (flag.isNamed && !this.#exists(flag.namespace, flag.key)) this.#end(flag)
    for (const flag of this.#flags.values()) {
      if (flag.isNamed) continue
      if (this.#named < meteredFlagsMax && this.#exists(flag.namespace, flag.key)) {
        flag.isNamed = true
        this.#named++
      } else {
        for (const reason of reasons) this.#common[reason] += flag.sum[reason] - flag.before[reason]
        flag.before = flag.sum
      }
    }
    const named = [...this.#flags.values()].filter(({ isNamed }) => isNamed)
    const common = { namespace: '', key: '', sum: this.#common, before: noCounts() }
    return [...named, common].flatMap(({ namespace, key, sum, before }) =>
      reasons.flatMap((reason) => {
        const count = sum[reason] - before[reason]
        return count > 0 ? [{ namespace, key, reason, count }] : []
      }),
    )
  }

  /** The flag or its environment was deleted, and the tally begins again if it returns. Call `of` before. */
  forget(tally: FlagTally): void {
    const { namespace, key } = tally
    const series = this.#flags.get(`${namespace}|${key}`)
    if (series && this.#exists(namespace, key)) tally.addTo(series.ofDeleted)
    else this.#flags.delete(`${namespace}|${key}`)
  }

  #sum(tallies: readonly FlagTally[]): void {
    for (const flag of this.#flags.values()) flag.sum = { ...flag.ofDeleted }
    for (const tally of tallies) {
      const { namespace, key } = tally
      const name = `${namespace}|${key}`
      const flag = this.#flags.get(name) ?? {
        namespace,
        key,
        sum: noCounts(),
        before: noCounts(),
        ofDeleted: noCounts(),
        isNamed: false,
      }
      this.#flags.set(name, flag)
      tally.addTo(flag.sum)
    }
  }

  #end(flag: Series): void {
    flag.isNamed = false
    flag.before = flag.sum
    this.#named--
  }
}

export function noCounts(): Counts {
  return { STATIC: 0, TARGETING_MATCH: 0, SPLIT: 0, DEFAULT: 0, DISABLED: 0, ERROR: 0 }
}
