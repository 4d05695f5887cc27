import type { Address } from '../../replica/ports.ts'
import { parseAddress } from './address.ts'

/** Eight million years of wall clock seconds. Without a cap, nobody could outrank a forged incarnation. */
const incarnationMax = 2 ** 48
const urlCharactersMax = 300
const idPattern = /^[0-9a-f]{16}$/

/**
 * Parses a JSON array. Returns null for anything else. Small messages are JSON arrays, because JSON cannot contain a
 * wrong length.
 */
export function parseFields(bytes: Uint8Array): readonly unknown[] | null {
  try {
    const fields: unknown = JSON.parse(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength).toString('utf8'))
    return Array.isArray(fields) ? fields : null
  } catch {
    return null
  }
}

export function isCount(value: unknown): value is number {
  return Number.isSafeInteger(value) && (value as number) >= 0
}

export function isAddress(value: unknown): value is Address {
  return typeof value === 'string' && parseAddress(value) !== null
}

export function isIncarnation(value: unknown): value is number {
  return isCount(value) && value <= incarnationMax
}

export function isId(value: unknown): value is string {
  return typeof value === 'string' && idPattern.test(value)
}

/** Characters of a node's name. */
export const nameCharactersMax = 64

/** True for a printable name without line breaks. */
export function isName(value: unknown): value is string {
  return typeof value === 'string' && value.length <= nameCharactersMax && !/\p{Cc}/u.test(value)
}

/** True for the base URL of a peer: http or https, without a path. */
export function isUrl(value: unknown): value is string {
  if (typeof value !== 'string' || value.length > urlCharactersMax) return false
  const url = URL.parse(value)
  return url !== null && (url.protocol === 'http:' || url.protocol === 'https:') && url.origin === value
}
