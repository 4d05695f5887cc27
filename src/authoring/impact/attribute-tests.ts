import type { Condition, Json } from '../../evaluation/model/model.ts'
import { unleashClockOperators } from '../../evaluation/model/names.ts'
import { listValues, suggestValues } from './boundary-values.ts'
import { unfoldExpression } from './expressions.ts'
import { listNested } from './flag-inputs.ts'
import type { Comparison } from './plain-operator.ts'

/** A condition that reads one attribute. */
export type AttributeTest = (Comparison | ItemsTest) & {
  /** The expression that it stands for, which decides what matches. */
  readonly original?: Condition
}
type ItemsTest = Extract<Condition, { readonly if: Condition }>

export function readAttributeName(test: AttributeTest): string {
  if ('attribute' in test) return test.attribute
  return 'some' in test ? test.some : test.every
}

/** True for Unleash's way to schedule a rule. It reads the clock, unless an application sends another time. */
export function readsClock(condition: Condition): boolean {
  return 'op' in condition && condition.attribute === 'currentTime' && unleashClockOperators.has(condition.op)
}

/** Returns nothing for a condition that reads several attributes, or none. */
export function listAttributeTests(condition: Condition): readonly AttributeTest[] {
  if ('jsonLogic' in condition) {
    const unfolded = unfoldExpression(condition.jsonLogic)
    return unfolded && 'attribute' in unfolded ? [{ ...unfolded, original: condition }] : []
  }
  return ('attribute' in condition || 'if' in condition) && !readsClock(condition) ? [condition] : []
}

/** Values per property, and combinations of them, for the items of a list. */
const itemValuesMax = 8
const itemsMax = 200

/** Returns lists with one item each, some of which probably satisfy the condition. */
export function suggestItemLists(test: ItemsTest, atMs: number): readonly Json[] {
  const comparisons = listNested(test.if).flatMap(({ condition }) => ('attribute' in condition ? condition : []))
  let items: Record<string, Json>[] = [{}]
  for (const [attribute, own] of Map.groupBy(comparisons, (comparison) => comparison.attribute)) {
    const values = [...listValues(own).slice(0, itemValuesMax), ...suggestValues(own, atMs).take(itemValuesMax), '~']
    items = items.flatMap((item) => values.map((value) => ({ ...item, [attribute]: value }))).slice(0, itemsMax)
  }
  return items.map((item) => [item.item ?? item])
}
