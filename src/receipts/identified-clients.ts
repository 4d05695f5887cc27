import { BoundedCache } from '../base/cache/bounded-cache.ts'
import { streamsMax } from '../base/limits.ts'
import { nodeTime } from '../base/node-time.ts'
import type { LostClient, Poll } from './client.ts'
import type { Inquiry } from './inquiry.ts'
import { type PollingClient, PollingClients } from './polling-clients.ts'
import type { StreamClient } from './stream-client.ts'

type Contact = StreamClient | PollingClient

interface LatestContact {
  readonly client: Contact
  /** Set if the contact is a stream that is still open. */
  readonly openStream: StreamClient | undefined
  /** Asks whether another node has heard from the client since. */
  readonly inquiry: Inquiry
}

/**
 * The clients that send an id of their own. Each counts once, by its latest stream or poll at any node, so neither a
 * stream that a proxy leaves open nor another process on the same host can stand in for it.
 */
export class IdentifiedClients {
  readonly #open = new Map<string, Set<StreamClient>>()
  /** Kept past `untilMs` for `lost`, and because another node may still remember a poll that the stream replaced. */
  readonly #closed = new BoundedCache<string, { readonly stream: StreamClient; readonly untilMs: number }>(streamsMax)
  readonly #polling = new PollingClients()
  /** The clients that have said goodbye. */
  readonly #departed = new BoundedCache<string, true>(streamsMax)

  get hasUnlisted(): boolean {
    return this.#polling.hasUnlisted
  }

  opened(id: string, stream: StreamClient): void {
    this.#open.getOrInsert(id, new Set()).add(stream)
    this.#closed.delete(id)
    this.#polling.delete(id)
  }

  closed(id: string, stream: StreamClient, keptMs: number): void {
    const open = this.#open.get(id)
    if (open?.delete(stream) && open.size === 0) this.#open.delete(id)
    if (stream.seenMs >= (this.#closed.get(id)?.stream.seenMs ?? 0))
      this.#closed.set(id, { stream, untilMs: performance.now() + keptMs })
  }

  polled(id: string, poll: Poll): PollingClient | undefined {
    return this.#polling.add(id, id, poll)
  }

  departed(id: string): void {
    this.#departed.set(id, true)
  }

  *latestContacts(): Generator<LatestContact> {
    for (const id of new Set([...this.#open.keys(), ...this.#closed.keys(), ...this.#polling.ids()])) {
      const contacts = this.#liveContacts(id)
      const [client] = contacts.sort((a, b) => contactMs(b) - contactMs(a))
      if (!client || this.#departed.has(id)) continue
      const wallMs = inquiryWallMs(client)
      const isPoll = 'everyMs' in client
      yield {
        client,
        openStream: !isPoll && this.#open.get(id)?.has(client) ? client : undefined,
        inquiry: isPoll && contacts.length === 1 ? ['poll', id, id, wallMs, wallMs] : ['streams', id, wallMs],
      }
    }
  }

  *lost(): Generator<LostClient> {
    for (const id of new Set([...this.#closed.keys(), ...this.#polling.ids()])) {
      const lostMs = Math.max(this.#closed.get(id)?.untilMs ?? 0, this.#polling.get(id)?.untilMs ?? 0)
      const [client] = this.#pastContacts(id).sort((a, b) => contactMs(b) - contactMs(a))
      if (client && lostMs <= performance.now() && !this.#open.has(id) && !this.#departed.has(id))
        yield { client, lostMs, inquiry: ['lost', id, id, inquiryWallMs(client), 0] }
    }
  }

  /** True if the asking node can drop the client, because it has since contacted this node or said goodbye. */
  supersedes(question: Inquiry): boolean {
    const [kind, id] = question
    if (kind === 'reports') return false
    if (kind === 'lost' && this.#open.has(id)) return true
    const sinceWallMs = kind === 'streams' ? question[2] : question[3]
    const contacts =
      kind === 'lost'
        ? this.#pastContacts(id)
        : [...this.#liveContacts(id), kind === 'poll' && this.#closed.get(id)?.stream]
    return this.#departed.has(id) || contacts.some((contact) => contact && contactWallMs(contact) > sinceWallMs)
  }

  #pastContacts(id: string): Contact[] {
    return [this.#closed.get(id)?.stream, this.#polling.get(id)].filter((one) => one !== undefined)
  }

  #liveContacts(id: string): Contact[] {
    const closed = this.#closed.get(id)
    const reconnecting = closed && performance.now() < closed.untilMs ? closed.stream : undefined
    return [...(this.#open.get(id) ?? []), reconnecting, this.#polling.find(id)].filter((one) => one !== undefined)
  }
}

/** A poll counts from its start, because the node may record it after the stream that follows it. */
function contactMs(contact: Contact): number {
  return 'everyMs' in contact ? contact.currentMs : contact.seenMs
}

function contactWallMs(contact: Contact): number {
  return nodeTime.wallMs() - (performance.now() - contactMs(contact))
}

/** Rounding must not let two nodes each conclude that the other's contact is later. */
function inquiryWallMs(contact: Contact): number {
  return Math.ceil(contactWallMs(contact)) + 1
}
