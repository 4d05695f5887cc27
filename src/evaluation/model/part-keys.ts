import { isObject } from '../../base/is-object.ts'

/** Precedes the number of a part in its key. */
export const partMark = ':part-'

export function toPartKey(key: string, index: number): string {
  return `${key}${partMark}${index + 1}`
}

/** Returns the keys of the parts that a stored segment includes, or none for an ordinary one. */
export function readPartKeys(segment: { readonly key?: unknown; readonly if?: unknown }): readonly string[] {
  const { key, if: condition } = segment
  const included = isObject(condition) && Array.isArray(condition.any) ? condition.any : []
  const keys: string[] = []
  for (const one of included) {
    const next = toPartKey(String(key), keys.length)
    if (!isObject(one) || one.segment !== next) break
    keys.push(next)
  }
  // After the parts follows the condition for all other users.
  return included.length - keys.length > 1 ? [] : keys
}
