import type { SwimUpdate } from 'swim'
import { type Random, sample } from '../../base/random.ts'
import type { Address } from '../../replica/ports.ts'

/** Time to collect news, so that members that start or stop together need one packet. */
const collectMs = 20
/** Members per push. Each of them pushes too, so all members know after ln(N) hops. */
const fanout = 3

export interface BroadcastOptions {
  readonly random: Random
  readonly audience: () => readonly Address[]
  readonly send: (to: Address, updates: readonly SwimUpdate[]) => void
}

/**
 * Pushes changes of members immediately. swim alone spreads them with its probes, which takes seconds and remains as
 * the fallback for lost packets.
 */
export class MemberBroadcast {
  readonly #options: BroadcastOptions
  readonly #updates = new Map<Address, SwimUpdate>()
  #timer: NodeJS.Timeout | undefined

  constructor(options: BroadcastOptions) {
    this.#options = options
  }

  add(update: SwimUpdate): void {
    this.#updates.set(update.host, update)
    this.#timer ??= setTimeout(() => this.#flush(), collectMs)
  }

  stop(): void {
    clearTimeout(this.#timer)
    this.#updates.clear()
  }

  #flush(): void {
    this.#timer = undefined
    const updates = [...this.#updates.values()]
    this.#updates.clear()
    for (const to of sample(this.#options.random, this.#options.audience(), fanout)) this.#options.send(to, updates)
  }
}
