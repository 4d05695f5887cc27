import { setTimeout as delay } from 'node:timers/promises'
import { z } from 'zod'
import { packetBytesMax } from '../base/limits.ts'
import { splitBySize } from '../base/split-by-size.ts'
import { type Inquiry, inquiry } from './inquiry.ts'
import { readQuestion } from './stream-client.ts'

/** The maximum bytes of an inquiry or response, which must fit in a datagram. */
export const contentBytesMax = packetBytesMax - 100
/** Time for the inquiries of a receipt. A client counts at several nodes if their responses take longer. */
const inquiryMs = 600
/** Datagrams in flight to each peer. More would overflow its socket buffer. */
const parallelMax = 16
/** Time in which a node collects confirmations for other nodes. */
const collectMs = 5
/** Confirmations that wait for other nodes. Beyond it, the node drops them, and their clients are asked again. */
const confirmationsMax = 10_000
const confirmationCharactersMax = 64

export const peerQuestion = z.union([
  z.object({ inquiries: z.array(inquiry) }),
  z.object({ confirmations: z.array(z.string()) }),
])
const findings = z.array(z.array(z.number()))

export interface ClientPeersDeps {
  /** The live peers that know these questions. */
  readonly peers: () => readonly { readonly id: string; readonly address: string }[]
  /** Resolves with undefined if the peer does not respond. */
  readonly ask: (address: string, question: z.infer<typeof peerQuestion>) => Promise<unknown>
}

/** Exchanges what nodes know about clients. It sends messages only when a caller requests a receipt. */
export class ClientPeers {
  readonly #deps: ClientPeersDeps
  readonly #confirmations: string[] = []

  constructor(deps: ClientPeersDeps) {
    this.#deps = deps
  }

  /** Passes the confirmation of a client on to the node that has its stream. */
  forward(text: string): void {
    if (text.length > confirmationCharactersMax || this.#confirmations.length >= confirmationsMax) return
    if (this.#confirmations.push(text) === 1) setTimeout(() => this.#sendConfirmations(), collectMs).unref()
  }

  /** Resolves with the numbers of all peers that respond in time, for each inquiry. */
  async inquire(inquiries: readonly Inquiry[]): Promise<readonly (readonly number[])[]> {
    const all = inquiries.map((question) => ({ question, numbers: [] as number[] }))
    const batches = splitIntoDatagrams(all, ({ question }) => measureInquiry(question))
    const deadlineMs = performance.now() + inquiryMs
    const asking = this.#deps.peers().map(({ address }) =>
      sendAll(batches, async (batch) => {
        const { data } = findings.safeParse(
          await this.#deps.ask(address, { inquiries: batch.map(({ question }) => question) }),
        )
        if (!data || performance.now() > deadlineMs) return false
        for (const [index, { numbers }] of batch.entries()) numbers.push(...(data[index] ?? []))
        return true
      }),
    )
    await Promise.race([Promise.all(asking), delay(inquiryMs, undefined, { ref: false })])
    return all.map(({ numbers }) => numbers)
  }

  #sendConfirmations(): void {
    const peers = this.#deps.peers()
    for (const [node, texts] of Map.groupBy(this.#confirmations.splice(0), (text) => readQuestion(text).node)) {
      const peer = peers.find(({ id }) => id === node)
      if (!peer) continue
      const batches = splitIntoDatagrams(texts, (text) => Buffer.byteLength(JSON.stringify(text)))
      void sendAll(batches, async (confirmations) => (await this.#deps.ask(peer.address, { confirmations })) === true)
    }
  }
}

/** Returns the size of an inquiry, or of its response if that is larger. */
function measureInquiry(question: Inquiry): number {
  return Math.max(JSON.stringify(question).length, question[0] === 'reports' ? 8 * question[2] : 0)
}

function splitIntoDatagrams<Item>(items: readonly Item[], measure: (item: Item) => number): Item[][] {
  return splitBySize(items, contentBytesMax, (item) => measure(item) + ','.length)
}

/** Sends several batches at a time. `send` resolves with false if more would be in vain. */
async function sendAll<Batch>(batches: readonly Batch[], send: (batch: Batch) => Promise<boolean>): Promise<void> {
  const remaining = batches.values()
  async function sendRemaining(): Promise<void> {
    for (const batch of remaining) if (!(await send(batch))) return
  }
  await Promise.all(batches.slice(0, parallelMax).map(sendRemaining))
}
