import { murmur32 } from './hash.ts'

const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'

/**
 * Identifies a value of JSON with 64 bits, regardless of the order of its properties. It creates no text of the value,
 * which would take longer than a simple evaluation. The sender of a value can cause collisions.
 */
export function fingerprint(value: unknown): string {
  return textOf(hashOf(value, 1)) + textOf(hashOf(value, 2))
}

function textOf(hash: number): string {
  const digit = (place: number) => digits.charCodeAt((hash >>> (6 * place)) & 63)
  return String.fromCharCode(digit(0), digit(1), digit(2), digit(3), digit(4), digit(5))
}

function hashOf(value: unknown, seed: number): number {
  if (typeof value === 'string') return murmur32(value, seed) | 0
  if (typeof value !== 'object' || value === null) return murmur32(String(value), ~seed) | 0
  const members = value as Readonly<Record<string, unknown>>
  let sum = ~seed
  for (const name in members) sum = (sum + murmur32(name, hashOf(members[name], seed))) | 0
  return murmur32(Array.isArray(value) ? '[' : '{', sum) | 0
}
