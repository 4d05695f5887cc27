import type { Json, Operator, VendorOperator } from '../../model/model.ts'
import { unleashClockOperators } from '../../model/names.ts'
import { isRelative } from '../../model/relative-time.ts'
import { type Compile, CompileError } from '../compilation.ts'
import { findOperatorPackage, type Libraries, type PackageName, requireLibrary } from '../libraries.ts'
import {
  arrayContains,
  between,
  compileNumberComparison,
  compileSizeComparison,
  compileTextComparison,
  compileTimeComparison,
  containing,
  equal,
  modulo,
  ofType,
  sameJson,
} from './comparisons.ts'

type OperatorOfPackage = { [Name in PackageName]: keyof Libraries[Name]['operators'] }[PackageName]

/**
 * Our own operators. Several values mean any of them. A negative operator is the exact opposite of its positive form,
 * so it also matches missing attributes, attributes of the wrong type, and lists without a matching item.
 *
 * Operators that need a package are in `versions.ts`, `addresses.ts` and `patterns.ts`.
 */
export const operators: Readonly<Record<Exclude<Operator, VendorOperator | OperatorOfPackage>, Compile>> = {
  eq: some(equal),
  neq: not(some(equal)),
  in: some(equal),
  notIn: not(some(equal)),
  contains: some(containing),
  notContains: not(some(containing)),
  startsWith: some(compileTextComparison((actual, value) => actual.startsWith(value))),
  endsWith: some(compileTextComparison((actual, value) => actual.endsWith(value))),
  lt: some(compileNumberComparison((actual, value) => actual < value)),
  lte: some(compileNumberComparison((actual, value) => actual <= value)),
  gt: some(compileNumberComparison((actual, value) => actual > value)),
  gte: some(compileNumberComparison((actual, value) => actual >= value)),
  between: exactly(2, between),
  before: some(compileTimeComparison((actual, value) => actual < value)),
  after: some(compileTimeComparison((actual, value) => actual > value)),
  exists: none(() => (actual) => actual !== undefined && actual !== null),
  notExists: none(() => (actual) => actual === undefined || actual === null),
  modulo: exactly(2, modulo),
  arrayContainsAny: some(arrayContains((has, wanted) => wanted.some(has))),
  arrayContainsAll: some(arrayContains((has, wanted) => wanted.every(has))),
  textLt: some(compileTextComparison((actual, value) => actual < value)),
  textLte: some(compileTextComparison((actual, value) => actual <= value)),
  textGt: some(compileTextComparison((actual, value) => actual > value)),
  textGte: some(compileTextComparison((actual, value) => actual >= value)),
  sizeEq: some(compileSizeComparison((size, value) => size === value)),
  sizeGt: some(compileSizeComparison((size, value) => size > value)),
  sizeLt: some(compileSizeComparison((size, value) => size < value)),
  eqJson: some(sameJson),
  typeIs: some(ofType),
}

/** Throws CompileError for an unknown operator. */
export function resolveOperator(op: Operator): Compile {
  const name = op.includes(':') ? 'foreign' : findOperatorPackage(op)
  const known: Readonly<Partial<Record<Operator, Compile>>> = name ? requireLibrary(name).operators : operators
  const compile = Object.hasOwn(known, op) ? known[op] : undefined
  if (!compile) throw new CompileError(`"${op}" is not an operator`, '.op')
  return compile
}

/** Returns whether a comparison depends on the current time. */
export function readsClock(op: Operator, values: readonly Json[]): boolean {
  return unleashClockOperators.has(op) || isRelative(op, values)
}

// --- number of values

export function some(compile: Compile): Compile {
  return checked((values) => (values.length === 0 ? 'must name at least one value' : ''), compile, {
    code: 'NO_VALUES',
  })
}

function exactly(count: number, compile: Compile): Compile {
  return checked((values) => (values.length === count ? '' : `must name exactly ${count} values`), compile)
}

function none(compile: Compile): Compile {
  return checked((values) => (values.length > 0 ? 'takes no values' : ''), compile)
}

function checked(
  findIssue: (values: readonly Json[]) => string,
  compile: Compile,
  cause?: CompileError['cause'],
): Compile {
  return (values, caseInsensitive) => {
    const issue = findIssue(values)
    if (issue !== '') throw new CompileError(issue, '.values', cause)
    return compile(values, caseInsensitive)
  }
}

export function not(compile: Compile): Compile {
  return (values, caseInsensitive) => {
    const compare = compile(values, caseInsensitive)
    return (actual, nowMs) => !compare(actual, nowMs)
  }
}
