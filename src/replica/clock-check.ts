import { type Correction, correctedMs, type Now } from '../base/clock.ts'
import { clockSkewMsMax } from '../base/limits.ts'
import { stampToWallMs } from '../base/register.ts'
import { leadMsMax, plausibleWallMsMin } from '../crdt/hybrid-clock.ts'
import type { Address, ReplicaEvent, ReplicaNotes } from './ports.ts'

/** Samples per peer, enough to include one without delay. */
const clockSamplesMax = 5
/**
 * Peers needed to outvote this clock. Two nodes cannot tell which of them is wrong, and both would reject writes. One
 * peer is enough if our clock is before 2026.
 */
const judgesMin = 2
/**
 * Lifetime of a peer's report. Several times the interval in which all peers of a mesh with tens of nodes exchange
 * packets.
 */
const reportLifetimeMs = 60_000
/**
 * Peers only get a vote after being members for this long, or for half of our uptime. An unreachable address cannot
 * last that long, so a few forged datagrams cannot block writes.
 */
const memberForMs = 60_000
/** Interval between reports to a peer. */
const notifyIntervalMs = 1_000
/** A clock this far ahead of all others must be wrong, since a missing battery only makes a clock fall behind. */
const yearMs = 366 * 86_400_000

/** The clock of a live member. */
interface PeerClock {
  /** Start of its current membership. */
  readonly sinceMs: number
  /** The peer's wall clock minus our monotonic clock. Delays can only reduce a sample. */
  readonly samples: number[]
  /** The peer's wall clock minus ours in its last packet, or null. */
  lastOffsetMs: number | null
  /** How far ahead the peer says we are, minus our wall-to-monotonic offset at that time. */
  reportedAhead: { readonly baseMs: number; readonly atMs: number } | null
  /** Time of our last report to the peer that its clock is ahead. */
  notifiedAtMs: number
}

/** A system clock offset that peers have confirmed. */
interface Proof {
  readonly offsetMs: number
  /** The system clock minus the monotonic clock. Changes when the system clock is set. */
  readonly baseMs: number
}

/** The time that a node uses, and the reason. */
interface Verdict {
  /** False if the peers know the time, and this clock differs from it. */
  readonly trusted: boolean
  /** The better time minus the system clock, or 0. */
  readonly offsetMs: number
  /** Speed of the better time. */
  readonly rate: number
}

/**
 * Compares the local clock with those of the peers, and with the last stored time.
 *
 * 1. It is wrong if at least half of the peers, and at least two, differ from it and agree with each other. The node
 *    then uses their time and rejects writes. It keeps that time after they are gone, until its clock is set or another
 *    peer agrees with it.
 * 2. After a power cut, a clock without a battery is behind the last stored time. The node continues from there, until
 *    its clock is set back: then an earlier clock was ahead.
 * 3. If no two clocks agree, all nodes use the latest clock and accept writes.
 * 4. A clock before 2026 is wrong if any other is later. One peer suffices to correct it, and it corrects no other.
 *
 * Packets can be delayed, so a sample is a lower bound of the peer's clock, and can only prove that our clock is
 * behind. If our clock is ahead, the peer proves it with the same bound and reports it (`aheadMs`). Delays therefore
 * cannot make a correct clock look wrong.
 */
export class ClockCheck {
  readonly #emit: (event: ReplicaEvent) => void
  readonly #notify: (now: Now, to: Address, aheadMs: number) => void
  readonly #clocks = new Map<Address, PeerClock>()
  #trusted = true
  #startedMs = 0
  /** The latest stored time, and the clocks when it was loaded. */
  #stored: { readonly wallMs: number; readonly monotonicMs: number; readonly systemMs: number } | null = null
  #proof: Proof | null = null
  #correction: Correction | null = null
  #wallMs = 0

  /** `notify` tells a peer the minimum by which its clock is ahead. */
  constructor(emit: (event: ReplicaEvent) => void, notify: (now: Now, to: Address, aheadMs: number) => void) {
    this.#emit = emit
    this.#notify = notify
  }

  /** The time of the node at the last check or packet. It is stored with the changes in the packet. */
  get wallMs(): number {
    return this.#wallMs
  }

  /** `builtWallMs` is the build date. If the clock is before 2026, time runs from there until we know better. */
  start(now: Now, builtWallMs?: number): void {
    this.#startedMs = now.monotonicMs
    const isLost = builtWallMs !== undefined && readSystemClock(now) < plausibleWallMsMin
    this.restore(now, isLost ? Math.max(plausibleWallMsMin, builtWallMs) : 0)
  }

  /**
   * Takes a time that was stored before the start, unless it is more than a day ahead. Returns the time that the node
   * uses.
   */
  restore(now: Now, storedWallMs: number): Now {
    if (!isTooFarAhead(storedWallMs, now) && storedWallMs > this.#storedMs(now, 1))
      this.#stored = { wallMs: storedWallMs, monotonicMs: now.monotonicMs, systemMs: readSystemClock(now) }
    this.judge(now)
    return { monotonicMs: now.monotonicMs, wallMs: this.#wallMs, systemMs: readSystemClock(now) }
  }

  onUp(now: Now, address: Address): void {
    const unheard = { samples: [], lastOffsetMs: null, reportedAhead: null, notifiedAtMs: Number.NEGATIVE_INFINITY }
    this.#clocks.set(address, { sinceMs: now.monotonicMs, ...unheard })
  }

  onGone(address: Address): void {
    this.#clocks.delete(address)
  }

  /** Returns the peer's wall clock minus ours in its last packet, or null. */
  lastOffsetMs(address: Address): number | null {
    return this.#clocks.get(address)?.lastOffsetMs ?? null
  }

  /** Samples a member's clock, and tells the member if it is ahead. Returns true if it newly says that we are ahead. */
  onPacket(now: Now, from: Address, wallMs: number, aheadMs: number): boolean {
    this.#wallMs = this.#timeAt(now)
    const clock = this.#clocks.get(from)
    if (clock === undefined) return false
    clock.lastOffsetMs = wallMs - readSystemClock(now)
    clock.samples.push(wallMs - now.monotonicMs)
    if (clock.samples.length > clockSamplesMax) clock.samples.shift()
    const behindMs = estimateOffsetMs(clock, now)
    if (behindMs > clockSkewMsMax && now.monotonicMs - clock.notifiedAtMs >= notifyIntervalMs) {
      clock.notifiedAtMs = now.monotonicMs
      this.#notify(now, from, Math.floor(behindMs))
    }
    const isNews = aheadMs > 0 && !isReportedAhead(clock, now)
    if (aheadMs > 0) {
      clock.reportedAhead = { baseMs: aheadMs - (readSystemClock(now) - now.monotonicMs), atMs: now.monotonicMs }
    }
    // Delays only make the peer's clock look late. So our clock is at most this far ahead, even if the peer still uses
    // samples from before our clock was corrected.
    const baseMsMax = now.monotonicMs - wallMs
    if (clock.reportedAhead && clock.reportedAhead.baseMs > baseMsMax)
      clock.reportedAhead = { ...clock.reportedAhead, baseMs: baseMsMax }
    return isNews
  }

  /** Decides whether to accept writes. Emits `clock` if this or the time of the node changes. */
  judge(now: Now): boolean {
    if (this.#isSetBack(now)) this.#stored = null
    const offsets = this.#offsets(now, Math.min(memberForMs, (now.monotonicMs - this.#startedMs) / 2))
    const { trusted, offsetMs, rate } = this.#recall(now, offsets, this.#verdict(now, offsets))
    const wallMs = readSystemClock(now) + offsetMs
    const better = Math.abs(offsetMs) > clockSkewMsMax ? { monotonicMs: now.monotonicMs, wallMs, rate } : null
    const isNew =
      better === null || this.#correction === null
        ? better !== this.#correction
        : Math.abs(correctedMs(this.#correction, now.monotonicMs) - wallMs) > clockSkewMsMax
    if (isNew || trusted !== this.#trusted) {
      this.#trusted = trusted
      this.#correction = better
      this.#emit({ type: 'clock', trusted, offsetMs, correction: better })
    }
    this.#wallMs = this.#timeAt(now)
    return trusted
  }

  #timeAt(now: Now): number {
    return this.#correction === null ? readSystemClock(now) : correctedMs(this.#correction, now.monotonicMs)
  }

  /** Counts new members too. Expiring registers by a wrong clock loses data, while keeping them longer is harmless. */
  isUndisputed(now: Now): boolean {
    return this.judge(now) && this.#verdict(now, this.#offsets(now, 0)).trusted
  }

  #verdict(now: Now, offsets: readonly number[]): Verdict {
    const systemMs = readSystemClock(now)
    const isPlausible = (offset: number) => systemMs + offset >= plausibleWallMsMin
    const plausibleMs = [0, ...offsets].some(isPlausible) ? plausibleWallMsMin : Number.NEGATIVE_INFINITY
    // Peers whose clocks are before the stored time have restarted in the past too, and know no better.
    const leastMs = Math.max(plausibleMs, this.#storedMs(now, 1) - clockSkewMsMax)
    const informed = offsets.filter((offset) => systemMs + offset >= leastMs)
    const against = informed.filter((offset) => Math.abs(offset) > clockSkewMsMax)
    const isLost = systemMs < plausibleMs
    const isOutvoted = against.length >= (isLost ? 1 : judgesMin) && against.length * 2 >= informed.length
    if (isOutvoted && (against.length === 1 || agree(against)))
      return { trusted: false, offsetMs: median(against), rate: 1 }
    // The stored time advances more slowly, so that an earlier clock that was ahead is corrected after some time.
    const rate = systemMs < plausibleWallMsMin ? 1 : 0.5
    const storedMs = this.#storedMs(now, rate)
    const isBehind = storedMs > systemMs + clockSkewMsMax
    if (!isBehind && !isOutvoted) return { trusted: true, offsetMs: 0, rate: 1 }
    const clocks = [Math.max(systemMs, storedMs), ...against.map((offset) => systemMs + offset)].sort((a, b) => b - a)
    const [first = 0, second = first] = clocks
    const latestMs = first - second > yearMs && second >= plausibleWallMsMin ? second : first
    return { trusted: true, offsetMs: latestMs - systemMs, rate: latestMs === storedMs ? rate : 1 }
  }

  /** Keeps a proven difference after the peers that proved it are gone. */
  #recall(now: Now, offsets: readonly number[], verdict: Verdict): Verdict {
    const systemMs = readSystemClock(now)
    const baseMs = systemMs - now.monotonicMs
    if (!verdict.trusted) this.#proof = { offsetMs: verdict.offsetMs, baseMs }
    if (verdict.trusted && this.#proof !== null) {
      const isSet = Math.abs(baseMs - this.#proof.baseMs) > clockSkewMsMax
      const isConfirmed = systemMs >= plausibleWallMsMin && offsets.some((offset) => Math.abs(offset) <= clockSkewMsMax)
      if (!isSet && !isConfirmed) return { trusted: true, offsetMs: this.#proof.offsetMs, rate: 1 }
      this.#proof = null
    }
    return verdict
  }

  /**
   * Returns the stored time plus the time since the start, which passes at `rate`. Ignores it if the system clock was
   * set meanwhile, and is more than a day behind.
   */
  #storedMs(now: Now, rate: number): number {
    if (this.#stored === null) return Number.NEGATIVE_INFINITY
    const storedMs = this.#stored.wallMs + (now.monotonicMs - this.#stored.monotonicMs) * rate
    return isTooFarAhead(storedMs, now) ? Number.NEGATIVE_INFINITY : storedMs
  }

  /** True if the system clock was set back since the stored time was loaded. */
  #isSetBack(now: Now): boolean {
    if (this.#stored === null) return false
    const passedMs = now.monotonicMs - this.#stored.monotonicMs
    return readSystemClock(now) < this.#stored.systemMs + passedMs - clockSkewMsMax
  }

  /** Returns our offset from each long-standing member. Positive means that we are behind. */
  #offsets(now: Now, leastMs: number): number[] {
    const offsets: number[] = []
    for (const clock of this.#clocks.values()) {
      if (clock.samples.length === 0 || now.monotonicMs - clock.sinceMs < leastMs) continue
      const behindMs = estimateOffsetMs(clock, now)
      offsets.push(behindMs > clockSkewMsMax ? behindMs : -reportedAheadMs(clock, now))
    }
    return offsets
  }
}

/** Earlier releases stored the time only with these events. */
export function lastStoredWallMs({ wallMs, issued, lastContactWallMs }: ReplicaNotes): number {
  return wallMs || Math.max(stampToWallMs(issued), lastContactWallMs)
}

/** True if two peers have the same time. Both differences can contain delays. */
function agree(offsets: readonly number[]): boolean {
  const sorted = [...offsets].sort((a, b) => a - b)
  return sorted.some((offset, i) => i > 0 && offset - (sorted[i - 1] as number) <= 2 * clockSkewMsMax)
}

/** True if this time stems from a wrong clock, because the system clock is plausible and more than a day behind. */
function isTooFarAhead(wallMs: number, now: Now): boolean {
  return readSystemClock(now) >= plausibleWallMsMin && wallMs > readSystemClock(now) + leadMsMax
}

function readSystemClock({ systemMs, wallMs }: Now): number {
  return systemMs ?? wallMs
}

/** Returns the minimum difference to the peer's clock, assuming that both have run evenly since the sample. */
function estimateOffsetMs(clock: PeerClock, now: Now): number {
  return Math.max(...clock.samples) - (readSystemClock(now) - now.monotonicMs)
}

function isReportedAhead({ reportedAhead }: PeerClock, now: Now): boolean {
  return reportedAhead !== null && now.monotonicMs - reportedAhead.atMs < reportLifetimeMs
}

/** How far ahead the peer said we were, adjusted for any clock change since. 0 without a report. */
function reportedAheadMs(clock: PeerClock, now: Now): number {
  if (clock.reportedAhead === null || !isReportedAhead(clock, now)) return 0
  return clock.reportedAhead.baseMs + (readSystemClock(now) - now.monotonicMs)
}

/** Returns 0 for an empty list. */
function median(numbers: readonly number[]): number {
  return [...numbers].sort((a, b) => a - b)[Math.floor(numbers.length / 2)] ?? 0
}
