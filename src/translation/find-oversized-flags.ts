import { copiedTextMax, translatedTextMax } from '../base/limits.ts'

/** The length of a translated flag, and of each segment that it needs. */
export interface FlagSize {
  readonly own: number
  readonly segments: readonly (readonly [key: string, characters: number])[]
}

export function hasLongLists({ segments }: FlagSize): boolean {
  return segmentCharacters(segments) > copiedTextMax
}

/**
 * Returns the flags that do not fit, which are the largest ones. All flags together have at most `translatedTextMax`
 * characters without their segments. Flags with long lists must also fit into `documentTextMax`.
 */
export function findOversizedFlags(
  flags: Iterable<readonly [key: string, size: FlagSize]>,
  documentTextMax = Number.POSITIVE_INFINITY,
): readonly string[] {
  const sizes = Array.from(flags, ([key, size]) => ({ key, size, all: size.own + segmentCharacters(size.segments) }))
  const counted = new Set<string>()
  const oversized: string[] = []
  let own = 0
  let shared = 0
  for (const { key, size } of sizes.sort((a, b) => a.all - b.all || (a.key < b.key ? -1 : 1))) {
    const more = segmentCharacters(size.segments.filter(([name]) => !counted.has(name)))
    const isTooLong = hasLongLists(size) && own + size.own + shared + more > documentTextMax
    if (isTooLong || own + size.own > translatedTextMax) {
      oversized.push(key)
      continue
    }
    own += size.own
    shared += more
    for (const [name] of size.segments) counted.add(name)
  }
  return oversized
}

function segmentCharacters(segments: FlagSize['segments']): number {
  return segments.reduce((sum, [, characters]) => sum + characters, 0)
}
