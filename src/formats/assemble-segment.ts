import type { Condition, SegmentDefinition } from '../evaluation/model/model.ts'
import { readPartKeys } from '../evaluation/model/part-keys.ts'

type FindSegment = (key: string) => SegmentDefinition | undefined

/** By the stored segment. All flags then share one list. */
const joined = new WeakMap<
  SegmentDefinition,
  { readonly parts: readonly unknown[]; readonly whole: SegmentDefinition }
>()

/**
 * Returns a segment with the users of its parts, because formats limit the number of conditions. The result is the same
 * object until the segment or a part changes.
 */
export function assembleSegment(key: string, find: FindSegment): SegmentDefinition | undefined {
  const segment = find(key)
  const parts = segment ? readPartKeys(segment).map(find) : []
  const isList = (part?: SegmentDefinition) => part !== undefined && !part.if && !part.excluded
  if (!segment || parts.length === 0 || !parts.every(isList)) return segment
  const known = joined.get(segment)
  if (known?.parts.every((part, index) => part === parts[index])) return known.whole
  const { if: references, included = [], ...rest } = segment
  const [own] = (references as { readonly any: readonly Condition[] }).any.slice(parts.length)
  const users = included.concat(...parts.map((part) => part?.included ?? []))
  const whole = { ...rest, included: users, ...(own && { if: own }) }
  joined.set(segment, { parts, whole })
  return whole
}

/** Returns a segment as a condition. `excluded` takes precedence over `included` and the segment's own condition. */
export function expandSegment({ included = [], excluded = [], if: condition }: SegmentDefinition): Condition {
  const listed = (values: readonly string[]): Condition =>
    values.length === 0 ? { any: [] } : { attribute: 'targetingKey', op: 'in', values }
  const member: Condition = { any: [listed(included), ...(condition ? [condition] : [])] }
  return excluded.length > 0 ? { all: [{ not: listed(excluded) }, member] } : member
}
