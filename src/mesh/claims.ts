import { hash, randomBytes } from 'node:crypto'
import { murmur32Joined } from '../base/hashing/hash.ts'
import type { Address, MemberView } from '../replica/ports.ts'
import { AwaitedResponses } from './awaited-responses.ts'
import { ClaimTable } from './claim-table.ts'
import { isCount, isId, parseFields } from './transport/fields.ts'

/** Members that remember each name. */
const keepersOfEach = 2
/** Retry delays. A member that stays silent for 1.5 s is skipped. */
const timeoutMs = [50, 100, 200, 400, 800]

export interface ClaimsDeps {
  /** All live members, including this node. */
  readonly members: () => readonly Pick<MemberView, 'id' | 'address'>[]
  readonly self: () => Address
  /** Sends a datagram without a guarantee. */
  readonly send: (to: Address, body: Uint8Array) => void
}

/**
 * Determines which node is the first to receive something that several nodes can receive, such as a repeated client
 * report. Rendezvous hashing (Thaler and Ravishankar 1998) selects the members that remember a name, so that changes of
 * the membership move few names. A node asks them in the order of their rank, and is the first if none of them knows
 * the claim. All nodes use the same order, so exactly one of several concurrent claims wins.
 *
 *     question   [name, number, attempt]      16 hex digits, an integer, 16 hex digits
 *     answer     [attempt, 1 for the first]        never with 16 hex digits in third place
 */
export class Claims {
  readonly #deps: ClaimsDeps
  readonly #book = new ClaimTable()
  /** True if the node is the first. */
  readonly #responses = new AwaitedResponses<boolean>(timeoutMs)
  readonly counters = { claimsUnanswered: 0 }

  constructor(deps: ClaimsDeps) {
    this.#deps = deps
  }

  /** Returns false if `number` or a greater one was claimed before. Skips members that do not answer. */
  async claim(text: string, number: number): Promise<boolean> {
    const name = hash('sha256', text).slice(0, 16)
    const attempt = randomBytes(8).toString('hex')
    for (const keeper of this.#selectKeepers(name)) {
      const isFirst =
        keeper === this.#deps.self()
          ? this.#book.take(name, number, attempt)
          : await this.#ask(keeper, [name, number, attempt])
      if (!isFirst) return false
    }
    return true
  }

  /** Processes a question or a response. Returns false for anything else. */
  onMessage(from: Address, body: Uint8Array): boolean {
    const [first, second, attempt] = parseFields(body) ?? []
    if (!isId(first) || !isCount(second)) return false
    if (isId(attempt)) this.#send(from, [attempt, this.#book.take(first, second, attempt) ? 1 : 0])
    else this.#responses.take(from, first, second === 1)
    return true
  }

  #selectKeepers(name: string): readonly Address[] {
    return this.#deps
      .members()
      .map(({ id, address }) => ({ address, rank: murmur32Joined(name, id) }))
      .sort((a, b) => b.rank - a.rank)
      .slice(0, keepersOfEach)
      .map(({ address }) => address)
  }

  async #ask(keeper: Address, question: readonly [name: string, number: number, attempt: string]): Promise<boolean> {
    const isFirst = await this.#responses.ask(keeper, question[2], () => this.#send(keeper, question))
    if (isFirst === undefined) this.counters.claimsUnanswered++
    return isFirst ?? true
  }

  #send(to: Address, fields: readonly unknown[]): void {
    this.#deps.send(to, Buffer.from(JSON.stringify(fields)))
  }
}
