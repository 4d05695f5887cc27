import type { Now } from '../../../base/clock.ts'
import type { EvaluationCounter } from '../../../counters/evaluations/evaluation-counter.ts'
import type { Collection } from '../../../replica/ports.ts'
import { type CountsQuery, scanCounts } from './read-counts.ts'

const minuteMs = 60_000

/** The counts of the mesh, and those that this node has not published yet. */
export class Usage {
  readonly evaluations: EvaluationCounter
  readonly #collection: Pick<Collection, 'records'>

  constructor(collection: Pick<Collection, 'records'>, evaluations: EvaluationCounter) {
    this.#collection = collection
    this.evaluations = evaluations
  }

  /**
   * Reads each requested count once, including unpublished ones of this node. Yields, so that callers can yield to the
   * event loop.
   */
  *read(now: Now, query: Omit<CountsQuery, 'nowMs'>): Generator<undefined> {
    const nowMs = now.wallMs
    const fromMs = Math.floor(nowMs / minuteMs) * minuteMs
    for (const _ of this.evaluations.collect(nowMs)) yield
    for (const { cell, count } of this.evaluations.pending(now))
      if (fromMs < query.toMs) query.selectCell(cell)?.(count, fromMs, nowMs)
    yield* scanCounts(this.#collection, { ...query, nowMs })
  }
}
