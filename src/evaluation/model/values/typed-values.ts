import { isObject } from '../../../base/is-object.ts'
import { formatList, parseItems, quote } from '../../../base/text/list-text.ts'
import { parseNumber } from '../../../base/text/number-text.ts'
import type { FlagType, Json } from '../model.ts'
import { findLongNumber, parseExactly } from './whole-numbers.ts'

/** Operators that compare numbers, and those that compare texts. For all others the value decides. */
const ofNumbers = new Set(['lt', 'lte', 'gt', 'gte', 'between', 'modulo', 'sizeEq', 'sizeGt', 'sizeLt'])
const ofTexts = /^(semver|text|startsWith|endsWith|contains|notContains|matches|cidr|notCidr|typeIs)/

/** True for operators that only accept strings. */
export function comparesTexts(op: string): boolean {
  return ofTexts.test(op)
}

/** Operators for which several numbers have no use, so that a comma separates decimals. */
const ofOneNumber = new Set(['lt', 'lte', 'gt', 'gte'])
/** Operators that usually have one value, so that `1,5` can be one number or two. */
const ofOneValue = new Set(['eq', 'neq'])
/** Operators whose values people enclose in brackets, as in other languages: `[DE, AT]` or `(DE, AT)`. */
const ofLists = new Set(['in', 'notIn', 'between', 'arrayContainsAny', 'arrayContainsAll'])
const inBrackets = /^\s*(?:\[([^[\]]*)\]|\(([^()]*)\))\s*$/
/** A comma between digits without a space. */
const withComma = /^\s*([-+]?\d+),(\d+)\s*$/

/** The operator of a condition, and the values that the flag already compares its attribute with. */
interface Comparison {
  readonly op: string
  readonly known?: readonly Json[]
}

/**
 * Parses the condition values that a user typed. Quoted values are strings, and so are all new values if the known ones
 * are. If the input is ambiguous, returns the reason as a string.
 */
export function parseValues(typed: string, { op, known = [] }: Comparison): Json[] | string {
  const [, square, round] = (ofLists.has(op) && inBrackets.exec(typed)) || []
  const text = square ?? round ?? typed
  const json = op === 'eqJson' ? parseJson(`[${text}]`) : undefined
  if (json !== undefined) return json as Json[]
  if (op === 'eqJson' && /["[{]/.test(text)) return 'must be JSON, like {"os":"ios"}'
  const numbers = ofNumbers.has(op) ? localNumbers(text, op) : undefined
  if (numbers !== undefined) return numbers
  const toValues = (item: string): Json[] => {
    if (ofNumbers.has(op)) return [parseJsonNumber(item) ?? item]
    if (ofTexts.test(op) || areTexts(known)) return [item]
    return isCapitalBoolean(item) && op !== 'arrayContainsAll'
      ? [item.toLowerCase() === 'true', item]
      : [parsePlainValue(item)]
  }
  return parseItems(text).flatMap((item) => (item.isQuoted ? [item.text] : toValues(item.text)))
}

/** Explains how to rewrite `1,5`, which could be one number or two, after an operator that usually takes one value. */
export function explainAmbiguousComma(text: string, { op, known = [] }: Comparison): string | undefined {
  const [, whole, decimals] = withComma.exec(text) ?? []
  if (!ofOneValue.has(op) || whole === undefined || areTexts(known)) return undefined
  return `must be written as ${whole}.${decimals}, or as ${whole}, ${decimals} for two values`
}

/**
 * Parses numbers of which each can have a decimal comma: a single one, or several with semicolons, tabs or line breaks
 * between them. Returns undefined for other texts, and a string with the reason for `1,234`.
 */
function localNumbers(text: string, op: string): number[] | string | undefined {
  const cells = text.split(/[;\t\r\n]+/).filter((cell) => cell.trim() !== '')
  if (cells.length < 2 && !ofOneNumber.has(op)) return undefined
  const numbers = cells.map(parseNumber)
  if (numbers.every((number) => number !== undefined)) return numbers
  const [, whole, decimals] = cells.map((cell) => withComma.exec(cell)).find((found) => found !== null) ?? []
  return whole === undefined ? undefined : `must be written as ${whole}.${decimals} or ${whole}${decimals}`
}

/** Formats values so that they round-trip through `parseValues` when passed as its known values. */
export function formatValues(values: readonly Json[], { op }: Comparison): string {
  if (op === 'eqJson') return JSON.stringify(values).slice(1, -1)
  const isText = ofNumbers.has(op) || ofTexts.test(op) || areTexts(values)
  const items = values.map((value) => {
    if (typeof value !== 'string') return JSON.stringify(value)
    const isPlain =
      (isText || (parsePlainValue(value) === value && !isCapitalBoolean(value))) &&
      !(ofLists.has(op) && /^[[(]/.test(value))
    return isPlain ? formatList([value], '') : quote(value)
  })
  return items.join(', ')
}

/** Returns the values that conditions anywhere in the rules compare an attribute with. */
export function listComparedValues(rules: unknown, attribute: string): Json[] {
  const found: Json[] = []
  JSON.stringify(rules, (_name, part) => {
    if (isObject(part) && part.attribute === attribute && Array.isArray(part.values)) found.push(...part.values)
    return part
  })
  return found
}

function areTexts(values: readonly Json[]): boolean {
  const given = values.filter((value) => value !== '')
  return given.length > 0 && given.every((value) => typeof value === 'string')
}

/** True for `TRUE` and `False`, as spreadsheets and Python write booleans. A condition compares with both forms. */
function isCapitalBoolean(text: string): boolean {
  return /^(?:true|false)$/i.test(text) && text !== text.toLowerCase()
}

/** Parses a boolean or number only in its canonical JSON form, because `2.10`, `007` and `1e3` are versions or IDs. */
export function parsePlainValue(text: string): Json {
  if (text === 'true' || text === 'false') return text === 'true'
  const value = parseJson(text)
  return typeof value === 'number' && String(value) === text ? value : text
}

/** Parses the value of a variation. Returns undefined if the text does not have this type. */
export function parseTyped(text: string, type: FlagType): Json | undefined {
  if (type === 'string') return text
  if (type === 'json') return parseJson(text) ?? text
  const value = type === 'number' ? parseJsonNumber(text) : parseJson(text.trim().toLowerCase())
  return typeof value === type ? value : undefined
}

function parseJsonNumber(text: string): number | undefined {
  const value = parseJson(text)
  return typeof value === 'number' ? value : parseNumber(text)
}

/** Returns the type of a flag whose variations have these values. */
export function typeOfValues(texts: readonly string[]): FlagType {
  if (texts.some((text) => typeof (parseJson(text) ?? '') === 'object')) return 'json'
  const types = new Set(texts.map((text) => typeof parsePlainValue(text)))
  return types.size === 1 ? ([...types][0] as FlagType) : 'string'
}

/**
 * Returns the type that all values have, if there is one. Lists and null have no type of their own. A bigint is a
 * number with too many digits, which later checks report.
 */
export function findCommonType(values: readonly Json[]): FlagType | undefined {
  const types = new Set(values.map((value: unknown) => (isObject(value) ? 'json' : typeof value)))
  if (types.delete('bigint')) types.add('number')
  const [type] = types
  return types.size === 1 && type !== 'object' ? (type as FlagType) : undefined
}

/**
 * Returns undefined if the JSON is invalid or a number would be rounded. Unlike `parseDefinition`, it does not diagnose
 * the cause, because a list can hold thousands of strings that are not JSON.
 */
export function parseJson(text: string): Json | undefined {
  try {
    const value = parseExactly(text)
    return findLongNumber(value) ? undefined : (value as Json)
  } catch {
    return undefined
  }
}
