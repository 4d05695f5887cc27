import { setTimeout as delay } from 'node:timers/promises'
import { BoundedCache } from '../base/cache/bounded-cache.ts'
import { clientsNamedMax, pollingClientsMax, streamsMax } from '../base/limits.ts'
import type { ClientGroup, ClientScope } from '../counters/client-census.ts'
import type { NodeReceipt } from '../schemas/receipt.ts'
import type { Poll } from './client.ts'
import { type Client, type ClientDescription, pollerOf } from './client.ts'
import { ProgramStreams } from './program-streams.ts'
import { readQuestion, StreamClient } from './stream-client.ts'

/** The assumed interval of a client that has polled once. */
const firstIntervalMs = 30_000
const intervalMsMax = 3_600_000
/** Milliseconds until a stream that has not answered is asked again. */
const askAgainMs = 5_000
/** Milliseconds to wait for responses of streams. Callers that need all answers ask repeatedly. */
const responseMs = 100
/** Milliseconds for which the client of a closed stream counts. SDKs reconnect after about one second. */
const reconnectMs = 3_000
/** The same for a client that was cut off. After failed attempts, SDKs wait for up to 30 seconds. */
const reconnectLateMs = 35_000
/** Milliseconds without an answer to a question, after which a client is probably cut off. */
const overdueMs = 1_000

interface Polling extends Client {
  everyMs: number
}

type ClientCounts = Omit<NodeReceipt, 'hasVersion' | 'servedForMs' | 'enabled' | 'former'>
type MissingClient = ClientCounts['missing'][number]

/**
 * The clients that keep flags in memory, with the time for which each has confirmed them:
 *
 * - Streams of our clients answer a question, which the node sends only for `GET /flags/KEY/reach`.
 * - Streams of OpenFeature clients evaluate again after the question.
 * - Streams of other SDKs confirm with their next report.
 * - Polling clients confirm with each complete response.
 */
export class ConnectedClients {
  readonly #streams = new Map<number, StreamClient>()
  /** The streams of one program. */
  readonly #streamsOf = new Map<string, ProgramStreams>()
  /** The clients of recently closed streams by program, which may be reconnecting. */
  readonly #closed = new Map<string, Set<StreamClient>>()
  /** By program. */
  readonly #cutOffUntilMs = new BoundedCache<string, number>(streamsMax)
  /** In the order of their last polls. */
  readonly #polling = new Map<string, Polling>()
  /** Until then, clients poll that are not in the list. */
  #unlistedUntilMs = 0
  /** The number of streams with a question that they have not answered. */
  #asked = 0
  /** The time of the last confirmation. */
  #answeredMs = Number.NEGATIVE_INFINITY
  #allAnswered = Promise.withResolvers<void>()
  readonly #sendQuestions: () => void

  /** `sendQuestions` makes the streams send their changes and questions. */
  constructor(sendQuestions: () => void) {
    this.#sendQuestions = sendQuestions
  }

  /** Adds the client of an open stream. Returns a function that removes it. */
  addStream(stream: StreamClient, program: string): () => void {
    this.#streams.set(stream.id, stream)
    const others = this.#streamsOf.get(program) ?? new ProgramStreams()
    this.#streamsOf.set(program, others.add(stream))
    others.openedMs = performance.now()
    // It has loaded its flags, which looks like a poll.
    this.#polling.delete(pollerOf(stream.description, program))
    this.#noteReturn(program)
    return () => {
      this.#remove(stream, program)
      others.delete(stream)
      if (others.size === 0) this.#streamsOf.delete(program)
    }
  }

  /** Adds a provider of flagd, whose protocol has no confirmations. Returns a function that removes it. */
  addProvider(provider: Pick<ClientDescription, 'address' | 'namespace' | 'environment'>): () => void {
    const stream = new StreamClient({ ...provider, kind: 'flagd provider', name: undefined }, false)
    this.#streams.set(stream.id, stream)
    return () => this.#remove(stream, provider.address)
  }

  /** Receives the text of a question from the client. */
  answer(question: string): void {
    const [id, askedMs] = readQuestion(question)
    const stream = this.#streams.get(id)
    if (!stream) return
    const confirmedMs = Math.min(askedMs, stream.askedMs)
    if (confirmedMs <= stream.currentMs) return
    stream.seenMs = performance.now()
    stream.currentMs = confirmedMs
    this.#answeredMs = stream.seenMs
    this.#settle(stream)
  }

  /** A client has received all flags, or that they are unchanged. */
  polled({ id, description, program, isUnchanged, statedIntervalMs, startedMs }: Poll): void {
    const nowMs = performance.now()
    const streams = this.#streamsOf.get(program)
    // Clients with a stream also load changes that do not fit an event.
    if (streams && !isUnchanged) return
    if (!this.#polling.has(id)) {
      // A client that reconnects loads its flags too, before or after its stream opens.
      if (streams && nowMs - streams.openedMs < reconnectMs) return
      this.#noteReturn(program)
    }
    const everyMs = intervalOf(this.#polling.get(id), statedIntervalMs, nowMs)
    this.#polling.delete(id)
    this.#polling.set(id, { description, seenMs: nowMs, currentMs: startedMs, everyMs })
    if (this.#polling.size > pollingClientsMax) this.#unlistOldest()
  }

  /** A client has sent a report. It counts for the streams of its program. */
  reported(program: string, connection: object): void {
    this.#streamsOf.get(program)?.reported(connection, performance.now())
  }

  /** Asks the clients that may lack the flags of `sinceMs`, and waits for their responses for a moment. */
  async ask(sinceMs: number): Promise<void> {
    const nowMs = performance.now()
    let isNew = false
    let isRecent = false
    for (const stream of this.#streams.values()) {
      if (!stream.canAnswer || stream.currentMs >= sinceMs) continue
      if (stream.isDue || stream.askedMs > Math.max(sinceMs, nowMs - askAgainMs)) {
        isRecent ||= stream.isDue || Math.max(stream.askedMs, this.#answeredMs) > nowMs - responseMs
        continue
      }
      stream.isDue = true
      if (stream.owesSinceMs === undefined) this.#asked++
      stream.owesSinceMs ??= nowMs
      isNew = true
    }
    if (isNew) this.#sendQuestions()
    if (isNew || isRecent) await Promise.race([this.#allAnswered.promise, delay(responseMs, undefined, { ref: false })])
  }

  /** Counts the clients by whether they have the flags of `sinceMs`. `isOnIn` returns the switch of the flag. */
  count(
    { namespace, environment }: ClientScope,
    sinceMs: number,
    isOnIn: (environment: string) => boolean,
  ): ClientCounts {
    const nowMs = performance.now()
    const counts = { confirmed: 0, expected: 0, expectedInMs: 0, unknown: nowMs < this.#unlistedUntilMs ? 1 : 0 }
    let confirmedOn = 0
    const missing: MissingClient[] = []
    /** `pollInMs` is the time until the next poll, and negative if none is expected. */
    function add(client: Client, pollInMs: number): void {
      const own = client.description
      if (own.namespace !== namespace || (environment !== undefined && own.environment !== environment)) return
      if (client.currentMs >= sinceMs) {
        counts.confirmed++
        if (isOnIn(own.environment)) confirmedOn++
        return
      }
      counts[pollInMs < 0 ? 'unknown' : 'expected']++
      counts.expectedInMs = Math.max(counts.expectedInMs, Math.ceil(pollInMs))
      if (missing.length < clientsNamedMax) missing.push(missingOf(client, nowMs))
    }
    for (const stream of this.#streams.values()) add(stream, -1)
    for (const closed of this.#closed.values()) for (const stream of closed) add(stream, -1)
    for (const client of this.#livePolling(nowMs)) add(client, client.seenMs + client.everyMs - nowMs)
    return { ...counts, confirmedOn, missing }
  }

  /** Returns each client as a group for the census. */
  *groups(): Generator<ClientGroup> {
    for (const { description } of this.#streams.values()) yield [description.namespace, description.environment, 0, 1]
    for (const { description, everyMs } of this.#livePolling(performance.now()))
      yield [description.namespace, description.environment, Math.min(everyMs, intervalMsMax), 1]
  }

  /** Returns the polling clients that have missed at most one poll. */
  #livePolling(nowMs: number): Iterable<Polling> {
    return this.#polling.values().filter(({ seenMs, everyMs }) => nowMs < seenMs + 2 * everyMs)
  }

  #remove(stream: StreamClient, program: string): void {
    if (!this.#streams.delete(stream.id)) return
    const keptMs = this.#returnsLate(stream, program) ? reconnectLateMs : reconnectMs
    this.#settle(stream)
    this.#closed.set(program, (this.#closed.get(program) ?? new Set<StreamClient>()).add(stream))
    setTimeout(() => this.#forgetClosed(program, stream), keptMs).unref()
  }

  /** True for a client that was cut off. Its first streams afterwards can end too, while it looks for a better node. */
  #returnsLate({ owesSinceMs }: StreamClient, program: string): boolean {
    const nowMs = performance.now()
    if (nowMs - (owesSinceMs ?? nowMs) > overdueMs) this.#cutOffUntilMs.set(program, nowMs + reconnectLateMs)
    const streams = this.#streamsOf.get(program)
    const hasReturned = streams !== undefined && streams.size > 1 && streams.openedMs > (owesSinceMs ?? 0)
    return !hasReturned && nowMs < (this.#cutOffUntilMs.get(program) ?? 0)
  }

  /** Lets a new stream or poll take the place of a closed stream. */
  #noteReturn(program: string): void {
    const [earlier] = this.#closed.get(program) ?? []
    if (earlier) this.#forgetClosed(program, earlier)
  }

  #forgetClosed(program: string, stream: StreamClient): void {
    const closed = this.#closed.get(program)
    closed?.delete(stream)
    if (closed?.size === 0) this.#closed.delete(program)
  }

  #unlistOldest(): void {
    const [[name, { seenMs, everyMs }] = ['', { seenMs: 0, everyMs: 0 }]] = this.#polling
    this.#polling.delete(name)
    this.#unlistedUntilMs = Math.max(this.#unlistedUntilMs, seenMs + 2 * everyMs)
  }

  #settle(stream: StreamClient): void {
    if (stream.owesSinceMs === undefined) return
    stream.owesSinceMs = undefined
    this.#asked--
    if (this.#asked > 0) return
    this.#allAnswered.resolve()
    this.#allAnswered = Promise.withResolvers()
  }
}

/** Returns the interval that the SDK states, or one above the observed intervals. */
function intervalOf(client: Polling | undefined, statedMs: number | undefined, nowMs: number): number {
  if (statedMs !== undefined) return Math.min(statedMs, intervalMsMax)
  return client ? Math.max(nowMs - client.seenMs, client.everyMs * 0.8) : firstIntervalMs
}

function missingOf(client: Client & Partial<Polling>, nowMs: number): MissingClient {
  const { description, seenMs, everyMs } = client
  const { name, instance, address, kind } = description
  const polls = everyMs === undefined ? {} : { pollsEveryMs: Math.round(everyMs) }
  return { name, instance, address, kind, lastSeenMs: Math.round(nowMs - seenMs), ...polls }
}
