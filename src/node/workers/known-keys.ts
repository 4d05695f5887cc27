import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { authenticatedKeysMax } from '../../base/limits.ts'
import type { Caller, Credential } from '../../http/access/callers.ts'
import { RateWindow } from '../../http/access/rate-limit.ts'
import type { KeyHolder, PresentedKey } from '../../http/workers/worker-api.ts'

/** API keys that the main thread has verified. */
export class KnownKeys {
  /** Null for keys whose requests the main thread must count. */
  readonly #known = {
    secret: new BoundedCache<string, Credential | null>(authenticatedKeysMax),
    id: new BoundedCache<string, Credential | null>(authenticatedKeysMax),
  }
  readonly #streamTokens = new WeakMap<Caller, string>()
  readonly #ask: (key: PresentedKey) => void

  constructor(ask: (key: PresentedKey) => void) {
    this.#ask = ask
  }

  recall = (secret: string, nowMs: number): Credential | undefined => findValid(this.#known.secret, secret, nowMs)

  recallPage = (id: string, nowMs: number): Credential | undefined => findValid(this.#known.id, id, nowMs)

  streamToken = (caller: Caller | null): string | undefined => (caller ? this.#streamTokens.get(caller) : undefined)

  /** Adds a key that the main thread has accepted. */
  learn(key: PresentedKey): void {
    const known = this.#known[key.form]
    if (known.has(key.text)) return
    known.set(key.text, null)
    this.#ask(key)
  }

  take({ form, text }: PresentedKey, holder: KeyHolder | null): void {
    const known = this.#known[form]
    // The key was removed in the meantime, because keys have changed.
    if (!holder || !known.has(text)) return
    const { caller, rank, isConfined, untilMs: expiresAtMs, streamToken } = holder
    known.set(text, { caller, rank, isConfined, expiresAtMs, limit: 0, window: new RateWindow() })
    if (streamToken !== undefined) this.#streamTokens.set(caller, streamToken)
  }

  /** Returns the keys used since the last call. */
  drainUses(): (readonly [id: string, lastUsedMs: number])[] {
    const all = Object.values(this.#known).flatMap((known) => [...known.values()])
    const used = all.filter((existing) => existing !== null && existing.window.lastUsedMs > 0) as Credential[]
    return used.map(({ caller, window }) => {
      const { lastUsedMs } = window
      window.lastUsedMs = 0
      return [caller.id, lastUsedMs]
    })
  }

  forget(): void {
    for (const known of Object.values(this.#known)) known.clear()
  }
}

function findValid(
  known: BoundedCache<string, Credential | null>,
  text: string,
  nowMs: number,
): Credential | undefined {
  const existing = known.get(text)
  if (!existing || nowMs < existing.expiresAtMs) return existing ?? undefined
  known.delete(text)
  return undefined
}
