import { unlinkOverrides } from '../../authoring/edits/repoint-segments.ts'
import type { Segment, Targeting } from '../../evaluation/model/model.ts'
import { parseOverrideKey, toSharedKey } from '../../evaluation/model/override-keys.ts'
import { findReferencedSegments } from '../../evaluation/model/referenced-segments.ts'
import { collectFlagReferences, collectSegmentReferences } from '../../evaluation/model/references.ts'
import { environments, flags } from './scope.ts'
/** Returns each segment once, under its shared key, as it applies in an environment. */
export function applyOverrides(stored: readonly Segment[], environment: string): readonly Segment[] {
  const byKey = new Map(stored.filter(({ key }) => !parseOverrideKey(key)).map((one) => [one.key, one]))
  for (const segment of stored) {
    const override = parseOverrideKey(segment.key)
    if (override?.environment === environment)
      byKey.set(override.sharedKey, { ...unlinkOverrides(segment), key: override.sharedKey })
  }
  return [...byKey.values()].sort((a, b) => (a.key < b.key ? -1 : 1))
}

/** Returns the environments that override a segment. */
export function listOverriding(stored: readonly Segment[], key: string): readonly string[] {
  return stored.flatMap((segment) => {
    const override = parseOverrideKey(segment.key)
    return override?.sharedKey === key ? override.environment : []
  })
}

/** Returns the environments whose rules lead to a shared segment. */
export function listReached(stored: readonly Segment[], key: string): readonly string[] {
  const byKey = new Map(stored.map((one) => [one.key, one]))
  return environments.value.filter((name) =>
    findReferencedSegments([...flags.value.values()], name, (one) => byKey.get(one)).has(key),
  )
}

/** Returns the keys of the flags that refer to a segment in any environment. */
export function listDependentFlags(key: string): readonly string[] {
  const refersToIt = (targeting: Targeting) =>
    [...collectFlagReferences(targeting).segments.keys()].some((one) => toSharedKey(one) === key)
  return [...flags.value.values()]
    .filter((flag) => [flag, ...Object.values(flag.environments ?? {})].some(refersToIt))
    .map((flag) => flag.key)
}

/** Returns the keys of the segments that refer to a segment in any environment. */
export function listDependentSegments(stored: readonly Segment[], key: string): readonly string[] {
  const refersToIt = (segment: Segment) =>
    [...collectSegmentReferences(segment).segments.keys()].map(toSharedKey).includes(key)
  return [...new Set(stored.filter(refersToIt).map((segment) => toSharedKey(segment.key)))]
}
