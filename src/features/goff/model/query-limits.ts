import { isObject } from '../../../base/is-object.ts'
import type { Condition, Json } from '../../../evaluation/model/model.ts'
import { Inexpressible } from '../../../formats/inexpressible.ts'

/*
 * Limits of the engine in the providers of GO Feature Flag (`cmd/wasm/guards.go`). A provider evaluates a flag with a
 * larger query by a request to a node each time, and returns the default of the caller without one.
 */

/** Items of a list, and operands of `and` and `or`. */
const itemsMax = 1_000
const queryDepthMax = 64
const jsonLogicDepthMax = 256
const pathNamesMax = 128

/** Splits the long lists in JsonLogic, with the same result. */
export function splitLogic(expression: Json): Json {
  if (Array.isArray(expression)) return expression.map(splitLogic)
  if (!isObject(expression)) return expression
  const [name = '', given] = Object.entries(expression)[0] ?? []
  const operands = splitLogic(given as Json)
  if (!Array.isArray(operands)) return { [name]: operands }
  const [value = null, list] = operands
  if (name === 'in' && Array.isArray(list) && list.length > itemsMax)
    return splitLogic({ or: splitIntoChunks(list).map((part) => ({ in: [value, part] })) })
  if (operands.length <= itemsMax) return { [name]: operands }
  if (name === 'and' || name === 'or')
    return splitLogic({ [name]: splitIntoChunks(operands).map((part) => ({ [name]: part })) })
  // Pairs of a condition and a result, and the last result.
  if (name === 'if')
    return { if: [...operands.slice(0, itemsMax - 2), splitLogic({ if: operands.slice(itemsMax - 2) })] }
  return { [name]: operands }
}

/** Splits the long lists in a condition that becomes a query. */
export function splitLists(condition: Condition): Condition {
  if ('all' in condition) return { all: condition.all.map(splitLists) }
  if ('any' in condition) return { any: condition.any.map(splitLists) }
  if ('not' in condition) return { not: splitLists(condition.not) }
  if (!('attribute' in condition) || !/^(goff:)?in$/.test(condition.op)) return condition
  const { values = [] } = condition
  return values.length > itemsMax
    ? { any: splitIntoChunks(values).map((part) => ({ ...condition, values: part })) }
    : condition
}

function splitIntoChunks<Item>(items: readonly Item[]): Item[][] {
  return Array.from({ length: Math.ceil(items.length / itemsMax) }, (_, index) =>
    items.slice(index * itemsMax, (index + 1) * itemsMax),
  )
}

/** True if the engine accepts a query in its own language. */
export function isWithinLimits(query: string): boolean {
  const plain = withoutTexts(query)
  const paths = plain.match(/[\w.:-]+/g) ?? []
  const operators = paths.filter((word) => word === 'and' || word === 'or')
  const isShort = paths.every((path) => path.split('.').length <= pathNamesMax)
  return isShort && operators.length < itemsMax && measureDepth(plain) <= queryDepthMax
}

/** Throws Inexpressible for a query in JsonLogic that the engine rejects. */
export function checkDepth(query: string): void {
  if (measureDepth(withoutTexts(query)) > jsonLogicDepthMax)
    throw new Inexpressible('its conditions are nested more deeply than GO Feature Flag supports')
}

/** Empties the texts in quotes. */
function withoutTexts(query: string): string {
  let plain = ''
  let isText = false
  for (let at = 0; at < query.length; at++) {
    const character = query[at]
    if (character === '"') isText = !isText
    if (!isText || character === '"') plain += character
    // The next character belongs to the text, also a quote.
    if (isText && character === '\\') at++
  }
  return plain
}

function measureDepth(text: string): number {
  let depth = 0
  let deepest = 0
  for (const character of text) {
    if ('([{'.includes(character)) deepest = Math.max(deepest, ++depth)
    else if (')]}'.includes(character)) depth--
  }
  return deepest
}
