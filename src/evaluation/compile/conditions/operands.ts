import type { Json } from '../../model/model.ts'
import { CompileError } from '../compilation.ts'
import { parseInstant } from '../time/instant.ts'

const decimal = /^\s*[+-]?(?:\d+(?:\.\d*)?|\.\d+)(?:[eE][+-]?\d+)?\s*$/

/*
 * The type of the operand determines how an attribute is read. If the rule contains a number, boolean or instant, a
 * text with such a value is accepted, because query strings contain only text. If the rule contains text, only text is
 * accepted. All routes therefore return the same result.
 */

// --- reading attributes: undefined for the wrong type

/** Parses a finite number, or decimal text. */
export function toNumber(value: unknown): number | undefined {
  if (typeof value === 'number') return Number.isFinite(value) ? value : undefined
  if (typeof value !== 'string' || !decimal.test(value)) return undefined
  const number = Number(value)
  return Number.isFinite(number) ? number : undefined
}

/** Like `toNumber`, but for equality: an integer that a double cannot represent equals no number. */
export function toExactNumber(value: unknown): number | undefined {
  const number = toNumber(value)
  if (number === undefined || typeof value !== 'string' || Number.isSafeInteger(number)) return number
  return /^\s*[+-]?\d+\s*$/.test(value) && BigInt(value) !== BigInt(number) ? undefined : number
}

/** Parses a boolean, or the text true or false in any case. */
export function toBoolean(value: unknown): boolean | undefined {
  if (typeof value === 'boolean') return value
  if (typeof value !== 'string' || value.length > 5) return undefined
  const text = value.toLowerCase()
  return text === 'true' ? true : text === 'false' ? false : undefined
}

/** Parses epoch milliseconds, decimal text, or RFC 3339 text. */
export function toInstant(value: unknown): number | undefined {
  return typeof value === 'string' ? (parseInstant(value) ?? toNumber(value)) : toNumber(value)
}

// --- reading values of rules: CompileError for the wrong type

/** Maps each value and reports the index of an invalid one. */
export function mapOperands<Operand>(
  values: readonly Json[],
  read: (value: Json) => Operand | undefined,
  wanted: string,
): Operand[] {
  return values.map((value, index) => {
    const operand = read(value)
    if (operand === undefined) throw new CompileError(`must be ${wanted}`, `.values[${index}]`)
    return operand
  })
}

export function readScalars(values: readonly Json[]): (string | number | boolean)[] {
  return mapOperands(
    values,
    (value) => (typeof value === 'object' ? undefined : value),
    'a string, a number or a boolean',
  )
}

export function readTexts(values: readonly Json[]): string[] {
  return mapOperands(values, (value) => (typeof value === 'string' ? value : undefined), 'a string')
}

export function readNumbers(values: readonly Json[]): number[] {
  return mapOperands(values, toNumber, 'a number')
}

/** Reads list sizes. */
export function readSizes(values: readonly Json[]): number[] {
  const toCount = (value: Json) => (Number.isInteger(value) && (value as number) >= 0 ? (value as number) : undefined)
  return mapOperands(values, toCount, 'a whole number from 0')
}

/** The values of `before` and `after`, for error messages. */
export const instantKind = 'a valid RFC 3339 date-time, epoch milliseconds, or a relative time such as -30d'

export function readInstants(values: readonly Json[]): number[] {
  return mapOperands(values, toInstant, instantKind)
}
