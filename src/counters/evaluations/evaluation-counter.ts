import type { Now } from '../../base/clock.ts'
import { usageCellsInMeshMax, usageCellsMax, usageMarksInMeshMax, usageMarksMax } from '../../base/limits.ts'
import { runAtOnce, type Steps } from '../../base/pauses/steps.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { CounterSource, RunId } from '../counter-register.ts'
import {
  type Cell,
  type CellLimits,
  CellNumbers,
  clientReason,
  createMarkCell,
  markedOthers,
  markPeriodMs,
  markReason,
  missingReason,
} from './cells.ts'
import { SliceWriter } from './slice-writer.ts'

/** Interval of the search for cells that have ended, while no new ones arrive. It takes some milliseconds. */
const reviewEveryMs = 600_000

/** Passes on the counts of another component since the last call. */
export type CountSource = (wallMs: number, take: (cell: Cell, count: number) => void) => Steps

/**
 * Counts this process's evaluations in time slices. Once it runs out of cells, it counts the rest together and only
 * marks their flags as used.
 */
export class EvaluationCounter implements CounterSource {
  /** Wall clock at the start of the count. */
  readonly startedMs: number
  readonly #newRun: () => RunId
  #cells: CellNumbers
  #slices: SliceWriter
  readonly #counts = new Map<number, number>()
  readonly #feeds: CountSource[] = []
  readonly #nodes: () => number
  /** The numbers of the marks in this period. */
  readonly #marked = new Set<number>()
  #isDeleted: (cell: Cell) => boolean = () => false
  #reviewedMs = 0
  #period = 0
  #total = 0
  #isCollected = false

  /** `newRun` returns a new id at each call. `nodes` returns the number of nodes that count, including this one. */
  constructor(newRun: () => RunId, wallMs: number, nodes: () => number = () => 1) {
    this.#nodes = nodes
    this.startedMs = wallMs
    this.#newRun = newRun
    const run = newRun()
    this.#cells = new CellNumbers(run, this.#limits)
    this.#slices = new SliceWriter(run, wallMs)
  }

  /** Evaluations of this process until the last flush or read. */
  get total(): number {
    return this.#total
  }

  /** A source that counts flags together, in a cell without a flag, must also add their marks. */
  add(cell: Cell, count: number): void {
    const { namespace, flag, reason } = cell
    if (reason === markReason) {
      this.#mark(cell)
      return
    }
    this.#total += count
    const number = flag === '' && reason !== missingReason ? 0 : this.#cells.of(cell)
    const isEvaluation = flag !== '' && reason !== missingReason && reason !== clientReason
    this.#count(number || this.#cells.of(markedOthers), count)
    if (number === 0 && isEvaluation) this.#mark(createMarkCell(namespace, flag))
  }

  #mark(mark: Cell): void {
    const number = this.#cells.of(mark)
    if (!this.#marked.has(number)) this.#count(number, 1)
    // Readers expect cell 0 in each slice that lacks a flag.
    if (number !== 0) this.#marked.add(number)
  }

  #count(number: number, count: number): void {
    this.#counts.set(number, (this.#counts.get(number) ?? 0) + count)
  }

  /** Adds a component that is read before each flush. `isDeleted` frees the places of cells before they are idle. */
  feedFrom(feed: CountSource, isDeleted = this.#isDeleted): void {
    this.#isDeleted = isDeleted
    this.#feeds.push(feed)
  }

  /** Returns the counts of the next flush. */
  pending({ wallMs }: Now): readonly { readonly cell: Cell; readonly count: number }[] {
    runAtOnce(this.collect(wallMs))
    return Array.from(this.#counts, ([number, count]) => ({ cell: this.#cells.cell(number), count }))
  }

  /** Collects the counts for `flush`, which must follow without a pause. */
  *prepareFlush({ wallMs }: Now): Steps {
    yield* this.collect(wallMs)
    yield
    this.#isCollected = true
  }

  flush(now: Now, isLast: boolean): readonly RegisterChange[] {
    if (!this.#isCollected) runAtOnce(this.collect(now.wallMs))
    this.#isCollected = false
    this.#cells.noteCounted(this.#counts.keys(), now.wallMs)
    const pages = this.#cells.flush(now.monotonicMs)
    // A run also ends after the clock was set back.
    const endsRun = this.#slices.isBehind(now.wallMs) || this.#needsPlaces(now, pages.length > 0)
    const slices = this.#slices.add(now, this.#counts, isLast || endsRun)
    this.#counts.clear()
    if (endsRun) this.#startRun(this.#newRun(), now)
    return [...slices, ...pages]
  }

  /** Counts that no register contains yet continue in the new run. */
  changeRun(run: RunId, now: Now): void {
    const counts = Array.from(this.#counts, ([number, count]) => ({ cell: this.#cells.cell(number), count }))
    this.#startRun(run, now)
    this.#counts.clear()
    for (const { cell, count } of counts) this.#counts.set(this.#cells.of(cell), count)
  }

  /** Reads the feeds in steps, which leaves little for `pending` to do. */
  *collect(wallMs: number): Steps {
    const period = Math.floor(wallMs / markPeriodMs)
    if (period !== this.#period) this.#marked.clear()
    this.#period = period
    for (const feed of this.#feeds) yield* feed(wallMs, (cell, count) => this.add(cell, count))
  }

  /** Each node stores the counts of all, so the limit of each node decreases with their number. */
  readonly #limits = (): CellLimits => ({
    counts: Math.min(usageCellsMax, Math.floor(usageCellsInMeshMax / this.#nodes())),
    // One more for `markedOthers`.
    marks: 1 + Math.min(usageMarksMax, Math.floor(usageMarksInMeshMax / this.#nodes())),
  })

  #needsPlaces({ wallMs, monotonicMs }: Now, hasNewCells: boolean): boolean {
    if (!hasNewCells && monotonicMs - this.#reviewedMs < reviewEveryMs) return false
    this.#reviewedMs = monotonicMs
    return this.#cells.isWorthRenewing(this.#isDeleted, wallMs)
  }

  #startRun(run: RunId, { wallMs }: Now): void {
    this.#cells = new CellNumbers(run, this.#limits)
    this.#slices = new SliceWriter(run, wallMs)
    this.#marked.clear()
  }
}
