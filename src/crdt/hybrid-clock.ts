import { FlagsError } from '../base/errors.ts'
import { stampToWallMs } from '../base/register.ts'
import { counterMax, makeStamp, noStamp, readCounter, type Stamp, stampWallMsMax, type Writer } from './stamp.ts'

/** How far into the future a peer's stamp can pull this clock. */
export const observedAheadMsMax = 500
/**
 * How far this clock may run ahead of the wall clock. A day covers any time zone mistake, but is short enough to wait
 * out.
 */
export const leadMsMax = 86_400_000
/** 1 January 2026. An earlier wall clock is wrong, for example on a machine without a battery-backed clock. */
export const plausibleWallMsMin = 1_767_225_600_000

/**
 * Issues stamps that follow the wall clock and respect causality. Implements the hybrid logical clock of Kulkarni,
 * Demirbas et al., "Logical Physical Clocks" (2014), with a limit on the influence of other nodes.
 *
 * Invariant 4: each stamp is greater than the stamp it overwrites, regardless of the clocks. Stamps of one clock
 * increase, with two exceptions. A write over a stamp more than a day ahead gets the next greater stamp, for that write
 * only. A clock that was set back by more than a day follows the wall clock back.
 */
export class HybridClock {
  #wallMs = 0
  #counter = 0
  #issued: Stamp = noStamp

  /** The last stamp that this clock issued, even before a restart, or `noStamp`. */
  get issued(): Stamp {
    return this.#issued
  }

  /**
   * Continues after `issued` when the process restarts, even if the clock was set back. Ignores a stamp that is too far
   * ahead.
   */
  restore(issued: Stamp, wallMs: number): void {
    const isTooFar = wallMs >= plausibleWallMsMin && stampToWallMs(issued) > wallMs + leadMsMax
    if (isTooFar || stampToWallMs(issued) > stampWallMsMax) return
    this.#raise(stampToWallMs(issued), readCounter(issued))
    this.#issued = issued
  }

  /**
   * Returns a stamp greater than `after`, at `wallMs` or later, and normally greater than all earlier stamps. `writer`
   * keeps it unique even if the clock went back. If there is no such stamp (past the year 2199, or after the last
   * possible one), throws CLOCK_UNTRUSTED and leaves the clock unchanged.
   */
  tick(wallMs: number, writer: Writer, after: Stamp = noStamp): Stamp {
    if (wallMs > stampWallMsMax) throw new FlagsError('CLOCK_UNTRUSTED', beyondAllStamps)
    const limitMs = this.#limitMs(wallMs)
    if (stampToWallMs(after) > limitMs) return makeStamp(...following(stampToWallMs(after), readCounter(after)), writer)
    const own: Time = this.#wallMs > limitMs ? this.#issuedUntil(limitMs) : [this.#wallMs, this.#counter]
    const latest = later(own, [stampToWallMs(after), readCounter(after)])
    const next: Time = wallMs > latest[0] ? [Math.floor(wallMs), 0] : following(...latest)
    this.#wallMs = next[0]
    this.#counter = next[1]
    this.#issued = makeStamp(...next, writer)
    return this.#issued
  }

  /**
   * Advances the clock past a peer's stamp, so that later local writes sort after it. Returns false if the clock cannot
   * follow completely. Ignores stamps more than a day ahead.
   */
  observe(stamp: Stamp, wallMs: number): boolean {
    const theirs = stampToWallMs(stamp)
    const limit = Math.floor(wallMs) + observedAheadMsMax
    if (theirs <= limit) this.#raise(theirs, readCounter(stamp))
    else if (theirs <= wallMs + leadMsMax) this.#raise(Math.min(limit, stampWallMsMax), 0)
    return theirs <= limit
  }

  /** Returns the time of the last stamp, unless it is too far ahead. The clock can also have observed a wrong time. */
  #issuedUntil(limitMs: number): Time {
    const wallMs = stampToWallMs(this.#issued)
    return wallMs <= limitMs ? [wallMs, readCounter(this.#issued)] : [0, 0]
  }

  /** The latest time that this clock may reach. Ignores the wall clock if that is known to be wrong. */
  #limitMs(wallMs: number): number {
    return (wallMs < plausibleWallMsMin ? Math.max(wallMs, this.#wallMs) : wallMs) + leadMsMax
  }

  #raise(wallMs: number, counter: number): void {
    const latest = later([this.#wallMs, this.#counter], [wallMs, counter])
    this.#wallMs = latest[0]
    this.#counter = latest[1]
  }
}

type Time = readonly [wallMs: number, counter: number]

const beyondAllStamps =
  'The clock of this node is beyond the year 2199, which stamps cannot represent. Nothing was changed. Correct the clock.'

function later(a: Time, b: Time): Time {
  return a[0] > b[0] || (a[0] === b[0] && a[1] >= b[1]) ? a : b
}

/** Returns the next moment. A full counter carries into the milliseconds. */
function following(wallMs: number, counter: number): Time {
  if (counter < counterMax) return [wallMs, counter + 1]
  if (wallMs < stampWallMsMax) return [wallMs + 1, 0]
  const message =
    'The stored value has the last possible stamp, which only a forged write can have. Nothing was changed. Use another key.'
  throw new FlagsError('CLOCK_UNTRUSTED', message)
}
