import type { Now } from '../base/clock.ts'
import { stampToWallMs } from '../base/register.ts'
import { leadMsMax } from '../crdt/hybrid-clock.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import type { Counters } from './counters.ts'
import type { Effects } from './ports.ts'

/** Interval between reports. */
const reportIntervalMs = 60_000

/**
 * Detects stamps more than a day ahead of the wall clock, caused by a wrong clock or an attacker. They are merged
 * normally and reported to operators.
 */
export class FutureStamps {
  readonly #effects: Effects
  readonly #counters: Counters
  #greatestWallMs = 0
  #unreported = 0
  #reportedAtMs = Number.NEGATIVE_INFINITY

  constructor(effects: Effects, counters: Counters) {
    this.#effects = effects
    this.#counters = counters
  }

  /** How far the newest merged stamp is ahead of the wall clock, or 0. */
  leadMs(wallMs: number): number {
    return Math.max(0, this.#greatestWallMs - wallMs)
  }

  /** This record took effect. */
  onMerged(now: Now, record: RegisterRecord): void {
    const stampedMs = stampToWallMs(record.stamp)
    if (stampedMs > this.#greatestWallMs) this.#greatestWallMs = stampedMs
    if (stampedMs <= now.wallMs + leadMsMax) return
    this.#counters.add('stamps_astray')
    this.#unreported++
    if (now.monotonicMs - this.#reportedAtMs < reportIntervalMs) return
    this.#effects.emit({ type: 'astray', key: record.key, leadMs: stampedMs - now.wallMs, count: this.#unreported })
    this.#reportedAtMs = now.monotonicMs
    this.#unreported = 0
  }
}
