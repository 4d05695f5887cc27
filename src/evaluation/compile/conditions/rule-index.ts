import type { Condition, EvaluationContext, Json, Operator } from '../../model/model.ts'
import { compileAttribute } from './attribute.ts'
import { toBoolean, toNumber } from './operands.ts'

/**
 * A precondition of a rule: the attribute must have one of these values. For other contexts the condition
 * short-circuits there, so skipping it changes no result and hides no error.
 */
export interface Gate {
  readonly attribute: string
  readonly values: readonly Json[]
}

interface Gated {
  readonly gate: Gate | undefined
}

/** Finds the rules that can match a context, in order. */
export type FindRules<Rule> = (context: EvaluationContext) => readonly Rule[]

/** Below this number, testing every rule is as fast. */
const gatedRulesMin = 4
/**
 * Maximum entries per index. A flag of 64 KiB could contain thousands of values and hundreds of rules that apply to all
 * of them.
 */
const entriesMax = 10_000

/** Operators that an index can evaluate. */
const equalities: ReadonlySet<Operator> = new Set(['eq', 'in', 'flagd:in'])

/** Returns the gate of a valid condition, or undefined if it does not begin with an equality. */
export function findGate(condition: Condition): Gate | undefined {
  if ('all' in condition) return condition.all[0] && findGate(condition.all[0])
  if (!('attribute' in condition) || !equalities.has(condition.op) || condition.caseInsensitive) return undefined
  return { attribute: condition.attribute, values: condition.values ?? [] }
}

/**
 * Indexes rules that compare one attribute with strings, such as one rule per plan, country or tenant, so that a
 * context only tests the rules that can match it. Returns undefined if an index would not help. The first rule must be
 * indexable, so that every evaluation reads the attribute and fails just as it would without the index.
 */
export function indexRules<Rule extends Gated>(rules: readonly Rule[]): FindRules<Rule> | undefined {
  const attribute = rules[0]?.gate?.attribute
  if (attribute === undefined) return undefined
  const isGated = ({ gate }: Rule) => gate?.attribute === attribute
  const gated = rules.filter(isGated)
  const values = gated.reduce((sum, { gate }) => sum + (gate?.values.length ?? 0), 0)
  if (gated.length < gatedRulesMin || values * (1 + rules.length - gated.length) > entriesMax) return undefined

  const others: Rule[] = []
  const byValue = new Map<unknown, Rule[]>()
  for (const rule of rules) {
    if (!isGated(rule)) {
      others.push(rule)
      for (const mayHold of byValue.values()) mayHold.push(rule)
    } else {
      for (const value of new Set(rule.gate?.values)) {
        const mayHold = byValue.get(value)
        if (mayHold) mayHold.push(rule)
        else byValue.set(value, [...others, rule])
      }
    }
  }
  const read = compileAttribute(attribute)
  const typed = [...byValue.keys()].some((value) => typeof value !== 'string')
  // A list can match several entries, a bigint its text, and a text the rules of a number or boolean. Then all rules
  // are tested.
  const unfound = (actual: unknown) => (Array.isArray(actual) || typeof actual === 'bigint' ? rules : others)
  if (!typed) {
    return (context) => {
      const actual = read(context)
      return byValue.get(actual) ?? unfound(actual)
    }
  }
  return (context) => {
    const actual = read(context)
    if (typeof actual === 'string' && readsAsTyped(actual)) return rules
    return byValue.get(actual) ?? unfound(actual)
  }
}

function readsAsTyped(text: string): boolean {
  return toNumber(text) !== undefined || toBoolean(text) !== undefined
}
