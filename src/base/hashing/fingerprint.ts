import { finish, mix } from './hash.ts'

/** Two hashes with different steps, so that they do not collide together. */
interface State {
  high: number
  low: number
}

/** Keep values with the same characters apart. */
const kinds = { string: -1, scalar: -2, array: -3, object: -4 }
const digits = 'ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz0123456789-_'

/**
 * A 64-bit hash of a JSON value that ignores property order. It avoids serializing the value, which would take longer
 * than a simple evaluation. It is not collision-resistant against the value's sender.
 */
export function fingerprint(value: unknown): string {
  const state = { high: 1, low: 2 }
  addValue(state, value)
  return formatHash(finish(state.high)) + formatHash(finish(state.low))
}

function formatHash(hash: number): string {
  const digit = (place: number) => digits.charCodeAt((hash >>> (6 * place)) & 63)
  return String.fromCharCode(digit(0), digit(1), digit(2), digit(3), digit(4), digit(5))
}

function addValue(state: State, value: unknown): void {
  if (typeof value === 'string') addText(state, value, kinds.string)
  else if (typeof value !== 'object' || value === null) addText(state, String(value), kinds.scalar)
  else addMembers(state, value as Readonly<Record<string, unknown>>)
}

/** Sums the hashes of the members, each of which continues the current state. */
function addMembers(state: State, members: Readonly<Record<string, unknown>>): void {
  addText(state, '', Array.isArray(members) ? kinds.array : kinds.object)
  const { high, low } = state
  for (const name in members) {
    const member = { high, low }
    addText(member, name, kinds.string)
    addValue(member, members[name])
    state.high = (state.high + finish(member.high)) | 0
    state.low = (state.low + finish(member.low)) | 0
  }
}

function addText(state: State, text: string, kind: number): void {
  let { high, low } = state
  for (let i = 0, end = text.length; i < end; i++) {
    const code = String.prototype.charCodeAt.call(text, i)
    high = mix(high, code)
    // FNV-1a.
    low = Math.imul(low ^ code, 0x01000193)
  }
  state.high = mix(high, kind)
  state.low = mix(low, kind)
}
