import { parseJson } from '../../../base/json/parse-json.ts'
import type { FlagType, Json } from '../../model/model.ts'
import { toNumber } from './operands.ts'

/** The converted value. `ok` is false if the type does not fit. */
export type Cast = { readonly ok: true; readonly value: Json } | { readonly ok: false }

const impossible: Cast = { ok: false }
const booleans: ReadonlyMap<unknown, boolean> = new Map<unknown, boolean>([
  [true, true],
  [false, false],
  [1, true],
  [0, false],
  ['true', true],
  ['false', false],
  ['1', true],
  ['0', false],
])

/**
 * Casts a value to another type, such as the one that a new version of an application expects. Only unambiguous casts
 * succeed: `true`, 1, "1" and "true" are the same boolean, a boolean becomes 1 or 0, scalars, objects and lists can
 * become strings, and JSON strings are parsed. Never throws.
 */
export function cast(value: Json, as: FlagType): Cast {
  switch (as) {
    case 'boolean': {
      const boolean = booleans.get(typeof value === 'string' ? value.trim().toLowerCase() : value)
      return boolean === undefined ? impossible : { ok: true, value: boolean }
    }
    case 'number': {
      const number = typeof value === 'boolean' ? Number(value) : toNumber(value)
      return number === undefined ? impossible : { ok: true, value: number }
    }
    case 'string':
      return { ok: true, value: typeof value === 'string' ? value : JSON.stringify(value) }
    case 'json':
      if (typeof value !== 'string') return { ok: true, value }
      try {
        return { ok: true, value: parseJson(value) as Json }
      } catch {
        return { ok: true, value }
      }
  }
}
