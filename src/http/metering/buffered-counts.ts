import type { PossibleResult } from '../../evaluation/compile/bulk-table.ts'

type Add = (
  flag: PossibleResult['flag'],
  evaluation: PossibleResult['evaluation'],
  more: { readonly times: number; readonly userAgent: string | undefined },
) => void

/** Maximum clients between two flushes. */
const clientsMax = 8

/** Counts the results of bulk evaluations with one addition each. See BufferedCounts. */
export class ResultCounts {
  readonly answers: readonly PossibleResult[]
  readonly #times: Int32Array
  readonly #clients = new Set<string | undefined>()

  constructor(results: readonly PossibleResult[]) {
    this.answers = results
    this.#times = new Int32Array(results.length)
  }

  /** Counts each of these numbers once, except negative ones. Flushes to `add` first if there are too many clients. */
  count(numbers: Int32Array, userAgent: string | undefined, add: Add): void {
    if (this.#clients.size === clientsMax && !this.#clients.has(userAgent)) this.tell(add)
    this.#clients.add(userAgent)
    const times = this.#times
    for (let i = 0; i < numbers.length; i++) {
      const number = numbers[i] as number
      if (number >= 0) times[number] = (times[number] as number) + 1
    }
  }

  /** Flushes the counts to `add`. */
  tell(add: Add): void {
    const [userAgent, ...others] = this.#clients
    for (const [number, times] of this.#times.entries()) {
      if (times === 0) continue
      const { flag, evaluation } = this.answers[number] as PossibleResult
      add(flag, evaluation, { times, userAgent })
      for (const other of others) add(flag, evaluation, { times: 0, userAgent: other })
    }
    this.#times.fill(0)
    this.#clients.clear()
  }
}

/** Buffered counts, which the meter flushes before each read. */
export class BufferedCounts {
  readonly #add: Add
  readonly #counts = new Set<ResultCounts>()

  constructor(add: Add) {
    this.#add = add
  }

  count(counts: ResultCounts, numbers: Int32Array, userAgent: string | undefined): void {
    counts.count(numbers, userAgent, this.#add)
    this.#counts.add(counts)
  }

  tell(): void {
    for (const counts of this.#counts) counts.tell(this.#add)
    this.#counts.clear()
  }
}
