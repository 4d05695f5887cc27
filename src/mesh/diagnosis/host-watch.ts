import type { Endpoint } from '../transport/address.ts'

/** How long a host counts as present after its last packet. Nodes announce every 5 s, or less in large clusters. */
const presentMs = 60_000
/** Maximum named hosts. Only forged packets exceed it. */
const hostsMax = 16

/** Lists the hosts that send packets of one kind, such as those with an unknown version. */
export class HostWatch {
  readonly #onNew: (from: Endpoint) => void
  /** Maps hosts to the monotonic time of their last packet. */
  readonly #heardMs = new Map<string, number>()

  /** Calls `onNew` once for each host while it is present. */
  constructor(onNew: (from: Endpoint) => void = () => {}) {
    this.#onNew = onNew
  }

  onPacket(from: Endpoint, nowMs: number): void {
    const isNew = !this.hosts(nowMs).includes(from.host)
    if (isNew && this.#heardMs.size >= hostsMax) return
    this.#heardMs.set(from.host, nowMs)
    if (isNew) this.#onNew(from)
  }

  /** Returns the present hosts. */
  hosts(nowMs: number): readonly string[] {
    for (const [host, heardMs] of this.#heardMs) if (nowMs - heardMs > presentMs) this.#heardMs.delete(host)
    return [...this.#heardMs.keys()]
  }
}
