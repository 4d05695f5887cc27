import { isObject } from '../../../base/is-object.ts'
import type { EvaluationContext } from '../../model/model.ts'
import type { Test } from '../compilation.ts'
import { spendItemSteps } from '../deciding.ts'

/** Returns the items of a list. A single value is a list with one item, a missing attribute an empty list. */
export function toItems(actual: unknown): readonly unknown[] {
  if (Array.isArray(actual)) return actual
  return actual === undefined || actual === null ? [] : [actual]
}

/**
 * The context for a condition on items: the properties of an object, or the attribute `item` for other items. `{"some":
 * "orders", "if": {"attribute": "price", …}}` tests a price, and `{"some": "tags", "if": {"attribute": "item", …}}` a
 * tag.
 */
function toItemContext(item: unknown): EvaluationContext {
  return isObject(item) ? item : { item }
}

/** Tests whether some item matches, or every item of a non-empty list. `stepsPerItem` is the cost per item. */
export function testItems(
  kind: 'some' | 'every',
  test: Test,
  stepsPerItem: number,
): (items: readonly unknown[], nowMs: number) => boolean {
  const enough = kind === 'some'
  return (items, nowMs) => {
    spendItemSteps(items.length * stepsPerItem)
    for (const item of items) if (test(toItemContext(item), nowMs, undefined) === enough) return enough
    return !enough && items.length > 0
  }
}
