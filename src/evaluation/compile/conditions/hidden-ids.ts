import { requireLibrary } from '../libraries.ts'

const encoder = new TextEncoder()

/** Converts an id for a lookup. Undefined if ids are not hashed. */
export type HideId = ((id: string) => string) | undefined

/**
 * Private rulesets replace IDs with hashes, so a reader can only test IDs that it already knows. A hash is 96 bits of
 * the SHA-256 of salt, space and ID, in base64. Throws CompileError if SHA-256 is not loaded.
 */
export function compileHideId(salt: string | undefined): HideId {
  if (salt === undefined) return undefined
  const sha256 = requireLibrary('sha256')
  // Caches the last id, because a page evaluates one subject repeatedly, and hashing takes longer than everything else.
  let lastId = ''
  let lastHash = ''
  return (id) => {
    if (id === lastId) return lastHash
    const hash = sha256(encoder.encode(`${salt} ${id}`)).subarray(0, 12)
    lastId = id
    lastHash = btoa(String.fromCharCode(...hash))
    return lastHash
  }
}
