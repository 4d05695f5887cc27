import type { Condition } from '../evaluation/model/model.ts'

/** Matches every context. */
export const always: Condition = { all: [] }
/** Matches no context. */
export const never: Condition = { any: [] }

/** Matches if all conditions match. */
export function allOf(conditions: readonly Condition[]): Condition {
  const [only, ...others] = conditions
  return only && others.length === 0 ? only : { all: conditions }
}

/** Matches if one condition matches. */
export function anyOf(conditions: readonly Condition[]): Condition {
  const [only, ...others] = conditions
  return only && others.length === 0 ? only : { any: conditions }
}
