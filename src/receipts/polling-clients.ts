import { pollingClientsMax } from '../base/limits.ts'
import { nodeTime } from '../base/node-time.ts'
import { detach } from '../base/text/detach.ts'
import type { Client, ClientDescription, LostClient, Poll } from './client.ts'

/** The assumed interval of a client that has polled once. */
const firstIntervalMs = 30_000
const intervalMsMax = 3_600_000

/** A client after one of its polls. */
export interface PollingClient extends Client, Pick<Poll, 'id' | 'program'> {
  readonly everyMs: number
  /** The monotonic time at which the client stops counting. */
  readonly untilMs: number
  /** The time of the poll, which nodes compare. */
  readonly seenWallMs: number
  /** The time of the last poll without a change, or 0. Clients with a stream send those only at known times. */
  readonly unchangedWallMs: number
}

/** The clients that poll this node. Each counts until it has missed more than one poll. */
export class PollingClients {
  /** In the order of their last polls. */
  readonly #clients = new Map<string, PollingClient>()
  #unlistedUntilMs = 0

  /** True while clients poll for which the list has no room. */
  get hasUnlisted(): boolean {
    return performance.now() < this.#unlistedUntilMs
  }

  /** `id` and `program` replace the long names in the poll. Returns undefined if there is no room. */
  add(
    id: string,
    program: string,
    { description, isUnchanged, statedIntervalMs, startedMs }: Poll,
  ): PollingClient | undefined {
    const earlier = this.#clients.get(id)
    const seenMs = performance.now()
    const seenWallMs = Math.floor(nodeTime.wallMs())
    const unchangedWallMs = isUnchanged ? seenWallMs : (earlier?.unchangedWallMs ?? 0)
    // Without a statement, the interval stays above the observed ones.
    const observedMs = earlier ? Math.max(seenMs - earlier.seenMs, earlier.everyMs * 0.8) : firstIntervalMs
    const everyMs = Math.min(statedIntervalMs ?? observedMs, intervalMsMax)
    this.#clients.delete(id)
    const untilMs = seenMs + 2 * everyMs
    if (this.#clients.size >= pollingClientsMax && !this.#makeRoom(seenMs, untilMs)) return undefined
    const client = {
      id,
      program,
      description: copyDescription(description),
      seenMs,
      currentMs: startedMs,
      everyMs,
      untilMs,
      seenWallMs,
      unchangedWallMs,
    }
    this.#clients.set(id, client)
    return client
  }

  has(id: string): boolean {
    return this.#clients.has(id)
  }

  delete(id: string): void {
    this.#clients.delete(id)
  }

  ids(): Iterable<string> {
    return this.#clients.keys()
  }

  /** Returns the client even if it no longer counts. */
  get(id: string): PollingClient | undefined {
    return this.#clients.get(id)
  }

  /** Returns the client if it still counts. */
  find(id: string): PollingClient | undefined {
    const client = this.#clients.get(id)
    return client && performance.now() < client.untilMs ? client : undefined
  }

  live(): readonly PollingClient[] {
    const nowMs = performance.now()
    return [...this.#clients.values()].filter((client) => nowMs < client.untilMs)
  }

  *lost(): Generator<LostClient> {
    for (const client of this.#clients.values()) {
      const { program, id, untilMs, seenWallMs, unchangedWallMs } = client
      if (!this.find(id)) yield { client, lostMs: untilMs, inquiry: ['lost', program, id, seenWallMs, unchangedWallMs] }
    }
  }

  /**
   * Unlists the oldest client, or the newcomer if even the oldest has just polled. Otherwise, a crowd of visitors would
   * push out the services, and fill the heap with short-lived entries.
   */
  #makeRoom(nowMs: number, newcomerUntilMs: number): boolean {
    const oldest = this.#clients.values().next().value as PollingClient
    const isCrowded = nowMs < Math.min(oldest.untilMs, oldest.seenMs + 2 * firstIntervalMs)
    this.#unlistedUntilMs = Math.max(this.#unlistedUntilMs, isCrowded ? newcomerUntilMs : oldest.untilMs)
    if (!isCrowded) this.#clients.delete(oldest.id)
    return !isCrowded
  }
}

/**
 * Keeping the original would keep its request in memory. It would also teach V8 to allocate all descriptions in the old
 * generation, where those of unlisted visitors pile up.
 */
function copyDescription({
  namespace,
  environment,
  kind,
  name,
  instance,
  address,
}: ClientDescription): ClientDescription {
  return {
    namespace: detach(namespace),
    environment: detach(environment),
    kind,
    name: name && detach(name),
    instance: instance && detach(instance),
    address: detach(address),
  }
}
