import type { Condition, EvaluationContext, Json, Operator } from '../../model/model.ts'
import type { Compare } from '../compilation.ts'
import { compileAttribute, type Read } from './attribute.ts'
import { resolveOperator } from './operators.ts'

type Comparison = Extract<Condition, { readonly attribute: string }>

/** The outcomes of a comparison. `undecided` means that its compiled test has to run, as it does for a list. */
export const fails = 0
export const holds = 1
export const undecided = 2

/** Maximum texts of all comparisons together, which take 50 bytes each. */
const entriesMax = 20_000

/** Returns the part of a text that must equal a value of this length. */
type Cut = (text: string, length: number) => string

const whole: Cut = (text) => text
const cuts: Readonly<Partial<Record<Operator, Cut>>> = {
  eq: whole,
  in: whole,
  'flagd:in': whole,
  neq: whole,
  notIn: whole,
  startsWith: (text, length) => text.slice(0, length),
  endsWith: (text, length) => text.slice(text.length - length),
}
const negative: ReadonlySet<Operator> = new Set(['neq', 'notIn'])

/** Operators with a limit. The second operator holds if its attribute is the weaker limit. */
const weakerOf: Readonly<Partial<Record<Operator, Operator>>> = {
  gt: 'lt',
  gte: 'lt',
  lt: 'gt',
  lte: 'gt',
  semverGt: 'semverLt',
  semverGte: 'semverLt',
  semverLt: 'semverGt',
  semverLte: 'semverGt',
}

/** The comparisons of one attribute with one operator. */
interface Group {
  readonly read: Read
  readonly numbers: number[]
  readonly index: TextIndex | LimitIndex
}

/**
 * Decides many comparisons with a few lookups per attribute instead of one call per comparison. Indexes exact strings,
 * prefixes, suffixes, and bounds on numbers and versions.
 */
export class ComparisonIndex {
  readonly #numbers = new Map<string, number>()
  readonly #groups = new Map<string, Group>()
  /** Per comparison: its result if the attribute is missing, or matches none of its values. */
  readonly #usual: number[] = []
  #entries = 0
  #results = new Uint8Array()
  #unmatched = new Uint8Array()

  /** Returns the number of a valid comparison, or undefined if it needs its test. Call before `decide`. */
  add({ attribute, op, values = [], caseInsensitive }: Comparison): number | undefined {
    if (caseInsensitive) return undefined
    const name = JSON.stringify([attribute, op, values])
    const known = this.#numbers.get(name)
    if (known !== undefined) return known
    const cut = cuts[op]
    const weaker = weakerOf[op]
    const fits = cut ? values.every((value) => typeof value === 'string') : weaker && values.length === 1
    if (!fits || this.#entries + values.length > entriesMax) return undefined
    const groupName = `${op} ${attribute}`
    const group = this.#groups.get(groupName) ?? {
      read: compileAttribute(attribute),
      numbers: [],
      index: cut ? new TextIndex(cut, negative.has(op) ? fails : holds) : new LimitIndex(op, weaker as Operator),
    }
    const number = this.#usual.push(negative.has(op) ? holds : fails) - 1
    this.#groups.set(groupName, group)
    this.#numbers.set(name, number)
    this.#entries += values.length
    group.numbers.push(number)
    group.index.add(values, number)
    return number
  }

  /** Returns the result of each comparison by its number. The array is valid until the next call. */
  decide(context: EvaluationContext, nowMs: number): Uint8Array {
    if (this.#results.length < this.#usual.length) {
      this.#unmatched = Uint8Array.from(this.#usual)
      this.#results = new Uint8Array(this.#usual.length)
    }
    const results = this.#results
    results.set(this.#unmatched)
    for (const { read, numbers, index } of this.#groups.values()) {
      const actual = read(context)
      if (actual === undefined || actual === null) continue
      if (!index.mark(actual, results, nowMs)) for (const number of numbers) results[number] = undecided
    }
    return results
  }
}

/** Comparisons with texts, by their values. */
class TextIndex {
  readonly #cut: Cut
  readonly #matched: number
  /** The lengths of the values. Whole texts need only one lookup. */
  readonly #lengths = new Set<number>()
  readonly #byValue = new Map<string, number[]>()

  /** `matched` is the result of a comparison that has the text among its values. */
  constructor(cut: Cut, matched: number) {
    this.#cut = cut
    this.#matched = matched
  }

  add(values: readonly Json[], number: number): void {
    for (const value of values as readonly string[]) {
      this.#lengths.add(this.#cut === whole ? 0 : value.length)
      const numbers = this.#byValue.get(value)
      if (numbers) numbers.push(number)
      else this.#byValue.set(value, [number])
    }
  }

  /** Sets the results of the matching comparisons. Returns false if the attribute is no text. */
  mark(actual: unknown, results: Uint8Array): boolean {
    if (typeof actual !== 'string') return false
    for (const length of this.#lengths) {
      const numbers = length <= actual.length ? this.#byValue.get(this.#cut(actual, length)) : undefined
      if (numbers) for (const number of numbers) results[number] = this.#matched
    }
    return true
  }
}

/** Comparisons with a limit, from the weakest to the strictest. An attribute that passes one passes all before it. */
class LimitIndex {
  readonly #op: Operator
  readonly #weaker: Operator
  readonly #limits: Json[] = []
  readonly #compares: Compare[] = []
  readonly #numbers: number[] = []

  constructor(op: Operator, weaker: Operator) {
    this.#op = op
    this.#weaker = weaker
  }

  add(values: readonly Json[], number: number): void {
    const isWeaker = resolveOperator(this.#weaker)(values, false)
    const place = countLeading(this.#limits, (limit) => isWeaker(limit, 0))
    this.#limits.splice(place, 0, values[0] as Json)
    this.#compares.splice(place, 0, resolveOperator(this.#op)(values, false))
    this.#numbers.splice(place, 0, number)
  }

  /** Sets the results of the comparisons that hold. Returns false for lists and objects. */
  mark(actual: unknown, results: Uint8Array, nowMs: number): boolean {
    if (typeof actual === 'object') return false
    const passed = countLeading(this.#compares, (compare) => compare(actual, nowMs))
    for (let i = 0; i < passed; i++) results[this.#numbers[i] as number] = holds
    return true
  }
}

/** Counts the items that pass a test, by binary search. They must precede all others. */
function countLeading<Item>(items: readonly Item[], passes: (item: Item) => boolean): number {
  let low = 0
  let high = items.length
  while (low < high) {
    const middle = (low + high) >>> 1
    if (passes(items[middle] as Item)) low = middle + 1
    else high = middle
  }
  return low
}
