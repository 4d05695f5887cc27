import type { Json } from '../../evaluation/model/model.ts'

/** Returns JsonLogic that is true for texts only. */
export function isText(value: Json): Json {
  // The first branch is for engines in which null equals 0. In others, `cat` fails for booleans.
  return { if: [{ '==': [null, 0] }, { '===': [{ cat: [value, ''] }, value] }, { starts_with: [value, ''] }] }
}
