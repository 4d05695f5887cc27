import { setTimeout as delay } from 'node:timers/promises'
import type { Address } from '../replica/ports.ts'

/** Retries questions to members until they are answered, because datagrams can be lost. */
export class AwaitedResponses<Reply> {
  /** The delay before each retry, and finally before the member counts as silent. */
  readonly #timeoutMs: readonly number[]
  /** Maps member and question to the function that receives the response. */
  readonly #waiting = new Map<string, (response: Reply) => void>()

  constructor(timeoutMs: readonly number[]) {
    this.#timeoutMs = timeoutMs
  }

  /** Resolves with undefined if the member does not answer. `send` sends the question with this id. */
  async ask(member: Address, id: string, send: () => void): Promise<Reply | undefined> {
    const { promise, resolve } = Promise.withResolvers<Reply>()
    const asked = `${member} ${id}`
    this.#waiting.set(asked, resolve)
    try {
      for (const waitMs of this.#timeoutMs) {
        send()
        const response = await Promise.race([promise, delay(waitMs, undefined, { ref: false })])
        if (response !== undefined) return response
      }
      return undefined
    } finally {
      this.#waiting.delete(asked)
    }
  }

  /** Must be called with each response. Ignores those that no question awaits. */
  take(member: Address, id: string, response: Reply): void {
    this.#waiting.get(`${member} ${id}`)?.(response)
  }
}
