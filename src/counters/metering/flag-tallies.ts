import { usageFlagsMax } from '../../base/limits.ts'
import { type Cell, createMarkCell } from '../evaluations/cells.ts'
import { type FlagEvaluations, FlagSeries, noCounts } from './flag-series.ts'
import { type CountedFlag, type Counts, FlagTally } from './flag-tally.ts'

/** Returns false for deleted flags. */
export type Exists = (namespace: string, key: string) => boolean

/** The tallies of up to `usageFlagsMax` existing flags, and one for all others. */
export class FlagTallies {
  readonly #exists: Exists
  /** Fast access to the tallies, which outlive the compiled flags. */
  #byIdentity = new WeakMap<CountedFlag, FlagTally>()
  readonly #byName = new Map<string, FlagTally>()
  readonly #others = new FlagTally({ namespace: '', environment: '', key: '' })
  /** The flags that `#others` has counted since the last `drainMarks`, by namespace and key, and by identity. */
  readonly #marks = new Map<string, Cell>()
  #marked = new WeakSet<CountedFlag>()
  readonly #series: FlagSeries
  /** The evaluations of deleted flags and environments. */
  readonly #ended = noCounts()

  constructor(exists: Exists) {
    this.#exists = exists
    this.#series = new FlagSeries(exists)
  }

  of(flag: CountedFlag): FlagTally {
    return this.#byIdentity.get(flag) ?? this.#find(flag)
  }

  all(): readonly FlagTally[] {
    return [this.#others, ...this.#byName.values()]
  }

  totals(): Readonly<Counts> {
    const totals = { ...this.#ended }
    for (const tally of this.all()) tally.addTo(totals)
    return totals
  }

  byFlag(): readonly FlagEvaluations[] {
    return this.#series.of(this.all())
  }

  /** Passes on the flags without a tally of their own that were evaluated since the last call. */
  drainMarks(take: (cell: Cell, count: number) => void): void {
    for (const mark of this.#marks.values()) take(mark, 1)
    this.#marks.clear()
    this.#marked = new WeakSet()
  }

  /**
   * Removes the tallies of deleted flags and environments, so that new ones have places. Passes on their
   * remaining counts.
   */
  endDeleted(isDeleted: (flag: CountedFlag) => boolean, take: (cell: Cell, count: number) => void): void {
    const deleted = [...this.#byName].filter(([, tally]) => isDeleted(tally))
    if (deleted.length === 0) return
    this.#series.of(this.all())
    for (const [name, tally] of deleted) {
      tally.drain(take)
      tally.addTo(this.#ended)
      this.#byName.delete(name)
      this.#series.forget(tally)
    }
    this.#byIdentity = new WeakMap()
  }

  #find(flag: CountedFlag): FlagTally {
    if (this.#marked.has(flag)) return this.#others
    const name = toTallyKey(flag)
    if (this.#byName.size >= usageFlagsMax && !this.#byName.has(name)) return this.#mark(flag)
    const tally = this.#byName.getOrInsertComputed(name, () => new FlagTally(flag))
    this.#byIdentity.set(flag, tally)
    return tally
  }

  #mark(flag: CountedFlag): FlagTally {
    const { namespace, key } = flag
    this.#marked.add(flag)
    if (this.#exists(namespace, key)) this.#marks.set(`${namespace}|${key}`, createMarkCell(namespace, key))
    return this.#others
  }
}

/** Joins the names with `|`, which valid names do not contain. Invalid names lose the part after it. */
export function toTallyKey({ namespace, environment, key }: CountedFlag): string {
  return `${namespace}|${environment}|${key}`
}
