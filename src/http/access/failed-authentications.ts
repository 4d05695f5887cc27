import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { FlagsError } from '../../base/errors.ts'
import { failingNetworksMax, failuresPerMinuteMax, rejectedSecretsMax } from '../../base/limits.ts'
import { toNetwork } from '../../base/to-network.ts'
import { RateWindows } from './rate-limit.ts'

/**
 * Maximum length of a remembered secret. Longer ones count as a new guess each time, so that strangers cannot fill the
 * memory.
 */
const rememberedCharsMax = 256

interface Client {
  readonly ip: string
}

/** Counts failed authentications per address. Resolving an address is slow, so that only happens after a failure. */
export class FailedAuthentications {
  // A service that keeps sending a revoked key must not lock out the admin at the same address.
  readonly #rejected = new BoundedCache<string, true>(rejectedSecretsMax)
  readonly #failures = new RateWindows(failingNetworksMax)

  /** True for a secret that was wrong before. */
  has(secret: string): boolean {
    return this.#rejected.get(secret) === true
  }

  /** Throws RATE_LIMITED to an address that keeps guessing. */
  check(nowMs: number, from: Client): void {
    const failed = this.#failures.of(toNetwork(from.ip))
    if (failed.used(nowMs) < failuresPerMinuteMax) return
    const message = 'Too many unknown API keys came from this address. Wait, then send a valid one.'
    throw new FlagsError('RATE_LIMITED', message, { retryAfterSeconds: failed.secondsLeft(nowMs) })
  }

  /** Counts a wrong secret. Also throws RATE_LIMITED. */
  add(secret: string, nowMs: number, from: Client): void {
    this.check(nowMs, from)
    this.#failures.of(toNetwork(from.ip)).use(nowMs)
    if (secret.length <= rememberedCharsMax) this.#rejected.set(secret, true)
  }

  /** Call it when a wrong secret can have become valid. */
  forget(): void {
    this.#rejected.clear()
  }
}
