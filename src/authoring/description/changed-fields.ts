import { isObject } from '../../base/is-object.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { ChangedPart } from '../edits/parts.ts'
import { formatValue } from './format-value.ts'

/**
 * Returns every field in which two JSON values differ, with a path such as `.retry.delays[2]`, or '' for the whole
 * value. A list that changes its length counts as one field.
 */
export function listChangedFields(before: unknown, after: unknown, path = ''): readonly ChangedPart[] {
  if (isObject(before) && isObject(after)) {
    const [left, right] = [new Map(Object.entries(before)), new Map(Object.entries(after))]
    return [...new Set([...left.keys(), ...right.keys()])].flatMap((name) =>
      listChangedFields(
        left.get(name),
        right.get(name),
        path + (/^[\w-]+$/.test(name) ? `.${name}` : `[${formatValue(name)}]`),
      ),
    )
  }
  if (Array.isArray(before) && Array.isArray(after) && before.length === after.length)
    return before.flatMap((item, index) => listChangedFields(item, after[index], `${path}[${index}]`))
  return sameJson(before, after) ? [] : [{ path, before, after }]
}
