/**
 * 10 hex digits that identify a subject within one comparison. They reveal nothing without both IDs. With 10^8
 * subjects, a sample of 10,000 has a collision in one out of three comparisons.
 */
export type SubjectHash = string

const hashDigits = 10

/** The hash as a number. */
export type SubjectKey = number

const keyBits = 4 * hashDigits

/** Returns the hash of a subject from its SHA-256 in hex. */
export function hashSubject(sha256: string): SubjectHash {
  return sha256.slice(0, hashDigits)
}

export function toSubjectKey(hash: SubjectHash): SubjectKey {
  return Number.parseInt(hash, 16)
}

/** Returns the number of leading zero bits. Half of all subjects have at least one, a quarter two. */
export function countLeadingZeros(key: SubjectKey): number {
  const high = Math.floor(key / 2 ** 32)
  return high > 0 ? Math.clz32(high) - (64 - keyBits) : keyBits - 32 + Math.clz32(key)
}
