import { BulkTable, type PossibleResult } from '../../evaluation/compile/bulk-table.ts'
import { Decisions } from '../../evaluation/compile/deciding.ts'
import type { Evaluation } from '../../evaluation/model/model.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'
import { type Bulk, documentOf, textOf } from '../evaluation/ofrep-bulk.ts'
import { ResultCounts } from '../metering/buffered-counts.ts'
import type { EvaluationMeter } from '../metering/evaluation-meter.ts'

/** Limits for evaluating without a pause: about 500 µs. */
const stepsMax = 50_000
const flagsMax = 1_000
/** Maximum characters of a result that is built without a pause. */
const charactersMax = 256 * 1024

/** Keyed by the array of compiled flags, which every ruleset change replaces. */
const known = new WeakMap<readonly CompiledFlag[], BulkEvaluation | null>()

/** Returns null if there are no flags, which can need a warning, or if they need too much work for one pass. */
export function bulkEvaluation(flags: readonly CompiledFlag[]): BulkEvaluation | null {
  let all = known.get(flags)
  if (all === undefined) {
    const steps = flags.reduce((sum, flag) => sum + flag.steps, 0)
    const isUsual = flags.length > 0 && flags.length <= flagsMax && steps <= stepsMax
    all = isUsual ? new BulkEvaluation(flags) : null
    known.set(flags, all)
  }
  return all
}

/** Answers bulk evaluations of these flags in one pass, with cached texts. */
class BulkEvaluation {
  /** True if any flag records exposures. */
  readonly recordsExposure: boolean
  readonly #flags: readonly CompiledFlag[]
  readonly #sheet: BulkTable
  /** Indexed by answer number. Each text starts with a comma. */
  readonly #texts: (string | undefined)[]
  readonly #counts: ResultCounts

  constructor(flags: readonly CompiledFlag[]) {
    this.recordsExposure = flags.some(({ recordsExposure }) => recordsExposure)
    this.#flags = flags
    this.#sheet = new BulkTable(flags)
    this.#texts = this.#sheet.answers.map(() => undefined)
    this.#counts = new ResultCounts(this.#sheet.answers)
  }

  /** Returns the result of `bulkResponse`. Returns undefined for a large result, without counting anything. */
  answer(bulk: Bulk, meter: Pick<EvaluationMeter, 'count' | 'countAll'>): string | undefined {
    const { context, nowMs, stale } = bulk
    const decisions = new Decisions()
    const numbers = this.#sheet.find(context, nowMs, decisions)
    const askedAlone: [CompiledFlag, Evaluation][] = []
    let items = ''
    for (let i = 0; i < numbers.length; i++) {
      const number = numbers[i] as number
      let text: string
      if (number >= 0) text = this.#texts[number] ?? this.#makeText(number)
      else {
        const flag = this.#flags[i] as CompiledFlag
        const evaluation = flag.evaluate(context, nowMs, decisions)
        askedAlone.push([flag, evaluation])
        text = `,${textOf(flag, evaluation, stale)}`
      }
      items += i === 0 ? text.slice(1) : text
    }
    const result = documentOf(items, bulk, this.recordsExposure)
    if (result.length > charactersMax) return undefined
    meter.countAll(this.#counts, numbers, bulk)
    for (const [flag, evaluation] of askedAlone) meter.count(flag, evaluation, bulk)
    return result
  }

  #makeText(number: number): string {
    const { flag, evaluation } = this.#sheet.answers[number] as PossibleResult
    const text = `,${textOf(flag, evaluation, false)}`
    this.#texts[number] = text
    return text
  }
}
