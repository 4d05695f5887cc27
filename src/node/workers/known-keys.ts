import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { authenticatedKeysMax } from '../../base/limits.ts'
import type { Caller, Credential } from '../../http/access/callers.ts'
import { RateWindow } from '../../http/access/rate-limit.ts'
import type { KeyHolder } from '../../http/fast-path/worker-api.ts'

/** API keys that the main thread has verified. */
export class KnownKeys {
  /** Null for keys whose requests the main thread must count. */
  readonly #known = new BoundedCache<string, Credential | null>(authenticatedKeysMax)
  readonly #streamTokens = new WeakMap<Caller, string>()
  readonly #ask: (secret: string) => void

  constructor(ask: (secret: string) => void) {
    this.#ask = ask
  }

  recall = (secret: string, nowMs: number): Credential | undefined => {
    const held = this.#known.get(secret)
    if (!held || nowMs < held.expiresAtMs) return held ?? undefined
    this.#known.delete(secret)
    return undefined
  }

  streamToken = (caller: Caller | null): string | undefined => (caller ? this.#streamTokens.get(caller) : undefined)

  /** Adds a key that the main thread has accepted. */
  learn(secret: string): void {
    if (this.#known.has(secret)) return
    this.#known.set(secret, null)
    this.#ask(secret)
  }

  take(secret: string, holder: KeyHolder | null): void {
    // The key was removed in the meantime, because keys have changed.
    if (!holder || !this.#known.has(secret)) return
    const { caller, rank, isConfined, untilMs: expiresAtMs, streamToken } = holder
    this.#known.set(secret, { caller, rank, isConfined, expiresAtMs, limit: 0, window: new RateWindow() })
    if (streamToken !== undefined) this.#streamTokens.set(caller, streamToken)
  }

  /** Returns the keys used since the last call. */
  drainUses(): (readonly [id: string, lastUsedMs: number])[] {
    const used = [...this.#known.values()].filter((held) => held !== null && held.window.lastUsedMs > 0) as Credential[]
    return used.map(({ caller, window }) => {
      const { lastUsedMs } = window
      window.lastUsedMs = 0
      return [caller.id, lastUsedMs]
    })
  }

  forget(): void {
    this.#known.clear()
  }
}
