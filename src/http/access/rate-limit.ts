import type { FastifyReply } from 'fastify'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { FlagsError } from '../../base/errors.ts'

const windowMs = 60_000

/**
 * Counts requests per minute for one key or address. It uses a fixed window that starts with the first request, which
 * takes two numbers where a sliding window takes a list. Up to twice the limit can pass around a window boundary.
 */
export class RateWindow {
  /** Wall clock. 0 means never. */
  lastUsedMs = 0
  #endsMs = 0
  #used = 0

  /**
   * Counts a request and returns the total. `nowMs` is the wall clock: if it is set back, the window still ends within
   * a minute.
   */
  use(nowMs: number): number {
    this.lastUsedMs = nowMs
    if (nowMs >= this.#endsMs || this.#endsMs > nowMs + windowMs) {
      this.#endsMs = nowMs + windowMs
      this.#used = 0
    }
    return ++this.#used
  }

  /** Takes back a request whose parts are counted instead. */
  giveBack(): void {
    this.#used = Math.max(0, this.#used - 1)
  }

  /** Returns the requests of the current minute. */
  used(nowMs: number): number {
    return nowMs >= this.#endsMs ? 0 : this.#used
  }

  secondsLeft(nowMs: number): number {
    return Math.max(1, Math.ceil((this.#endsMs - nowMs) / 1_000))
  }
}

/**
 * Keys with at least this limit per minute receive `RateLimit-*` headers only after using half of it. The three headers
 * add a tenth to the cost of an evaluation. Keys with lower limits cannot send enough requests for this to matter.
 */
const quietLimitMin = 60_000

/** True if the next request is within the limit and needs no `RateLimit-*` headers. */
export function isWellWithinLimit(
  { limit, window }: { readonly limit: number; readonly window: RateWindow },
  nowMs: number,
) {
  return limit === 0 || (limit >= quietLimitMin && window.used(nowMs) < limit / 2)
}

/** Counts a request against its key's limit and sets the `RateLimit-*` headers. Throws RATE_LIMITED. */
export function countRequest(window: RateWindow, limit: number, nowMs: number, reply: FastifyReply): void {
  const used = window.use(nowMs)
  if (limit >= quietLimitMin && used <= limit / 2) return
  const secondsLeft = window.secondsLeft(nowMs)
  // Strings, because Node.js processes numbers twice.
  reply
    .header('ratelimit-limit', String(limit))
    .header('ratelimit-remaining', used < limit ? String(limit - used) : '0')
    .header('ratelimit-reset', String(secondsLeft))
  if (used > limit) {
    throw new FlagsError('RATE_LIMITED', `The key has reached its limit of ${limit} requests per minute.`, {
      retryAfterSeconds: secondsLeft,
    })
  }
}

/** Rate windows by name. Above `max` names, those not used recently are evicted. */
export class RateWindows {
  readonly #windows: BoundedCache<string, RateWindow>

  constructor(max: number) {
    this.#windows = new BoundedCache(max)
  }

  get size(): number {
    return this.#windows.size
  }

  /** Returns each name with the wall clock of its last use. */
  *lastUses(): Generator<readonly [name: string, lastUsedMs: number]> {
    for (const [name, { lastUsedMs }] of this.#windows) if (lastUsedMs > 0) yield [name, lastUsedMs]
  }

  /** Records a use without counting it against the limit. */
  noteUse(name: string, usedMs: number): void {
    const window = this.of(name)
    window.lastUsedMs = Math.max(window.lastUsedMs, usedMs)
  }

  of(name: string): RateWindow {
    const existing = this.#windows.get(name)
    if (existing) return existing
    const window = new RateWindow()
    this.#windows.set(name, window)
    return window
  }
}
