import { setTimeout as delay } from 'node:timers/promises'
import { BoundedCache } from '../base/cache/bounded-cache.ts'
import { hash } from '../base/hashing/node-crypto.ts'
import { lostClientsCheckedMax, lostStreamsMax, streamsMax } from '../base/limits.ts'
import { nodeTime } from '../base/node-time.ts'
import type { ClientGroup, ClientScope, FormerClients } from '../counters/client-census.ts'
import type { ClientIdentity, LostClient, Poll } from './client.ts'
import { type Client, type ClientDescription, identifyPoller } from './client.ts'
import type { ClientPeers } from './client-peers.ts'
import { IdentifiedClients } from './identified-clients.ts'
import type { Inquiry } from './inquiry.ts'
import { addUp, inquiry } from './inquiry.ts'
import type { PollingClient } from './polling-clients.ts'
import { PollingClients } from './polling-clients.ts'
import { ProgramStreams } from './program-streams.ts'
import { RecentReports } from './recent-reports.ts'
import { readQuestion, StreamClient } from './stream-client.ts'

/** Milliseconds until a stream that has not answered is asked again. */
const askAgainMs = 5_000
/** Milliseconds to wait for responses of streams. Callers that need all answers ask repeatedly. */
const responseMs = 100
/** Milliseconds for which the client of a closed stream counts. SDKs reconnect after about one second. */
const reconnectMs = 3_000
/** The same for a client that was cut off. After failed attempts, SDKs wait for up to 30 seconds. */
const reconnectLateMs = 35_000
/** Milliseconds for which receipts report a lost client. Without a limit, one crash would show up in them forever. */
const lostReportedMs = 86_400_000
/** Milliseconds without an answer to a question, after which a client is probably cut off. */
const overdueMs = 1_000

/** Reports of a program that fit into a datagram. */
const reportsMax = 128

/** Hashes an application's or poller's name, which is sent to other nodes and can contain an address. */
const shortenName = (name: string) => hash('sha256', name, 'base64url').slice(0, 10)

/**
 * The clients that keep flags in memory, with the time for which each has confirmed them:
 *
 * - Streams of our clients answer a question, which the node sends only for `GET /flags/KEY/reach`.
 * - Streams of OpenFeature clients evaluate again after the question.
 * - Streams of other SDKs confirm with their next report.
 * - Polling clients confirm with each complete response.
 *
 * A client counts at the node of its stream, or else at that of its last poll. Its other requests can reach any node.
 */
export class ConnectedClients {
  readonly #streams = new Map<number, StreamClient>()
  /** The streams of one program. */
  readonly #streamsOf = new Map<string, ProgramStreams>()
  readonly #identified = new IdentifiedClients()
  /** The programs without an open stream, whose last loads other nodes still remember. */
  readonly #ended = new BoundedCache<string, ProgramStreams>(streamsMax)
  /** Recently closed streams by program, each with the wall clock from which its client may have reconnected. */
  readonly #closed = new Map<string, Map<StreamClient, number>>()
  /** The streams that have left `#closed` without a successor, oldest first. */
  readonly #lostStreams: (LostClient & { readonly program: string })[] = []
  /** By program. */
  readonly #cutOffUntilMs = new BoundedCache<string, number>(streamsMax)
  /** The contacts of clients for which `canBeTurnedAway` is true. */
  readonly #proxied = new WeakSet<ClientDescription>()
  readonly #polling = new PollingClients()
  readonly #reports = new RecentReports()
  /** The number of streams with a question that they have not answered. */
  #asked = 0
  /** The time of the last confirmation. */
  #answeredMs = Number.NEGATIVE_INFINITY
  #allAnswered = Promise.withResolvers<void>()
  readonly #sendQuestions: () => void
  readonly #peers: ClientPeers

  /** `sendQuestions` makes the streams send their changes and questions. */
  constructor(sendQuestions: () => void, peers: ClientPeers) {
    this.#peers = peers
    this.#sendQuestions = sendQuestions
  }

  /** Adds the client of an open stream. Returns a function that removes it. */
  addStream(stream: StreamClient, programName: string, identity?: ClientIdentity): () => void {
    const program = shortenName(programName)
    this.#streams.set(stream.id, stream)
    stream.isIdentified = identity !== undefined
    const streams = this.#streamsOf.getOrInsertComputed(program, () => new ProgramStreams())
    streams.open(stream)
    stream.expectLoad = () => streams.expectLoad()
    // It has loaded its flags, which looks like a poll.
    const poller = identifyPoller(stream.description, programName)
    this.#polling.delete(shortenName(poller))
    const id = identity && digestIdentity(identity, poller)
    if (identity && canBeTurnedAway(identity)) this.#proxied.add(stream.description)
    if (id) this.#identified.opened(id, stream)
    else if (this.#closed.has(program)) this.#noteReturn(program)
    else this.#forgetLost(program)
    return () => {
      if (!this.#streams.delete(stream.id)) return
      const keptMs = this.#returnsLate(stream, program) ? reconnectLateMs : reconnectMs
      if (id) this.#identified.closed(id, stream, keptMs)
      else this.#keepClosed(stream, program, keptMs)
      this.#settle(stream)
      streams.close(stream)
      if (streams.size > 0) return
      this.#streamsOf.delete(program)
      this.#ended.set(program, streams)
    }
  }

  /** Adds a provider of flagd, whose protocol has no confirmations. Returns a function that removes it. */
  addProvider(provider: Pick<ClientDescription, 'address' | 'namespace' | 'environment'>): () => void {
    const stream = new StreamClient({ ...provider, kind: 'flagd provider', name: undefined }, false)
    return this.addStream(stream, provider.address)
  }

  /** Receives the text of a question from the client, or its goodbye. */
  answer(question: string): void {
    const { id, askedMs, node } = readQuestion(question)
    const stream = this.#streams.get(id)
    if (!stream) {
      const [, departed] = /^goodbye:([\w.-]{1,64})$/.exec(question) ?? []
      if (departed) this.#identified.departed(shortenName(departed))
      if (node !== undefined) this.#peers.forward(question)
      return
    }
    const confirmedMs = Math.min(askedMs, stream.askedMs)
    if (confirmedMs <= stream.currentMs) return
    stream.seenMs = performance.now()
    stream.currentMs = confirmedMs
    this.#answeredMs = stream.seenMs
    this.#settle(stream)
  }

  /** A client has received all flags, or that they are unchanged. */
  polled(poll: Poll): void {
    if (poll.identity) {
      const id = digestIdentity(poll.identity, identifyPoller(poll.description, poll.program))
      const client = this.#identified.polled(id, poll)
      if (client && canBeTurnedAway(poll.identity)) this.#proxied.add(client.description)
      return
    }
    const id = shortenName(poll.id)
    const program = shortenName(poll.program)
    const streams = this.#streamsOf.get(program)
    // Clients with a stream also load changes that do not fit an event.
    if (streams && !poll.isUnchanged) return
    if (!this.#polling.has(id)) {
      if (streams?.explainsPolls(nodeTime.wallMs(), nodeTime.wallMs())) return
      this.#noteReturn(program)
    }
    this.#polling.add(id, program, poll)
  }

  /** A client has sent a report. It counts for the streams of its program. */
  reported(programName: string, connection: object): void {
    const program = shortenName(programName)
    this.#reports.add(program, connection, performance.now())
    this.#streamsOf.get(program)?.takeReports(this.#reports.of(program))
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

  /** True while clients poll that `list` does not return. */
  get hasUnlisted(): boolean {
    return this.#polling.hasUnlisted || this.#identified.hasUnlisted
  }

  /** Returns the clients that count at this node, after asking the peers about those that can be elsewhere. */
  async list(scope: ClientScope, sinceMs: number): Promise<readonly (Client | PollingClient)[]> {
    const isSelected = (client: Client) => isInScope(client, scope)
    const open = [...this.#streams.values()].filter((stream) => !stream.isIdentified && isSelected(stream))
    const [identified, closed, polling] = await Promise.all([
      this.#findOwnIdentified(isSelected),
      this.#findReconnecting(isSelected),
      this.#findOwnPolling(isSelected),
      this.#fetchReports((stream) => !stream.canAnswer && stream.currentMs < sinceMs && isSelected(stream)),
    ])
    return [...identified, ...open, ...closed, ...polling]
  }

  /** Returns the lost clients that may lack the flags of `sinceMs`, unless they have returned to any node. */
  async listLost(scope: ClientScope, sinceMs: number): Promise<readonly LostClient[]> {
    const oldestMs = performance.now() - lostReportedMs
    const pollers = this.#polling.lost().filter(({ inquiry }) => addUp(this.respond(inquiry)) === 0)
    // Closed browser tabs must not crowd out the names of servers.
    const rank = ({ client }: LostClient) => (client.description.instance ? 0 : 1)
    const lost = [...this.#identified.lost(), ...pollers, ...this.#lostStreams]
      .filter(({ client, lostMs }) => lostMs > oldestMs && client.currentMs < sinceMs && isInScope(client, scope))
      .sort((a, b) => rank(a) - rank(b) || b.lostMs - a.lostMs)
    const found = await this.#peers.inquire(lost.slice(0, lostClientsCheckedMax).map(({ inquiry }) => inquiry))
    // Each new stream of a program accounts for only one of its lost ones.
    const returned = new Map<string, number>()
    return lost.filter(({ inquiry: [kind, program] }, index) => {
      const used = kind === 'streams' ? (returned.get(program) ?? 0) : 0
      if (addUp(found[index]) <= used) return true
      if (kind === 'streams') returned.set(program, used + 1)
      return false
    })
  }

  /** Returns the time since the last of these clients that a proxy may have cut off was lost, if there is one. */
  sinceLastCutOff(lost: readonly LostClient[]): number | undefined {
    const times = lost.filter(({ client }) => this.#proxied.has(client.description)).map(({ lostMs }) => lostMs)
    return times.length > 0 ? Math.ceil(performance.now() - Math.max(...times)) : undefined
  }

  /** Returns the clients of a stopped process without those that count at a live node. */
  async withoutReturned({ count, forMs, traces }: FormerClients): Promise<Omit<FormerClients, 'traces'>> {
    const valid = traces.map((trace) => inquiry.safeParse(trace).data).filter((trace) => trace !== undefined)
    // Processes that share an identity have equal traces.
    const groups = [...Map.groupBy(valid, String).values()] as [Inquiry, ...Inquiry[]][]
    const found = await this.#peers.inquire(groups.map(([trace]) => trace))
    const returned = groups.map((group, index) =>
      Math.min(group.length, addUp(found[index]) + addUp(this.respond(group[0]))),
    )
    return { count: Math.max(0, count - addUp(returned)), forMs }
  }

  /** See `inquiry`. */
  respond(question: Inquiry): readonly number[] {
    if (this.#identified.supersedes(question)) return [1]
    const [kind, program] = question
    const streams = this.#streamsOf.get(program) ?? this.#ended.get(program)
    if (kind === 'streams')
      return [[...(streams ?? [])].filter(({ openedWallMs }) => openedWallMs > question[2]).length]
    if (kind === 'reports')
      return this.#reports
        .of(program)
        .slice(-question[2])
        .map((atMs) => Math.ceil(performance.now() - atMs))
    const [, , id, seenWallMs, unchangedWallMs] = question
    const poller = kind === 'lost' ? this.#polling.get(id) : this.#polling.find(id)
    return (poller && poller.seenWallMs > seenWallMs) || streams?.explainsPolls(seenWallMs, unchangedWallMs) ? [1] : []
  }

  /** Returns each client as a group for the census, with the inquiry that finds it after this node has stopped. */
  *groups(): Generator<ClientGroup> {
    const wallMs = Math.floor(nodeTime.wallMs())
    for (const [program, streams] of this.#streamsOf)
      for (const { description } of streams) yield toClientGroup(description, 0, ['streams', program, wallMs])
    for (const { description, everyMs, program, id, unchangedWallMs } of this.#polling.live())
      yield toClientGroup(description, everyMs, ['poll', program, id, 0, unchangedWallMs])
    for (const { client, openStream, inquiry } of this.#identified.latestContacts())
      if (!openStream) yield toClientGroup(client.description, 'everyMs' in client ? client.everyMs : 0, inquiry)
  }

  async #findOwnIdentified(isSelected: (client: Client) => boolean): Promise<readonly Client[]> {
    const dueMs = performance.now() - overdueMs
    const contacts = [...this.#identified.latestContacts()].filter(({ client }) => isSelected(client))
    // Proxies and a JVM with a full heap can leave a stream open after its client has moved on.
    const doubtful = contacts.filter(({ openStream }) => !openStream || (openStream.owesSinceMs ?? dueMs) < dueMs)
    const found = await this.#peers.inquire(doubtful.map(({ inquiry }) => inquiry))
    const moved = new Set(doubtful.filter((_contact, index) => addUp(found[index]) > 0))
    return contacts.filter((contact) => !moved.has(contact)).map(({ client }) => client)
  }

  async #findReconnecting(isSelected: (client: Client) => boolean): Promise<readonly Client[]> {
    const closed = Array.from(this.#closed, ([program, times]) => ({
      program,
      sinceWallMs: Math.min(...times.values()),
      streams: [...times.keys()],
    }))
    const found = await this.#peers.inquire(closed.map(({ program, sinceWallMs }) => ['streams', program, sinceWallMs]))
    return closed.flatMap(({ streams }, index) => streams.slice(addUp(found[index]))).filter(isSelected)
  }

  async #findOwnPolling(isSelected: (client: Client) => boolean): Promise<readonly PollingClient[]> {
    const polling = this.#polling.live().filter(isSelected)
    const found = await this.#peers.inquire(
      polling.map(({ program, id, seenWallMs, unchangedWallMs }) => ['poll', program, id, seenWallMs, unchangedWallMs]),
    )
    return polling.filter((_client, index) => addUp(found[index]) === 0)
  }

  async #fetchReports(needsReport: (stream: StreamClient) => boolean): Promise<void> {
    const programs = [...this.#streamsOf].filter(([, streams]) => streams.values().some(needsReport))
    const askedMs = performance.now()
    const ages = await this.#peers.inquire(
      programs.map(([program, { size }]) => ['reports', program, Math.min(size, reportsMax)]),
    )
    for (const [index, [program, streams]] of programs.entries())
      streams.takeReports([...this.#reports.of(program), ...(ages[index] ?? []).map((ageMs) => askedMs - ageMs)])
  }

  #keepClosed(stream: StreamClient, program: string, keptMs: number): void {
    // A client that was cut off can have opened its next stream before this node noticed.
    const unansweredMs = performance.now() - (stream.owesSinceMs ?? performance.now())
    const sinceWallMs = Math.floor(nodeTime.wallMs() - unansweredMs)
    this.#closed.getOrInsertComputed(program, () => new Map()).set(stream, sinceWallMs)
    setTimeout(() => this.#noteLost(stream, program), keptMs).unref()
  }

  #noteLost(client: StreamClient, program: string): void {
    const sinceWallMs = this.#closed.get(program)?.get(client)
    if (sinceWallMs === undefined) return
    this.#forgetClosed(program, client)
    this.#lostStreams.push({ client, program, lostMs: performance.now(), inquiry: ['streams', program, sinceWallMs] })
    if (this.#lostStreams.length > lostStreamsMax) this.#lostStreams.shift()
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
    const [earlier] = this.#closed.get(program)?.keys() ?? []
    if (earlier) this.#forgetClosed(program, earlier)
  }

  #forgetLost(program: string): void {
    const index = this.#lostStreams.findLastIndex((lost) => lost.program === program)
    if (index >= 0) this.#lostStreams.splice(index, 1)
  }

  #forgetClosed(program: string, stream: StreamClient): void {
    const closed = this.#closed.get(program)
    closed?.delete(stream)
    if (closed?.size === 0) this.#closed.delete(program)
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

function isInScope(
  { description }: Client,
  { namespace, environment = description.environment }: ClientScope,
): boolean {
  return description.namespace === namespace && description.environment === environment
}

/** Without a proxy, a client that does not reconnect has exited. With one, its reconnects may be refused. */
function canBeTurnedAway({ saysGoodbye = false, isProxied = false }: ClientIdentity): boolean {
  return saysGoodbye && isProxied
}

/** A goodbye can arrive from another address, so it names only the id. Other clients keep the digest of earlier nodes. */
function digestIdentity({ id, saysGoodbye }: ClientIdentity, poller: string): string {
  return shortenName(saysGoodbye ? id : `${poller} ${id}`)
}

function toClientGroup({ namespace, environment }: ClientDescription, returnMs: number, trace: Inquiry): ClientGroup {
  return [namespace, environment, returnMs, 1, [trace]]
}
