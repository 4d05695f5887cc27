import type { Condition, EvaluationContext } from '../../model/model.ts'
import type { Test } from '../compilation.ts'
import { beginEvaluation, type Decisions, endEvaluation } from '../deciding.ts'
import { ComparisonIndex, fails, holds, undecided } from './comparison-index.ts'

/** The valid condition of a rule. */
interface Tested {
  readonly shared: Test
  /** Undefined if the test checks more than the condition. */
  readonly condition: Condition | undefined
}

/** Marks a condition list that its flag has to test itself, because one fails or counts toward its list item limit. */
export const failedPlace = -1

/** The result of a test before it has run for the current request. */
const untested = 3

/**
 * The conditions of a namespace's flags. An index decides the comparisons that a rule starts with, which may be all of
 * it. Every other test runs at most once per request.
 */
export class ConditionTable {
  readonly #comparisons = new ComparisonIndex()
  /** Keyed by the test, or by the key of a segment. */
  readonly #numberOf = new Map<Test | string, number>()
  readonly #tests: Test[] = []
  /*
   * Plain arrays of numbers, because loading hundreds of objects from memory takes longer than the comparisons. The
   * rules of a list begin at `#rulesAt`, and the comparisons of a rule at `#comparisonsAt`.
   */
  readonly #rulesAt: number[] = [0]
  readonly #comparisonsAt: number[] = [0]
  readonly #comparisonsOf: number[] = []
  readonly #testOf: number[] = []
  /** Per rule: true if it consists of its comparisons. */
  readonly #isWhole: boolean[] = []
  #outcomes = new Uint8Array()
  #places = new Int32Array()

  /** Returns the number of a list of conditions. */
  add(rules: readonly Tested[]): number {
    for (const { shared, condition } of rules) {
      this.#isWhole.push(condition !== undefined && this.#addComparisons(condition))
      this.#comparisonsAt.push(this.#comparisonsOf.length)
      // Equal conditions without references are the same object: see `shared-conditions.ts`.
      const name = condition && 'segment' in condition ? condition.segment : shared
      const number = this.#numberOf.get(name) ?? this.#tests.push(shared) - 1
      this.#numberOf.set(name, number)
      this.#testOf.push(number)
    }
    return this.#rulesAt.push(this.#testOf.length) - 2
  }

  /**
   * Returns for each list the index of the first condition that matches, the number of its conditions if none does, or
   * `failedPlace`. The array is valid until the next call.
   */
  find(context: EvaluationContext, nowMs: number, decisions: Decisions): Int32Array {
    const rulesAt = this.#rulesAt
    if (this.#places.length < rulesAt.length - 1) {
      this.#places = new Int32Array(rulesAt.length - 1)
      this.#outcomes = new Uint8Array(this.#tests.length)
    }
    const places = this.#places
    const outcomes = this.#outcomes.fill(untested)
    const compared = this.#comparisons.decide(context, nowMs)
    for (let list = 0; list < places.length; list++) {
      const first = rulesAt[list] as number
      const end = rulesAt[list + 1] as number
      let rule = first
      let outcome = fails
      for (; rule < end; rule++) {
        outcome = this.#compare(rule, compared)
        if (outcome === undecided) {
          const test = this.#testOf[rule] as number
          if (outcomes[test] === untested) outcomes[test] = run(this.#tests[test] as Test, context, nowMs, decisions)
          outcome = outcomes[test] as number
        }
        if (outcome !== fails) break
      }
      places[list] = outcome === undecided ? failedPlace : rule - first
    }
    return places
  }

  /** Returns the result of a rule as far as its comparisons decide it. */
  #compare(rule: number, compared: Uint8Array): number {
    const end = this.#comparisonsAt[rule + 1] as number
    for (let i = this.#comparisonsAt[rule] as number; i < end; i++) {
      const result = compared[this.#comparisonsOf[i] as number] as number
      if (result !== holds) return result
    }
    return this.#isWhole[rule] ? holds : undecided
  }

  /** Adds the comparisons at the beginning of a condition. Returns true if it consists of nothing else. */
  #addComparisons(condition: Condition): boolean {
    if ('all' in condition) return condition.all.every((one) => this.#addComparisons(one))
    const number = 'attribute' in condition ? this.#comparisons.add(condition) : undefined
    if (number === undefined) return false
    this.#comparisonsOf.push(number)
    return true
  }
}

/** Returns `undecided` if the test throws, or reads the items of a list. */
function run(test: Test, context: EvaluationContext, nowMs: number, decisions: Decisions): number {
  const outer = beginEvaluation(decisions)
  let outcome = undecided
  try {
    outcome = test(context, nowMs, undefined) ? holds : fails
  } catch {
    // The flags fail in the same way.
  }
  endEvaluation(outer, decisions)
  return decisions.madeIn === 0 ? undecided : outcome
}
