import type { Condition, Json, Operator } from '../../evaluation/model/model.ts'
import { allOf, always, anyOf, never } from '../join-conditions.ts'

/** An imported condition in our own operators. `holds` has the same result for all contexts that match `known`. */
export interface Rewrite {
  readonly known: Condition
  readonly holds: Condition
}

export const unknown: Rewrite = { known: never, holds: never }

export function exactly(holds: Condition): Rewrite {
  return { known: always, holds }
}

/* These three fold constants, so that an exact rewrite ends up with `known === always`. */

export function and(...parts: Condition[]): Condition {
  const open = parts.filter((part) => part !== always)
  return open.length === 0 ? always : open.includes(never) ? never : allOf(open)
}

export function or(...parts: Condition[]): Condition {
  const open = parts.filter((part) => part !== never)
  return open.length === 0 ? never : open.includes(always) ? always : anyOf(open)
}

export function not(part: Condition): Condition {
  if ('not' in part) return part.not
  return part === always ? never : part === never ? always : { not: part }
}

export function negate({ known, holds }: Rewrite): Rewrite {
  return { known, holds: not(holds) }
}

const spaces = '[\\t-\\r\\p{Z}\\x{feff}]*'
/** Matches every string that JavaScript reads as a number, including "", "0x10" and "Infinity", which we do not. */
const numberLike = `^${spaces}([+-]?(Infinity|\\d*\\.?\\d*([eE][+-]?\\d+)?)|0[bBoOxX]\\w+)${spaces}$`

export type Attribute = ReturnType<typeof createConditionBuilders>

/** Returns builders for conditions on one attribute. */
export function createConditionBuilders(attribute: string) {
  const test = (op: Operator, values: readonly Json[], caseInsensitive = false): Condition =>
    values.length === 0 ? never : { attribute, op, values, ...(caseInsensitive && { caseInsensitive }) }
  const is = (...types: string[]) => test('typeIs', types)
  const text: typeof test = (...comparison) => and(is('string'), test(...comparison))
  const isMissing: Condition = { attribute, op: 'notExists' }
  return {
    test,
    is,
    text,
    isMissing,
    /** A string other than "" that JavaScript may read as a number, although we do not. */
    isUnusualNumber: and(
      is('string'),
      not(test('gte', [-Number.MAX_VALUE])),
      not(test('eq', [''])),
      test('matches', [numberLike]),
    ),
    /** A missing attribute, number, boolean or string without digits. */
    isNeverVersion: not(or(is('array', 'object'), test('matches', ['\\d']))),
    /** A version that every vendor either reads as we do, or rejects for its `v` or its missing parts. */
    isVersion: and(text('matches', ['^v?\\d+(\\.\\d+)?$|^v?\\d+\\.\\d+\\.\\d']), test('semverGte', ['0.0.0-0'])),
    /** `===` with one of the values. Our own `in` also converts strings and searches lists. */
    isOneOf(values: readonly Json[]): Condition {
      const byType = Object.groupBy(values, (value) => typeof value)
      return or(
        ...(['string', 'number', 'boolean'] as const).map((type) => and(is(type), test('in', byType[type] ?? []))),
      )
    },
  }
}
