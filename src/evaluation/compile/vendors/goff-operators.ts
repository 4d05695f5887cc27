import type { GoffOperator, Json } from '../../model/model.ts'
import { type Compare, type Compile, CompileError } from '../compilation.ts'

type Text = (text: string, value: string) => boolean
type Whole = (number: number, value: number) => boolean

/**
 * The comparisons in GO Feature Flag's query language. The attribute must have the operand's type, or it never matches,
 * even with `ne`. Strings ignore case and integers ignore fractions, except with `in`. Fractional operands use our own
 * operators, which are equivalent.
 */
export const goffOperators: Readonly<Record<GoffOperator, Compile>> = {
  'goff:eq': comparing(
    (text, value) => text === value,
    (number, value) => number === value,
    (actual, value) => actual === value,
  ),
  'goff:ne': comparing(
    (text, value) => text !== value,
    (number, value) => number !== value,
    (actual, value) => actual !== value,
  ),
  'goff:gt': comparing(
    (text, value) => text > value,
    (number, value) => number > value,
  ),
  'goff:lt': comparing(
    (text, value) => text < value,
    (number, value) => number < value,
  ),
  'goff:ge': comparing(
    (text, value) => text >= value,
    (number, value) => number >= value,
  ),
  'goff:le': comparing(
    (text, value) => text <= value,
    (number, value) => number <= value,
  ),
  'goff:co': comparing((text, value) => text.includes(value)),
  'goff:sw': comparing((text, value) => text.startsWith(value)),
  'goff:ew': comparing((text, value) => text.endsWith(value)),
  'goff:in': compileMembership,
}

function comparing(text: Text, whole?: Whole, boolean?: (actual: boolean, value: boolean) => boolean): Compile {
  return (values) => {
    const [value, ...others] = values
    if (value === undefined || others.length > 0) throw new CompileError('must name exactly 1 value', '.values')
    if (typeof value === 'string') {
      const folded = foldCase(value)
      return (actual) => typeof actual === 'string' && text(foldCase(actual), folded)
    }
    if (isWhole(value) && whole) return (actual) => typeof actual === 'number' && whole(Math.trunc(actual), value)
    if (typeof value === 'boolean' && boolean) return (actual) => typeof actual === 'boolean' && boolean(actual, value)
    throw new CompileError('has a type that this operator does not support', '.values[0]')
  }
}

/** Case-sensitive texts, or integers. */
function compileMembership(values: readonly Json[]): Compare {
  const wanted = new Set<unknown>(values)
  const [first] = values
  const same = values.every((value) => typeof value === typeof first && (typeof value === 'string' || isWhole(value)))
  if (first === undefined || !same) throw new CompileError('must be texts or whole numbers', '.values')
  return (actual) => wanted.has(actual)
}

function isWhole(value: unknown): value is number {
  return Number.isInteger(value)
}

const ascii = /^\p{ASCII}*$/u

/**
 * Folds case one character at a time, as Go does. JavaScript treats a sigma differently depending on its position, and
 * turns a dotted I into two characters.
 */
export function foldCase(text: string): string {
  if (ascii.test(text)) return text.toLowerCase()
  let folded = ''
  for (const character of text) folded += character === '\u0130' ? 'i' : character.toLowerCase()
  return folded
}
