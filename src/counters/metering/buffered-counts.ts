import type { PossibleResult } from '../../evaluation/compile/bulk-table.ts'
import { RecentClients } from './recent-clients.ts'

type Add = (
  flag: PossibleResult['flag'],
  evaluation: PossibleResult['evaluation'],
  more: { readonly times: number; readonly userAgent: string | undefined },
) => void

/** Counts the results of bulk evaluations with one addition each. See BufferedCounts. */
export class ResultCounts {
  /** Can grow between two counts. */
  readonly answers: readonly PossibleResult[]
  #times: Int32Array
  readonly #clients = new RecentClients()

  constructor(results: readonly PossibleResult[]) {
    this.answers = results
    this.#times = new Int32Array(results.length)
  }

  /** Counts each of these numbers once, except negative ones. */
  count(numbers: Int32Array, userAgent: string | undefined): void {
    this.#clients.add(userAgent)
    if (this.#times.length < this.answers.length) {
      const earlier = this.#times
      this.#times = new Int32Array(2 * this.answers.length)
      this.#times.set(earlier)
    }
    const times = this.#times
    for (let i = 0; i < numbers.length; i++) {
      const number = numbers[i] as number
      if (number >= 0) times[number] = (times[number] as number) + 1
    }
  }

  /** Flushes the counts to `add`. */
  flush(add: Add): void {
    const clients = this.#clients.drain()
    let last: PossibleResult['flag'] | undefined
    for (const [number, times] of this.#times.entries()) {
      if (times === 0) continue
      const { flag, evaluation } = this.answers[number] as PossibleResult
      add(flag, evaluation, { times, userAgent: undefined })
      if (flag !== last) for (const userAgent of clients) add(flag, evaluation, { times: 0, userAgent })
      last = flag
    }
    this.#times.fill(0)
  }
}

/** Maximum lists with buffered counts. A selection that no cache holds has a new list for each request. */
const bufferedMax = 500

/** Buffered counts, which the meter flushes before each read. */
export class BufferedCounts {
  readonly #add: Add
  readonly #counts = new Set<ResultCounts>()

  constructor(add: Add) {
    this.#add = add
  }

  count(counts: ResultCounts, numbers: Int32Array, userAgent: string | undefined): void {
    counts.count(numbers, userAgent)
    if (this.#counts.add(counts).size > bufferedMax) this.flush()
  }

  flush(): void {
    for (const counts of this.#counts) counts.flush(this.#add)
    this.#counts.clear()
  }
}
