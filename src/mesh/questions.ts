import { randomBytes } from 'node:crypto'
import type { Address } from '../replica/ports.ts'
import { AwaitedResponses } from './awaited-responses.ts'
import { isId, parseFields } from './transport/fields.ts'

/** Retry delays. The member counts as silent after 1.5 s. */
const timeoutMs = [300, 400, 800]

/** Returns the response to a question of another node, or undefined if it does not know the question. */
export type Responder = (question: unknown) => Promise<unknown>

/**
 * Asks members for something that they know, in one datagram each way. Answers must not depend on whether a question
 * was asked before, because lost datagrams are repeated. Earlier releases ignore the questions.
 *
 *     question   [id, 0, any JSON]      the id has 16 hex digits
 *     answer     [id, 1, any JSON]
 */
export class Questions {
  /** Sends a datagram without a guarantee. */
  readonly #send: (to: Address, body: Uint8Array) => void
  readonly #responses = new AwaitedResponses<unknown>(timeoutMs)
  answerer: Responder | undefined

  constructor(send: (to: Address, body: Uint8Array) => void) {
    this.#send = send
  }

  /** Resolves with undefined if the member does not answer. */
  ask(member: Address, question: object): Promise<unknown> {
    const id = randomBytes(8).toString('hex')
    return this.#responses.ask(member, id, () => this.#send(member, encode([id, 0, question])))
  }

  /** Processes a question or a response. Returns false for anything else. */
  onMessage(from: Address, body: Uint8Array): boolean {
    const [id, kind, content] = parseFields(body) ?? []
    if (!isId(id) || (kind !== 0 && kind !== 1) || content === undefined) return false
    if (kind === 1) this.#responses.take(from, id, content)
    else void this.#respond(from, id, content)
    return true
  }

  async #respond(from: Address, id: string, question: unknown): Promise<void> {
    const response = await this.answerer?.(question)
    if (response !== undefined) this.#send(from, encode([id, 1, response]))
  }
}

function encode(fields: readonly unknown[]): Buffer {
  return Buffer.from(JSON.stringify(fields))
}
