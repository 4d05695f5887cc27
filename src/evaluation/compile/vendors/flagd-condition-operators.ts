import type { FlagdOperator } from '../../model/model.ts'
import { type Compare, type Compile, CompileError } from '../compilation.ts'
import { readScalars, readTexts } from '../conditions/operands.ts'

/**
 * Comparisons that are stricter in flagd's JsonLogic than in our operators: strings never count as numbers, and lists
 * are not searched. They let users edit imported rules as conditions without changing the results.
 */
export const flagdConditionOperators: Readonly<Record<FlagdOperator, Compile>> = {
  'flagd:in': identical,
  'flagd:starts_with': affix((text, part) => text.startsWith(part)),
  'flagd:ends_with': affix((text, part) => text.endsWith(part)),
}

/** `===` with one of the values. */
function identical(values: Parameters<Compile>[0]): Compare {
  const wanted = new Set<unknown>(needed(readScalars(values)))
  return (actual) => wanted.has(actual)
}

function affix(holds: (text: string, part: string) => boolean): Compile {
  return (values) => {
    const wanted = needed(readTexts(values))
    return (actual) => typeof actual === 'string' && wanted.some((part) => holds(actual, part))
  }
}

function needed<Value>(values: Value[]): Value[] {
  if (values.length === 0) throw new CompileError('must name at least one value', '.values', { code: 'NO_VALUES' })
  return values
}
