import type { Evaluation } from '../../model/model.ts'
import { bucketsCount } from '../../model/names.ts'

/** A result that depends only on the subject. */
export interface ServeTable {
  /** Salt for the hash of the targeting key. Undefined if there is only one result. */
  readonly salt: string | undefined
  /** The bucket at which the range of each result ends. The last is 10,000. */
  readonly ends: readonly number[]
  readonly evaluations: readonly Evaluation[]
}

export function servedToAll(evaluation: Evaluation): ServeTable {
  return { salt: undefined, ends: [bucketsCount], evaluations: [evaluation] }
}

/**
 * Returns a function that always returns this answer. A separate function, because a closure inside a compiler would
 * keep the whole compilation in memory.
 */
export function evaluatorOf(evaluation: Evaluation): () => Evaluation {
  return () => evaluation
}
