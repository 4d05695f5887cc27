import { settingsIn } from './effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from './model.ts'
import { flagReferences, reachableFrom, segmentReferences } from './references.ts'
/** Returns the segments that an environment's rules lead to, even in flags that are off there. */
export function findReferencedSegments(
  flags: readonly FlagDefinition[],
  environment: string,
  readSegment: (key: string) => SegmentDefinition | undefined,
): ReadonlySet<string> {
  const direct = flags.flatMap((flag) => [...flagReferences(settingsIn(flag, environment).targeting).segments.keys()])
  return reachableFrom(direct, (key) => {
    const segment = readSegment(key)
    return segment ? segmentReferences(segment).segments.keys() : []
  })
}
