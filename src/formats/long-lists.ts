import { murmur32 } from '../base/hashing/hash.ts'
import { flagBytesMax } from '../base/limits.ts'
import { keySchema } from '../evaluation/model/schema.ts'
import { replaceNonJson } from '../evaluation/model/values/whole-numbers.ts'
import type { Translated, TranslatedDocument } from './read-vendor.ts'
import { replaceComparisons } from './replace-comparisons.ts'

/**
 * Values from which a condition of a large flag becomes a segment. Shorter lists follow only if the flag is still too
 * large.
 */
const longListMins = [100, 10]

/**
 * Moves conditions with long lists to segments, if their flag exceeds the size limit. Equal conditions share a segment.
 * The keys of the segments stay the same when the document is imported again.
 */
export function moveLongLists(document: TranslatedDocument): TranslatedDocument {
  const segments: Translated[] = [...document.segments]
  const keys = new Set(segments.map(({ definition }) => definition.key))
  const flags = document.flags.map((flag) => {
    let { definition } = flag
    for (const longListMin of longListMins) {
      if (new TextEncoder().encode(JSON.stringify(definition, replaceNonJson)).length <= flagBytesMax) break
      const moved = new Map<string, string>()
      definition = replaceComparisons(definition, (comparison) => {
        if ((comparison.values ?? []).length < longListMin) return comparison
        const text = JSON.stringify(comparison, replaceNonJson)
        const known = moved.get(text)
        if (known !== undefined) return { segment: known }
        let number = 1
        while (keys.has(buildSegmentKey(flag, number))) number++
        const key = buildSegmentKey(flag, number)
        moved.set(text, key)
        keys.add(key)
        segments.push({ origin: flag.origin, definition: { key, if: comparison } })
        return { segment: key }
      })
    }
    return definition === flag.definition ? flag : { ...flag, definition }
  })
  return { ...document, flags, segments }
}

/** Keys of segments allow fewer characters than those of flags. */
function buildSegmentKey({ definition }: Translated, number: number): string {
  const key = String(definition.key)
  const name = keySchema.safeParse(key).success ? key.slice(0, 110) : murmur32(key).toString(16)
  return `${name}-list-${number}`
}
