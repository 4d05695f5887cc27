import type { SwimUpdate } from 'swim'
import { packetBytesMax } from '../../base/limits.ts'
import type { Address } from '../../replica/ports.ts'
import type { LegacyMessages } from './legacy-messages.ts'
import { encodeSwimMessage, packSwimMessages, swimTypes } from './swim-messages.ts'

export interface MessageSenderDeps {
  readonly forms: LegacyMessages
  readonly self: () => Address
  /** Returns the current hello of this node. */
  readonly hello: () => Uint8Array
  readonly sendSwim: (to: Address, bytes: Uint8Array) => void
  readonly sendHello: (to: Address, bytes: Uint8Array) => void
  readonly onPing: (to: Address, seq: number) => void
}

/** Sends membership messages in the form that each receiver accepts. Callers enforce the traffic budget. */
export class MessageSender {
  readonly #deps: MessageSenderDeps

  constructor(deps: MessageSenderDeps) {
    this.#deps = deps
  }

  hello(addresses: readonly Address[]): void {
    const { forms, self, hello, sendHello } = this.#deps
    for (const to of addresses) if (to !== self()) for (const form of forms.ofHello(to, hello())) sendHello(to, form)
  }

  /** Sends a probe without the news that swim would add. The receiver returns its number. */
  ping(to: Address, seq: number): void {
    this.#deps.onPing(to, seq)
    this.#deps.sendSwim(to, encodeSwimMessage(swimTypes.ping, { seq }))
  }

  /** Answers a probe without news. */
  ack(to: Address, seq: number): void {
    this.#deps.sendSwim(to, encodeSwimMessage(swimTypes.ack, { seq }))
  }

  update(to: Address, update: SwimUpdate): void {
    this.messages(to, [encodeSwimMessage(swimTypes.update, update)])
  }

  messages(to: Address, messages: readonly Buffer[]): void {
    const { forms, sendSwim } = this.#deps
    for (const datagram of packSwimMessages(messages, packetBytesMax))
      for (const form of forms.ofSwim(to, datagram)) sendSwim(to, form)
  }
}
