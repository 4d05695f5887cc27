import { type Random, randomFraction } from '../../base/random.ts'
import type { Address } from '../../replica/ports.ts'

export interface BackoffOptions {
  /** Delay before the first retry. */
  readonly firstMs: number
  /** Maximum delay after doubling. */
  readonly lastMs: number
  readonly random: Random
}

/** Exponential backoff per address, with 25% jitter so that nodes do not retry in lockstep. */
export class Backoff {
  readonly #options: BackoffOptions
  readonly #tries = new Map<Address, { dueMs: number; delayMs: number }>()

  constructor(options: BackoffOptions) {
    this.#options = options
  }

  /** Returns up to `count` due addresses and counts them as tried. Forgets addresses that are not in `addresses`. */
  due(nowMs: number, addresses: Iterable<Address>, count: number): readonly Address[] {
    const wanted = new Set(addresses)
    for (const address of this.#tries.keys()) if (!wanted.has(address)) this.#tries.delete(address)
    const found: Address[] = []
    for (const address of wanted) {
      if (found.length < count && (this.#tries.get(address)?.dueMs ?? 0) <= nowMs) found.push(address)
    }
    for (const address of found) this.#tried(nowMs, address)
    return found
  }

  #tried(nowMs: number, address: Address): void {
    const { firstMs, lastMs, random } = this.#options
    const delayMs = Math.min(lastMs, (this.#tries.get(address)?.delayMs ?? firstMs / 2) * 2)
    this.#tries.set(address, { delayMs, dueMs: nowMs + delayMs * (0.75 + randomFraction(random) / 2) })
  }
}
