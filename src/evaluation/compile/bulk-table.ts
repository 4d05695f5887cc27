import { HashedSuffixes } from '../../base/hash.ts'
import type { Evaluation, EvaluationContext } from '../model/model.ts'
import { bucketsCount } from '../model/names.ts'
import type { CompiledFlag } from './compiled-flag.ts'
import { compileAttribute, subjectText } from './conditions/attribute.ts'
import { ConditionTable, failedPlace } from './conditions/condition-table.ts'
import type { Decisions } from './deciding.ts'

/** A possible result of a flag. */
export interface PossibleResult {
  readonly flag: CompiledFlag
  readonly evaluation: Evaluation
}

/** Marks flags that return an error, which is a new object each time. */
export const unknownResult = -1

const readSubject = compileAttribute('targetingKey')

/**
 * The possible answers of many flags, numbered, for bulk evaluations. Finds the number for a context in a few arrays
 * instead of thousands of closures, because loading hundreds of closures from memory takes longer than running them.
 * Evaluates flags without a `decisionTable`, and numbers their results as they occur. The results equal those of the
 * flags.
 */
export class BulkTable {
  readonly #flags: readonly CompiledFlag[]
  readonly #results: PossibleResult[] = []
  /** Per flag: the numbers of the results that its evaluations have returned. */
  readonly #evaluated: (number[] | undefined)[]
  readonly #conditions = new ConditionTable()
  /** Per flag: the number of its conditions, and of its first serve. */
  readonly #conditionsOf: Int32Array
  readonly #serveOf: Int32Array
  /**
   * Per serve: the index of its first result, whether a hash selects the result, and the text to hash after the
   * subject.
   */
  readonly #resultOf: Int32Array
  readonly #isSplit: Uint8Array
  readonly #suffixes: HashedSuffixes
  /** Per result: the bucket at which its range ends. */
  readonly #ends: Int32Array
  readonly #found: Int32Array

  constructor(flags: readonly CompiledFlag[]) {
    const results = this.#results
    const suffixes: string[] = []
    const [conditionsOf, serveOf, resultOf, ends]: [number[], number[], number[], number[]] = [[], [], [], []]
    for (const flag of flags) {
      conditionsOf.push(flag.decisionTable ? this.#conditions.add(flag.decisionTable.rules) : unknownResult)
      serveOf.push(resultOf.length)
      for (const served of flag.decisionTable?.serves ?? []) {
        resultOf.push(results.length)
        suffixes.push(served.salt === undefined ? '' : `:${served.salt}`)
        results.push(...served.evaluations.map((evaluation) => ({ flag, evaluation })))
        ends.push(...served.ends)
      }
    }
    this.#flags = flags
    this.#evaluated = flags.map(() => undefined)
    this.#isSplit = Uint8Array.from(suffixes, (suffix) => (suffix === '' ? 0 : 1))
    this.#suffixes = new HashedSuffixes(suffixes)
    this.#conditionsOf = Int32Array.from(conditionsOf)
    this.#serveOf = Int32Array.from(serveOf)
    this.#resultOf = Int32Array.from(resultOf)
    this.#ends = Int32Array.from(ends)
    this.#found = new Int32Array(flags.length)
  }

  /** The results by number. `find` adds to this array. */
  get answers(): readonly PossibleResult[] {
    return this.#results
  }

  /**
   * Returns the number of each flag's answer, or `unknownResult`. The array is valid until the next call. Never throws.
   */
  find(context: EvaluationContext, nowMs: number, decisions: Decisions): Int32Array {
    const places = this.#conditions.find(context, nowMs, decisions)
    const subject = subjectText(readSubject(context))
    const [found, conditionsOf, serveOf] = [this.#found, this.#conditionsOf, this.#serveOf]
    for (let i = 0; i < found.length; i++) {
      const conditions = conditionsOf[i] as number
      const place = conditions < 0 ? failedPlace : (places[conditions] as number)
      const number = place < 0 ? unknownResult : this.#served((serveOf[i] as number) + place, subject)
      found[i] = number < 0 ? this.#evaluate(i, context, nowMs, decisions) : number
    }
    return found
  }

  #evaluate(index: number, context: EvaluationContext, nowMs: number, decisions: Decisions): number {
    const flag = this.#flags[index] as CompiledFlag
    const evaluation = flag.evaluate(context, nowMs, decisions)
    if (evaluation.errorCode !== undefined) return unknownResult
    const known = this.#evaluated[index] ?? []
    for (const number of known) if (this.#results[number]?.evaluation === evaluation) return number
    const number = this.#results.push({ flag, evaluation }) - 1
    this.#evaluated[index] = [...known, number]
    return number
  }

  #served(serve: number, subject: string | undefined): number {
    let result = this.#resultOf[serve] as number
    if (this.#isSplit[serve] === 0) return result
    if (subject === undefined) return unknownResult
    const bucket = this.#suffixes.hash(subject, serve) % bucketsCount
    while (bucket >= (this.#ends[result] as number)) result++
    return result
  }
}
