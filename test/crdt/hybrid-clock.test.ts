import fc from 'fast-check'
import { expect, test } from 'vitest'
import { stampToWallMs } from '../../src/base/register.ts'
import { HybridClock, leadMsMax, observedAheadMsMax } from '../../src/crdt/hybrid-clock.ts'
import {
  counterMax,
  isIssuable,
  isStamp,
  makeStamp,
  noStamp,
  readCounter,
  type Stamp,
  stampWallMsMax,
} from '../../src/crdt/stamp.ts'

const hourMs = 3_600_000
const yearMs = 365 * 24 * hourMs
const noonMs = Date.UTC(2026, 5, 1, 12)
/** Clocks that are up to an hour off and jump between calls. */
const wallMs = fc.integer({ min: noonMs - hourMs, max: noonMs + hourMs })
const foreign = fc
  .tuple(fc.integer({ min: noonMs - hourMs, max: noonMs + hourMs }), fc.nat(counterMax))
  .map(([ms, counter]) => makeStamp(ms, counter, 'f'.repeat(16)))
/** Stamps of a wrong clock or a forged record. */
const astray = fc
  .tuple(fc.integer({ min: noonMs + 3 * 24 * hourMs, max: stampWallMsMax - 1 }), fc.nat(counterMax))
  .map(([ms, counter]) => makeStamp(ms, counter, 'f'.repeat(16)))

let writes = 0
/** Returns the stamp of a further write. */
function tick(clock: HybridClock, wallMs: number, after?: Stamp): Stamp {
  return clock.tick(wallMs, (++writes).toString(16).padStart(16, '0'), after)
}

type Step =
  | { readonly kind: 'write'; readonly wallMs: number; readonly over: Stamp }
  | { readonly kind: 'observe'; readonly wallMs: number; readonly stamp: Stamp }
  | { readonly kind: 'restart'; readonly wallMs: number }

function steps(clocks: fc.Arbitrary<number>, stamps: fc.Arbitrary<Stamp>): fc.Arbitrary<Step> {
  return fc.oneof(
    fc.record({ kind: fc.constant('write' as const), wallMs: clocks, over: fc.oneof(fc.constant(noStamp), stamps) }),
    fc.record({ kind: fc.constant('observe' as const), wallMs: clocks, stamp: stamps }),
    fc.record({ kind: fc.constant('restart' as const), wallMs: clocks }),
  )
}

/** Returns the stamp of each write, the greatest stamp that it overwrote, and its time. */
function play(all: readonly Step[]): { readonly stamp: Stamp; readonly over: Stamp; readonly wallMs: number }[] {
  let clock = new HybridClock()
  const writes: { stamp: Stamp; over: Stamp; wallMs: number }[] = []
  for (const step of all) {
    if (step.kind === 'restart') {
      const { issued } = clock
      clock = new HybridClock()
      clock.restore(issued, step.wallMs)
    } else if (step.kind === 'observe') clock.observe(step.stamp, step.wallMs)
    else writes.push({ stamp: tick(clock, step.wallMs, step.over), over: step.over, wallMs: step.wallMs })
  }
  return writes
}

test('stamps strictly grow and exceed what they overwrite, across clock jumps and restarts', () => {
  fc.assert(
    fc.property(fc.array(steps(wallMs, foreign), { maxLength: 100 }), (all) => {
      let issued = noStamp
      for (const { stamp, over } of play(all)) {
        expect(isStamp(stamp)).toBe(true)
        expect(stamp > issued).toBe(true)
        expect(stamp > over).toBe(true)
        issued = stamp
      }
    }),
  )
})

test('for all clocks and peers, a stamp is unique, exceeds what it overwrites, and is a day ahead only if that one is', () => {
  const anyClock = fc.oneof(
    wallMs,
    fc.integer({ min: -yearMs, max: noonMs + 50 * yearMs }),
    fc.constant(stampWallMsMax),
  )
  fc.assert(
    fc.property(fc.array(steps(anyClock, fc.oneof(foreign, astray)), { maxLength: 100 }), (all) => {
      const writes = play(all)
      expect(new Set(writes.map(({ stamp }) => stamp)).size).toBe(writes.length)
      for (const { stamp, over, wallMs } of writes) {
        expect(stamp > over).toBe(true)
        expect(isIssuable(stamp)).toBe(true)
        const isFar = stampToWallMs(over) > wallMs + leadMsMax
        if (wallMs >= noonMs - hourMs && !isFar)
          expect(stampToWallMs(stamp)).toBeLessThanOrEqual(Math.max(wallMs, 0) + leadMsMax + 1)
      }
    }),
  )
})

test('what a peer sends from the future moves the clock by half a second at most', () => {
  fc.assert(
    fc.property(wallMs, fc.oneof(foreign, astray), (now, stamp) => {
      const clock = new HybridClock()
      const followed = clock.observe(stamp, now)
      expect(followed).toBe(stampToWallMs(stamp) <= now + 500)
      expect(stampToWallMs(tick(clock, now))).toBeLessThanOrEqual(now + 500)
      if (followed) expect(tick(clock, now) > stamp).toBe(true)
    }),
  )
  expect(observedAheadMsMax).toBe(500)
})

test('a peer half a second ahead is followed, one a millisecond more is followed no further', () => {
  const clock = new HybridClock()
  expect(clock.observe(makeStamp(noonMs + 500, 7, 'f'.repeat(16)), noonMs)).toBe(true)
  expect(tick(clock, noonMs).slice(0, 16)).toBe(makeStamp(noonMs + 500, 8, ''))
  const other = new HybridClock()
  expect(other.observe(makeStamp(noonMs + 501, 7, 'f'.repeat(16)), noonMs)).toBe(false)
  expect(tick(other, noonMs).slice(0, 16)).toBe(makeStamp(noonMs + 500, 1, ''))
})

test('a counter that overflows carries into the milliseconds', () => {
  const stamp = tick(new HybridClock(), 0, makeStamp(noonMs, counterMax, 'f'.repeat(16)))
  expect(stampToWallMs(stamp)).toBe(noonMs + 1)
  expect(readCounter(stamp)).toBe(0)
})

test('a write over a stamp a century ahead is stamped just above it, and no other write is', () => {
  const clock = new HybridClock()
  tick(clock, noonMs)
  const far = makeStamp(noonMs + 100 * yearMs, 41, 'f'.repeat(16))
  const above = tick(clock, noonMs, far)
  expect(above.slice(0, 16)).toBe(makeStamp(noonMs + 100 * yearMs, 42, ''))
  expect(tick(clock, noonMs).slice(0, 16)).toBe(makeStamp(noonMs, 1, ''))
  // Another register can have the same stamp. The two writes must have different ones.
  expect(tick(clock, noonMs, far)).not.toBe(above)
  const full = makeStamp(noonMs + 100 * yearMs, counterMax, 'f'.repeat(16))
  expect(tick(clock, noonMs, full).slice(0, 16)).toBe(makeStamp(noonMs + 100 * yearMs + 1, 0, ''))
})

test('a stamp a day ahead moves the clock, one a millisecond more does not', () => {
  const clock = new HybridClock()
  tick(clock, noonMs, makeStamp(noonMs + leadMsMax + 1, 0, 'f'.repeat(16)))
  expect(stampToWallMs(tick(clock, noonMs))).toBe(noonMs)
  tick(clock, noonMs, makeStamp(noonMs + leadMsMax, 0, 'f'.repeat(16)))
  expect(stampToWallMs(tick(clock, noonMs))).toBe(noonMs + leadMsMax)
})

test('the greatest possible stamp cannot be overwritten: the write fails, and the clock is unchanged', () => {
  const clock = new HybridClock()
  const last = makeStamp(stampWallMsMax, counterMax, 'f'.repeat(16))
  expect(isIssuable(last)).toBe(true)
  expect(() => tick(clock, noonMs, last)).toThrow(/last possible stamp/)
  expect(() => tick(clock, noonMs, last)).toThrow(expect.objectContaining({ code: 'CLOCK_UNTRUSTED' }))
  expect(tick(clock, noonMs).slice(0, 16)).toBe(makeStamp(noonMs, 0, ''))
  // The same holds if the stamp is less than a day ahead.
  expect(() => tick(clock, stampWallMsMax - hourMs, last)).toThrow(/last possible stamp/)
  expect(stampToWallMs(tick(clock, stampWallMsMax - hourMs))).toBe(stampWallMsMax - hourMs)
})

test('a clock that was a year ahead and was corrected uses the right time immediately, and after a restart', () => {
  const clock = new HybridClock()
  const wrong = tick(clock, noonMs + yearMs)
  const right = tick(clock, noonMs)
  expect(stampToWallMs(right)).toBe(noonMs)
  const restarted = new HybridClock()
  restarted.restore(wrong, noonMs)
  expect(stampToWallMs(tick(restarted, noonMs))).toBe(noonMs)
  expect(tick(restarted, noonMs, wrong) > wrong).toBe(true)
})

test('stamps grow after a clock was a year ahead and observed peers, but issued no stamp', () => {
  const clock = new HybridClock()
  const before = tick(clock, noonMs, makeStamp(noonMs + hourMs, 0, 'f'.repeat(16)))
  clock.observe(makeStamp(noonMs + yearMs, 0, 'f'.repeat(16)), noonMs + yearMs)
  expect(tick(clock, noonMs) > before).toBe(true)
})

test('a machine whose clock is reset to 1970 continues after its last stamp', () => {
  const before = new HybridClock()
  const issued = tick(before, noonMs)
  const woken = new HybridClock()
  woken.restore(before.issued, 1_000)
  const stamp = tick(woken, 1_000)
  expect(stamp > issued).toBe(true)
  expect(stampToWallMs(stamp)).toBe(noonMs)
  expect(tick(woken, 2_000) > stamp).toBe(true)
})

test('a clock beyond the year 2199 issues no stamps and reports the reason', () => {
  const clock = new HybridClock()
  expect(() => tick(clock, stampWallMsMax + 1)).toThrow(/beyond the year 2199/)
  expect(() => tick(clock, stampWallMsMax + 1)).toThrow(expect.objectContaining({ code: 'CLOCK_UNTRUSTED' }))
  expect(stampToWallMs(tick(clock, noonMs))).toBe(noonMs)
})

test('within one millisecond the clock follows the greater counter, its own or that of a peer', () => {
  const clock = new HybridClock()
  tick(clock, noonMs)
  clock.observe(makeStamp(noonMs, 9, 'f'.repeat(16)), noonMs)
  expect(readCounter(tick(clock, noonMs))).toBe(10)
  clock.observe(makeStamp(noonMs, 3, 'f'.repeat(16)), noonMs)
  clock.observe(makeStamp(noonMs - 1, 99, 'f'.repeat(16)), noonMs)
  expect(tick(clock, noonMs).slice(0, 16)).toBe(makeStamp(noonMs, 11, ''))
})

test('a stamp a day ahead takes the clock half a second along, one beyond that not at all', () => {
  const near = new HybridClock()
  expect(near.observe(makeStamp(noonMs + leadMsMax, 0, 'f'.repeat(16)), noonMs)).toBe(false)
  expect(stampToWallMs(tick(near, noonMs))).toBe(noonMs + observedAheadMsMax)
  const far = new HybridClock()
  expect(far.observe(makeStamp(noonMs + leadMsMax + 1, 0, 'f'.repeat(16)), noonMs)).toBe(false)
  expect(tick(far, noonMs).slice(0, 16)).toBe(makeStamp(noonMs, 0, ''))
})

test('the last stamp survives a restart, unless it is more than a day in the future or invalid', () => {
  const restored = (issuedMs: number, wallMs: number) => {
    const clock = new HybridClock()
    const issued = makeStamp(issuedMs, 1, 'e'.repeat(16))
    clock.restore(issued, wallMs)
    return clock.issued === issued
  }
  expect(restored(noonMs + leadMsMax, noonMs)).toBe(true)
  expect(restored(noonMs + leadMsMax + 1, noonMs)).toBe(false)
  // A machine that has just booted can have a wrong clock, which says nothing about the stored stamp.
  expect(restored(noonMs, 1_000)).toBe(true)
  expect(restored(stampWallMsMax, 1_000)).toBe(true)
  expect(restored(stampWallMsMax + 1, 1_000)).toBe(false)
})

test('from 1 January 2026 on a clock is believed, also when it went back by days', () => {
  const bornMs = Date.UTC(2026, 0, 1)
  const lateMs = bornMs + 3 * leadMsMax
  for (const [nowMs, expectedMs] of [
    [bornMs, bornMs],
    [bornMs - 1, lateMs],
  ] as const) {
    const clock = new HybridClock()
    tick(clock, lateMs)
    expect(stampToWallMs(tick(clock, nowMs))).toBe(expectedMs)
    const restarted = new HybridClock()
    restarted.restore(makeStamp(lateMs, 0, 'e'.repeat(16)), nowMs)
    expect(restarted.issued === noStamp).toBe(expectedMs === bornMs)
  }
})
