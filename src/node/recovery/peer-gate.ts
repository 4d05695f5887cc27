import type { Address, MemberEvent } from '../../replica/ports.ts'

/** Enough for the start of a sync. The replica recovers from losing more. */
const heldMessagesMax = 16

export interface PeerGateDeps {
  /** While false, everything passes at once. */
  readonly mustCheck: () => boolean
  /** Resolves once the member may exchange data, or after `signal` has reported that it is gone. */
  readonly check: (address: Address, signal: AbortSignal) => Promise<void>
  readonly onMember: (event: MemberEvent) => void
}

interface Waiting {
  readonly gone: AbortController
  readonly messages: (() => void)[]
}

/** Hides a new member from the replica until it has passed a check, so that no data flows in either direction. */
export class PeerGate {
  readonly #deps: PeerGateDeps
  readonly #admitted = new Map<Address, MemberEvent>()
  readonly #waiting = new Map<Address, Waiting>()

  constructor(deps: PeerGateDeps) {
    this.#deps = deps
  }

  onMember(event: MemberEvent): void {
    const { address, type } = event
    const wasAdmitted = this.#admitted.delete(address)
    this.#waiting.get(address)?.gone.abort()
    this.#waiting.delete(address)
    if (type !== 'up') this.#deps.onMember(event)
    else if (!this.#deps.mustCheck()) this.#admit(event)
    else {
      // Another process has taken over the address, or this is a `recheck`.
      if (wasAdmitted) this.#deps.onMember({ ...event, type: 'left' })
      void this.#checkAndAdmit(event)
    }
  }

  /** Sends the admitted members through the check again. */
  recheck(): void {
    for (const event of [...this.#admitted.values()]) this.onMember(event)
  }

  onMessage(from: Address, deliver: () => void): void {
    const held = this.#waiting.get(from)?.messages
    if (held && held.push(deliver) > heldMessagesMax) held.shift()
    if (!held && (this.#admitted.has(from) || !this.#deps.mustCheck())) deliver()
  }

  async #checkAndAdmit(event: MemberEvent): Promise<void> {
    const waiting: Waiting = { gone: new AbortController(), messages: [] }
    const { gone, messages } = waiting
    this.#waiting.set(event.address, waiting)
    await this.#deps.check(event.address, gone.signal)
    if (gone.signal.aborted) return
    this.#waiting.delete(event.address)
    this.#admit(event)
    for (const deliver of messages) deliver()
  }

  #admit(event: MemberEvent): void {
    this.#admitted.set(event.address, event)
    this.#deps.onMember(event)
  }
}
