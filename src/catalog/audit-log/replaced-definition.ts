import { parseJson } from '../../base/json/parse-json.ts'

/**
 * The previous definition as a splice into the new one's JSON: common prefix length, replaced text, common suffix
 * length. Storing it in full would double the entry, even when a write adds one user to a long list.
 */
export type ReplacedDefinition = readonly [start: number, text: string, end: number]

export function encodeReplaced(before: unknown, after: unknown): ReplacedDefinition {
  const former = JSON.stringify(before)
  const next = JSON.stringify(after)
  const sharedMax = Math.min(former.length, next.length)
  let start = 0
  while (start < sharedMax && former[start] === next[start]) start++
  let end = 0
  while (start + end < sharedMax && former.at(-end - 1) === next.at(-end - 1)) end++
  return [start, former.slice(start, former.length - end), end]
}

/** Returns undefined for an invalid edit, which a holder of the mesh key can write. */
export function decodeReplaced(replaced: ReplacedDefinition, after: unknown): unknown {
  try {
    const [start, text, end] = replaced
    const next = JSON.stringify(after)
    return parseJson(next.slice(0, start) + text + next.slice(next.length - end))
  } catch {
    return undefined
  }
}
