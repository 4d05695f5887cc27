import { stampToWallMs } from '../base/register.ts'
import { joinFlat } from '../base/text/join-flat.ts'

declare const brand: unique symbol

/**
 * Time and author of a write as 32 lowercase hex digits: wall clock in ms (48 bits), counter (16 bits), writer (64
 * bits). Comparing the strings with `<` gives the total order. Two different writes never have the same writer.
 */
export type Stamp = string & { readonly [brand]: 'stamp' }

/** 16 lowercase hex digits: a hash of the write and of a random number chosen at process start. */
export type Writer = string

const stampPattern = /^[0-9a-f]{32}$/
/** Maximum of 48 bits. */
export const wallMsMax = 2 ** 48 - 1
/**
 * The last millisecond before the year 2200. Every node rejects later stamps as malformed, regardless of its clock.
 */
export const stampWallMsMax = 7_258_118_399_999
export const counterMax = 2 ** 16 - 1

/** Sorts before every stamp. Means "has seen nothing". */
export const noStamp = '' as Stamp

const firstMalformed = makeStamp(stampWallMsMax + 1, 0, '')

export function makeStamp(wallMs: number, counter: number, writer: Writer): Stamp {
  return joinFlat(wallMs.toString(16).padStart(12, '0'), counter.toString(16).padStart(4, '0'), writer) as Stamp
}

export function isStamp(text: unknown): text is Stamp {
  return typeof text === 'string' && stampPattern.test(text)
}

/** Rejects stamps that no clock can issue, because later writes would have no greater stamp left. */
export function isIssuable(stamp: Stamp): boolean {
  return stamp < firstMalformed
}

export function readCounter(stamp: Stamp): number {
  return stamp === noStamp ? 0 : Number.parseInt(stamp.slice(12, 16), 16)
}

/** Returns the stamp directly after `stamp`, for a record that every node derives without coordination. */
export function stampAfter(stamp: Stamp, writer: Writer): Stamp {
  const [wallMs, counter] = [stampToWallMs(stamp), readCounter(stamp)]
  return counter < counterMax ? makeStamp(wallMs, counter + 1, writer) : makeStamp(wallMs + 1, 0, writer)
}
