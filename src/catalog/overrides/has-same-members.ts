import { unlinkOverrides } from '../../authoring/edits/repoint-segments.ts'
import type { SegmentDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
/** Ignores descriptions, the order of users, and links to overrides. */
export function hasSameMembers(one: SegmentDefinition | undefined, other: SegmentDefinition | undefined): boolean {
  return sameJson(pickMembers(one), pickMembers(other))
}

function pickMembers(segment: SegmentDefinition | undefined): unknown {
  return (
    segment && [segment.included?.toSorted() ?? [], segment.excluded?.toSorted() ?? [], unlinkOverrides(segment).if]
  )
}
