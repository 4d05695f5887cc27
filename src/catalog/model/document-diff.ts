import { isObject } from '../../base/is-object.ts'
import type { Weight } from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { toPercent } from '../../evaluation/model/values/percentage.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

/** A difference between two JSON documents. */
export interface Difference {
  readonly path: string
  /** Undefined if the value did not exist. Long values are truncated. */
  readonly before?: unknown
  /** Undefined if the value no longer exists. */
  readonly after?: unknown
}

/** Maximum reported differences per document. The path of an object represents all of its properties. */
export const differencesMax = 20
/** Maximum characters of a shown value. */
const shownCharactersMax = 200

/** Returns up to 20 different properties of two documents, for previews. */
export function differences(before: unknown, after: unknown): Difference[] {
  const found: Difference[] = []
  const visit = (left: unknown, right: unknown, path: string): void => {
    if (found.length === differencesMax || sameJson(left, right)) return
    if (isObject(left) && isObject(right)) {
      for (const name of new Set([...Object.keys(left), ...Object.keys(right)]))
        visit(left[name], right[name], path === '' ? name : `${path}.${name}`)
      return
    }
    const index = onlyDifferentItem(left, right)
    if (index === undefined) found.push({ path, before: shown(left), after: shown(right) })
    else visit((left as unknown[])[index], (right as unknown[])[index], `${path}[${index}]`)
  }
  visit(before, after, '')
  return found
}

/** Returns the index of the only changed or appended item in a list, such as a rule. */
function onlyDifferentItem(left: unknown, right: unknown): number | undefined {
  if (!Array.isArray(left) || !Array.isArray(right) || left.length === 0) return undefined
  const longer = left.length > right.length ? left : right
  const [index, ...others] = longer
    .keys()
    .filter((at) => !sameJson(left[at], right[at]))
    .take(2)
  return index !== undefined && others.length === 0 && isObject(longer[index]) ? index : undefined
}

/**
 * Returns the JSON of a value in a difference, with weights such as `25 % on, 75 % off`, or `nothing`. Truncated values
 * are JSON already.
 */
export function differenceText(value: unknown): string {
  if (value === undefined) return 'nothing'
  if (isWeights(value)) return describeWeights(value)
  if (typeof value === 'string' && value.length > shownCharactersMax) return value
  return JSON.stringify(value, (_name, part) => (isWeights(part) ? describeWeights(part) : part))
}

function isWeights(value: unknown): value is readonly Weight[] {
  const isWeight = (item: unknown) => isObject(item) && 'variation' in item && typeof item.weight === 'number'
  return Array.isArray(value) && value.length > 0 && value.every(isWeight)
}

function shown(value: unknown): unknown {
  const text = JSON.stringify(value)
  return text === undefined || text.length <= shownCharactersMax ? value : `${text.slice(0, shownCharactersMax)}…`
}

/** Returns `25 % on, 75 % off`. */
function describeWeights(weights: readonly Weight[]): string {
  return weights
    .filter(({ weight }) => weight > 0)
    .map(({ variation, weight }) => (weight === bucketsCount ? variation : `${toPercent(weight)} % ${variation}`))
    .join(', ')
}
