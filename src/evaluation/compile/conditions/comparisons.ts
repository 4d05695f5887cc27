import { isObject } from '../../../base/is-object.ts'
import type { Json } from '../../model/model.ts'
import { parseRelativeTime } from '../../model/relative-time.ts'
import { type Compare, type Compile, CompileError } from '../compilation.ts'
import { spendItemSteps } from '../deciding.ts'
import { toWireValue } from './attribute.ts'
import {
  instantKind,
  mapOperands,
  readInstants,
  readNumbers,
  readScalars,
  readSizes,
  readTexts,
  toBoolean,
  toExactNumber,
  toInstant,
  toNumber,
} from './operands.ts'
import { searchSteps } from './steps.ts'

/**
 * The comparisons of the operators. Each reads the attribute in the type of its operand (see `operands.ts`). A list
 * matches if one of its items does.
 */

/** Tests the items of a list. Returns false for other values. `stepsPerItem` is the cost per item. */
function anyItem(actual: unknown, holds: (item: unknown) => boolean, stepsPerItem: number): boolean {
  if (!Array.isArray(actual)) {
    const sent = toWireValue(actual)
    return sent !== actual && holds(sent)
  }
  spendItemSteps(actual.length * stepsPerItem)
  for (const item of actual) if (holds(toWireValue(item))) return true
  return false
}

/** Tests whether any value matches. Most conditions have just one, and a direct call is several times faster. */
export function any<Actual, Value>(
  values: readonly Value[],
  holds: (actual: Actual, value: Value) => boolean,
): (actual: Actual) => boolean {
  const [only] = values
  if (values.length === 1) return (actual) => holds(actual, only as Value)
  return (actual) => values.some((value) => holds(actual, value))
}

export function equal(values: readonly Json[], caseInsensitive: boolean): Compare {
  const wanted = readScalars(values)
  if (!caseInsensitive && wanted.every((value) => typeof value === 'string')) return equalsText(wanted)
  const one = equalsAny(wanted, caseInsensitive)
  const other = (actual: unknown) => one(actual) || anyItem(actual, one, 1)
  const [only] = wanted
  if (wanted.length === 1 && typeof only === 'number')
    return (actual) => (typeof actual === 'number' ? actual === only : other(actual))
  return other
}

/** The most common condition. It checks the type once, and keeps at most one set to save memory. */
function equalsText(wanted: readonly string[]): Compare {
  const [only] = wanted
  if (wanted.length === 1) {
    const one = (item: unknown) => item === only
    return (actual) => (typeof actual === 'string' ? actual === only : anyItem(actual, one, 1))
  }
  const texts = new Set<unknown>(wanted)
  const one = (item: unknown) => texts.has(item)
  return (actual) => (typeof actual === 'string' ? texts.has(actual) : anyItem(actual, one, 1))
}

/** Compares each value in its own type. The number 21 and the boolean true also equal their texts. */
function equalsAny(
  wanted: readonly (string | number | boolean)[],
  caseInsensitive: boolean,
): (actual: unknown) => boolean {
  const all = new Set<unknown>(caseInsensitive ? wanted.map(fold) : wanted)
  const typed = new Set<unknown>(wanted.filter((value) => typeof value !== 'string'))
  const holds = (actual: unknown) => all.has(caseInsensitive ? fold(actual) : actual)
  if (typed.size === 0) return holds
  return (actual) =>
    holds(actual) || (typeof actual === 'string' && (typed.has(toExactNumber(actual)) || typed.has(toBoolean(actual))))
}

function fold(value: unknown): unknown {
  return typeof value === 'string' ? value.toLowerCase() : value
}

/** `stepsPerValue` is the cost of a comparison. */
export function compileTextComparison(holds: (actual: string, value: string) => boolean, stepsPerValue = 1): Compile {
  return (values, caseInsensitive) => {
    const wanted = readTexts(values)
    const steps = wanted.length * stepsPerValue
    if (!caseInsensitive) return compileTextTest(any(wanted, holds), steps)
    const folded = any(
      wanted.map((value) => value.toLowerCase()),
      holds,
    )
    return compileTextTest((actual) => folded(actual.toLowerCase()), steps)
  }
}

export const containing: Compile = compileTextComparison((actual, value) => actual.includes(value), searchSteps)

export function compileTextTest(holds: (text: string) => boolean, steps: number): Compare {
  const one = (actual: unknown) => typeof actual === 'string' && holds(actual)
  return (actual) => (typeof actual === 'string' ? holds(actual) : anyItem(actual, one, steps))
}

/** Compares the result of `read`. Undefined means the wrong type. `steps` is the cost of a comparison. */
export function compileParsedComparison<Actual>(
  read: (value: unknown) => Actual | undefined,
  holds: (actual: Actual) => boolean,
  steps: number,
): Compare {
  const one = (actual: unknown) => {
    const value = read(actual)
    return value !== undefined && holds(value)
  }
  return (actual) => {
    const value = read(actual)
    return value === undefined ? anyItem(actual, one, steps) : holds(value)
  }
}

export function compileNumberComparison(holds: (actual: number, value: number) => boolean): Compile {
  return (values) => compileParsedComparison(toNumber, any(readNumbers(values), holds), values.length)
}

/** Includes both ends. */
export function between(values: readonly Json[]): Compare {
  const [low, high] = readNumbers(values) as [number, number]
  if (low > high) throw new CompileError('must have the lower limit first', '.values')
  return compileParsedComparison(toNumber, (number) => number >= low && number <= high, 1)
}

/** `values` are the divisor and the remainder. The remainder is never negative. */
export function modulo(values: readonly Json[]): Compare {
  const [divisor, remainder] = readNumbers(values) as [number, number]
  if (divisor <= 0) throw new CompileError('must be a divisor greater than 0', '.values[0]')
  if (remainder < 0 || remainder >= divisor)
    throw new CompileError('must be a remainder from 0 to below the divisor', '.values[1]')
  return compileParsedComparison(toNumber, (number) => ((number % divisor) + divisor) % divisor === remainder, 1)
}

export function compileTimeComparison(holds: (actual: number, value: number) => boolean): Compile {
  return (values) => {
    const relative = values.map(parseRelativeTime)
    if (relative.every((ms) => ms === undefined))
      return compileParsedComparison(toInstant, any(readInstants(values), holds), values.length)
    const wanted = mapOperands(values, toMoment, instantKind)
    const one = (actual: unknown, nowMs: number) => {
      const atMs = toInstant(actual)
      return atMs !== undefined && wanted.some(({ ms, isRelative }) => holds(atMs, isRelative ? nowMs + ms : ms))
    }
    return (actual, nowMs) => one(actual, nowMs) || anyItem(actual, (item) => one(item, nowMs), values.length)
  }
}

function toMoment(value: Json): { readonly ms: number; readonly isRelative: boolean } | undefined {
  const relativeMs = parseRelativeTime(value)
  const ms = relativeMs ?? toInstant(value)
  return ms === undefined ? undefined : { ms, isRelative: relativeMs !== undefined }
}

// --- lists and whole values

/** A single value counts as a list with one item, because query strings do not distinguish the two. */
function toItems(actual: unknown): readonly unknown[] | undefined {
  if (Array.isArray(actual)) return actual
  const sent = toWireValue(actual)
  return sent === undefined || typeof sent === 'object' ? undefined : [sent]
}

export function arrayContains(
  holds: (has: (value: unknown) => boolean, wanted: readonly unknown[]) => boolean,
): Compile {
  return (values, caseInsensitive) => {
    const wanted = caseInsensitive ? readScalars(values).map(fold) : readScalars(values)
    const typed = wanted.some((value) => typeof value !== 'string')
    return (actual) => {
      const items = toItems(actual)
      if (!items) return false
      spendItemSteps(items.length)
      // A copy of each list would slow down the usual ones.
      const sent = items.some(isConverted) ? items.map(toWireValue) : items
      const compared = caseInsensitive ? sent.map(fold) : sent
      // Up to four searches take less time than building a set.
      if (!typed && wanted.length <= 4) return holds((value) => compared.includes(value), wanted)
      const held = new Set(compared)
      if (typed) addReadings(held, sent)
      return holds((value) => held.has(value), wanted)
    }
  }
}

function isConverted(item: unknown): boolean {
  return typeof item === 'object' || typeof item === 'bigint'
}

/**
 * Adds the numbers and booleans that the texts of a list represent. Adds undefined for others, which no condition
 * contains.
 */
function addReadings(held: Set<unknown>, items: readonly unknown[]): void {
  for (const item of items) held.add(toExactNumber(item)).add(toBoolean(item))
}

export function compileSizeComparison(holds: (size: number, value: number) => boolean): Compile {
  return (values) => {
    const holdsAny = any(readSizes(values), holds)
    return (actual) => {
      const items = toItems(actual)
      return items !== undefined && holdsAny(items.length)
    }
  }
}

/**
 * Compares whole values: objects with the same properties in any order, lists with the same items in the same order.
 */
export function sameJson(values: readonly Json[]): Compare {
  const tests = mapOperands(values, (value) => (value === null ? undefined : value), 'a value other than null').map(
    jsonTest,
  )
  return (actual) => tests.some((test) => test(actual))
}

function jsonTest(wanted: Json): (actual: unknown) => boolean {
  if (wanted === null) return (actual) => actual === null
  if (typeof wanted !== 'object') return equalsAny([wanted], false)
  if (Array.isArray(wanted)) {
    const tests = wanted.map(jsonTest)
    return (actual) =>
      Array.isArray(actual) && actual.length === tests.length && tests.every((test, index) => test(actual[index]))
  }
  const tests = Object.entries(wanted).map(([name, value]) => [name, jsonTest(value)] as const)
  return (actual) => {
    if (typeof actual !== 'object' || actual === null || Array.isArray(actual)) return false
    if (Object.keys(actual).length !== tests.length) return false
    return tests.every(([name, test]) => Object.hasOwn(actual, name) && test((actual as Record<string, unknown>)[name]))
  }
}

/** Named as in JSON Schema. */
const types: ReadonlyMap<Json, (actual: unknown) => boolean> = new Map([
  ...['string', 'number', 'boolean'].map((name): [string, (actual: unknown) => boolean] => [
    name,
    (actual) => typeof actual === name,
  ]),
  ['array', (actual) => Array.isArray(actual)],
  ['object', isObject],
])

export function ofType(values: readonly Json[]): Compare {
  const tests = mapOperands(values, (value) => types.get(value), `one of ${[...types.keys()].join(', ')}`)
  return (actual) => tests.some((test) => test(actual))
}
