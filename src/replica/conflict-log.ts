import { BoundedCache } from '../base/cache/bounded-cache.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import type { Counters } from './counters.ts'
import type { Effects } from './ports.ts'

/** Remembered conflicts. Gossip repeats a loser for less than a second. */
const rememberedMax = 1_024

/** Reports each conflict once, even if the loser arrives repeatedly. */
export class ConflictLog {
  readonly #effects: Effects
  readonly #counters: Counters
  readonly #reported = new BoundedCache<string, true>(rememberedMax)

  constructor(effects: Effects, counters: Counters) {
    this.#effects = effects
    this.#counters = counters
  }

  report({ winner, loser }: { readonly winner: RegisterRecord; readonly loser: RegisterRecord }): void {
    const name = `${loser.stamp}${loser.key}`
    if (this.#reported.has(name)) return
    this.#reported.set(name, true)
    this.#counters.add('conflicts')
    this.#effects.emit({ type: 'conflict', winner, loser })
  }
}
