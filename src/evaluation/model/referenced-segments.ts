import { getEffectiveSettings } from './effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from './model.ts'
import { collectFlagReferences, collectSegmentReferences, findReachable } from './references.ts'
/** Returns the segments that an environment's rules lead to, even in flags that are off there. */
export function findReferencedSegments(
  flags: readonly FlagDefinition[],
  environment: string,
  readSegment: (key: string) => SegmentDefinition | undefined,
): ReadonlySet<string> {
  const direct = flags.flatMap((flag) => [
    ...collectFlagReferences(getEffectiveSettings(flag, environment).targeting).segments.keys(),
  ])
  return findReachable(direct, (key) => {
    const segment = readSegment(key)
    return segment ? collectSegmentReferences(segment).segments.keys() : []
  })
}
