import type { InputIssue } from '../../../base/errors.ts'
import { findLikelyJsonCause } from '../../../base/json/find-likely-cause.ts'
import { parseJson } from '../../../base/json/parse-json.ts'
import { repeatedNameWarning } from '../../../base/json/repeated-names.ts'
import { joinPath } from './well-formed.ts'
import { withoutCollection } from './without-collection.ts'

/**
 * JSON.parse rounds integers above 2^53: a rule for account 9007199254740993 would also match …992. These functions
 * keep such numbers as `bigint`, so that definitions can reject them and contexts can compare their digits.
 */

/** Finds candidates for such numbers. */
const longNumber = /(?:^|[:[,\s])-?\d{16}/

/** Like `JSON.parse`, but returns a `bigint` for integers that a double cannot represent. */
export function parseExactly(text: string): unknown {
  return longNumber.test(text) ? parseJson(text, exactly) : parseJson(text)
}

/**
 * Parses JSON that a user wrote or that a node stores. Like `parseExactly`, but warns of repeated names with different
 * values. Throws a SyntaxError with the likely cause.
 */
export function parseDefinition(text: string, warn?: (warning: string) => void): unknown {
  let value: unknown
  try {
    value = parseExactly(text)
  } catch (error) {
    throw new SyntaxError(findLikelyJsonCause(text) ?? (error as SyntaxError).message)
  }
  const warning = warn && repeatedNameWarning(text, value)
  if (warning !== undefined) warn?.(warning)
  return value
}

/**
 * Like `parseExactly`, but returns unsafe integers as digit strings. For contexts and other data that is not stored.
 */
export function parseDigits(text: string): unknown {
  return longNumber.test(text) ? parseJson(JSON.stringify(parseJson(text, exactly), replaceNonJson)) : parseJson(text)
}

/** Older versions of Node.js do not pass the source text. */
function exactly(_name: string, value: unknown, context?: { readonly source?: string }): unknown {
  const { source = '' } = context ?? {}
  return typeof value === 'number' && /^-?\d{16,}$/.test(source) ? exactNumber(BigInt(source)) : value
}

/**
 * Returns a number if JSON writes it with the same digits, as in every export: 2^60 becomes 1152921504606847000. The
 * YAML parser returns all integers as `bigint`.
 */
export function exactNumber(value: bigint): number | bigint {
  const number = Number(value)
  return String(number) === String(value) ? number : value
}

/** Finds the first `bigint` in a definition, because JSON readers would round it. */
export function findLongNumber(value: unknown, path = ''): InputIssue | undefined {
  if (typeof value === 'bigint')
    return { path, message: `is ${value}, which JSON parsers round to ${Number(value)}: use a string` }
  if (typeof value !== 'object' || value === null) return undefined
  const isList = Array.isArray(value)
  for (const name of Object.keys(value)) {
    const member = (value as Readonly<Record<string, unknown>>)[name]
    // Building the path is expensive, so it is skipped for other values.
    if (typeof member !== 'bigint' && typeof member !== 'object') continue
    const issue = findLongNumber(member, isList ? `${path}[${name}]` : joinPath(path, name))
    if (issue) return issue
  }
  return undefined
}

/** A `JSON.stringify` replacer that writes a `bigint` as a digit string, and a Set or Map as its contents. */
export function replaceNonJson(_name: string, value: unknown): unknown {
  return typeof value === 'bigint' ? String(value) : withoutCollection(value)
}
