import { getEffectiveSettings } from '../evaluation/model/effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from '../evaluation/model/model.ts'
import { collectFlagReferences, collectSegmentReferences, findReachable } from '../evaluation/model/references.ts'

/** Finds flags and segments that an exported flag refers to. */
export interface ExportSource {
  /** Wall clock. Formats without schedules contain the settings at this time. */
  readonly nowMs: number
  flag(key: string): FlagDefinition | undefined
  segment(key: string): SegmentDefinition | undefined
  /** True if a flag needs the segment in the exported environment. Default: true. */
  isSegmentUsed?(key: string): boolean
}

/** Returns the keys of the segments that these flags need in an environment. */
export function findUsedSegments(
  flags: readonly FlagDefinition[],
  environment: string,
  find: ExportSource['segment'],
): ReadonlySet<string> {
  const keys = flags.flatMap((flag) => [
    ...collectFlagReferences(getEffectiveSettings(flag, environment).targeting).segments.keys(),
  ])
  return findReachable(keys, (key) => {
    const segment = find(key)
    return segment ? collectSegmentReferences(segment).segments.keys() : []
  })
}
