import type { Address } from '../../replica/ports.ts'
import type { Endpoint } from '../transport/address.ts'
import type { MeshLogger } from '../transport/logger.ts'

/** How long a node gets to prove its address: one round trip, plus retries after packet loss. */
const sureAfterMs = 5_000
/** Time for which a node counts as present after its last announcement. */
const presentMs = 30_000
/** Maximum senders. Only forged announcements exceed it. */
const sendersMax = 16

interface Sender {
  readonly source: string
  readonly firstMs: number
  lastMs: number
}

/** Reports nodes that announce themselves but do not answer at the address that they advertise. */
export class SilentSenders {
  readonly #logger: MeshLogger
  readonly #isLive: (address: Address) => boolean
  readonly #senders = new Map<Address, Sender>()

  constructor(logger: MeshLogger, isLive: (address: Address) => boolean) {
    this.#logger = logger
    this.#isLive = isLive
  }

  /** Logs each sender once while it is present. */
  onHello(address: Address, { host: source }: Endpoint, nowMs: number): void {
    this.#forget(nowMs)
    const known = this.#senders.get(address)
    if (this.#isLive(address)) return
    if (known === undefined) {
      if (this.#senders.size < sendersMax) this.#senders.set(address, { source, firstMs: nowMs, lastMs: nowMs })
      return
    }
    const wasSure = isSure(known)
    known.lastMs = nowMs
    if (!wasSure && isSure(known)) this.#logger.warn({ address, from: source }, 'no answer from an advertised address')
  }

  /** Returns the addresses, each with the source of its announcements. */
  list(nowMs: number): readonly string[] {
    this.#forget(nowMs)
    const silent = [...this.#senders].filter(([, sender]) => isSure(sender))
    return silent.map(([address, { source }]) => `${address}, which sends from ${source}`)
  }

  #forget(nowMs: number): void {
    for (const [address, { lastMs }] of this.#senders) {
      if (this.#isLive(address) || nowMs - lastMs > presentMs) this.#senders.delete(address)
    }
  }
}

function isSure({ firstMs, lastMs }: Sender): boolean {
  return lastMs - firstMs >= sureAfterMs
}
