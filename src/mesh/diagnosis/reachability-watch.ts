import type { Address } from '../../replica/ports.ts'
import type { Delivery } from '../transport/delivery.ts'
import type { MeshLogger } from '../transport/logger.ts'

/** Long enough to ride out a peer's restart, but shorter than the request timeout. */
const sureAfterMs = 4_000

/** A peer that does not accept requests, with the cause of the last failure. */
export interface Unreachable {
  readonly url: string
  readonly failure: string
}

interface Failing extends Unreachable {
  readonly sinceMs: number
  readonly isSure: boolean
}

/** Reports peers that answer over UDP but do not accept flags over HTTP. */
export class ReachabilityWatch {
  readonly #logger: MeshLogger
  readonly #failing = new Map<Address, Failing>()

  constructor(logger: MeshLogger) {
    this.#logger = logger
  }

  /** Logs the beginning and the end of each failure once. */
  onDelivery({ to, url, startedMs, endedMs, failure }: Delivery): void {
    const before = this.#failing.get(to)
    if (failure === null) {
      this.#failing.delete(to)
      if (before?.isSure) this.#logger.info({ url, address: to }, 'peer accepts HTTP requests again')
      return
    }
    const sinceMs = before?.sinceMs ?? startedMs
    const isSure = endedMs - sinceMs >= sureAfterMs
    this.#failing.set(to, { url, sinceMs, failure, isSure })
    if (isSure && !before?.isSure) this.#logger.warn({ url, address: to, failure }, 'cannot reach a peer over HTTP')
  }

  /** The peer is no longer a live member. */
  onGone(address: Address): void {
    this.#failing.delete(address)
  }

  /** Returns the peers that cannot be reached. */
  list(): readonly Unreachable[] {
    return [...this.#failing.values()].filter(({ isSure }) => isSure)
  }
}
