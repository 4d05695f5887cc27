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

export function createConstantTable(evaluation: Evaluation): ServeTable {
  return { salt: undefined, ends: [bucketsCount], evaluations: [evaluation] }
}

/**
 * Returns an evaluator with a constant result. It is a separate function because a closure created inside the compiler
 * would keep the whole compilation in memory.
 */
export function createConstantEvaluator(evaluation: Evaluation): () => Evaluation {
  return () => evaluation
}
