import type Swim from 'swim'
import type { SwimMember, SwimUpdate } from 'swim'
import { packetBytesMax } from '../../base/limits.ts'
import { below, type Random, sample } from '../../base/random.ts'
import type { Address, MemberEvent, MemberState, Membership, MemberView, NodeId, Regions } from '../../replica/ports.ts'
import { ViewComparison } from '../diagnosis/view-comparison.ts'
import { Backoff } from '../discovery/backoff.ts'
import { encodeHello, type Hello } from '../discovery/hello.ts'
import type { KnownPeer } from '../discovery/known-peers.ts'
import type { Drops } from '../transport/drops.ts'
import { Admission, type Candidate } from './admission.ts'
import { changeAddress, departed } from './change-address.ts'
import { Distances } from './distances.ts'
import { FailureDetector } from './failure-detector.ts'
import { LegacyMessages } from './legacy-messages.ts'
import { LocalHealth } from './local-health.ts'
import { MemberBroadcast } from './member-broadcast.ts'
import { MemberNews } from './member-news.ts'
import { eventsOf, isLive, type Known, MemberTable } from './member-table.ts'
import { MembershipTimer } from './membership-timer.ts'
import { Prober } from './prober.ts'
import { Suspicions } from './suspicions.ts'
import {
  decodeSwimMessages,
  encodeSwimMessage,
  packSwimMessages,
  type SwimMessage,
  swimStates,
  swimTypes,
} from './swim-messages.ts'
import { createSwimNode } from './swim-node.ts'
import { TrafficBudget } from './traffic-budget.ts'

export interface SwimMembershipOptions {
  /** The display name. */
  readonly name: string
  readonly id: NodeId
  /** The first advertised address of this node. See `move`. */
  readonly address: Address
  /** The second of the wall clock, so that a restarted node outranks its earlier state. */
  readonly incarnation: number
  /** True: fewer probes with longer timeouts. Default: false. */
  readonly slowNetwork?: boolean
  readonly random: Random
  readonly drops: Drops
  readonly sendSwim: (to: Address, bytes: Uint8Array) => void
  readonly sendHello: (to: Address, bytes: Uint8Array) => void
  /** Requests an early announcement by discovery. */
  readonly announce: () => void
  /** A node has answered the probe with this number. */
  readonly onAnswer?: (from: Address, seq: number) => void
  /** The membership now runs this many times slower than usual. */
  readonly onSlowdown?: (slowdown: number) => void
}

const { alive, suspect, faulty } = swimStates
const states: readonly MemberState[] = ['alive', 'suspect', 'dead']

/** Interval to notify suspects, to measure distances, and to contact dead members from a node without live ones. */
const busyTickMs = 250
/** A tick with this delay means that the process was paused. Its machine can be in another network now. */
const stallMs = 1_000
/** Approximate number of members that answer an announcement with a different view. */
const responsesWanted = 3
/** With more live members, a node relies on them instead of early announcements, which every node must process. */
const announcingMembersMax = 16
/** Dead members contacted per tick by a node without live ones. */
const redialsAloneMax = 8
/** Members that receive the final message directly. */
const goodbyesMax = 64
/** Approximate number of members in one datagram of a list. */
const membersPerDatagram = 10

/**
 * The members of the mesh. Uses SWIM (Das, Gupta, Motivala 2002) as implemented by npm `swim` 0.6.0, and adds:
 *
 * - Changes are pushed immediately, not only with probes (`member-broadcast.ts`).
 * - The traffic has a budget, which shrinks while the node is in trouble (`traffic-budget.ts`, `local-health.ts`).
 * - Timeouts follow the distances, the size of the mesh and confirmations (`prober.ts`, `suspicions.ts`).
 * - Members compare digests of their views and contact dead members, so that partitions heal.
 * - A node must prove its address before it becomes a member (`admission.ts`).
 * - A member that leaves differs from a dead one, and both lists are limited.
 */
export class SwimMembership implements Membership {
  readonly #options: SwimMembershipOptions
  readonly #swim: Swim
  readonly #known: MemberTable
  readonly #health: LocalHealth
  readonly #budget = new TrafficBudget(() => this.#health.nowMs())
  readonly #news = new MemberNews(() => this.#known.liveCount + 1)
  readonly #timer: MembershipTimer
  readonly #admission: Admission
  readonly #broadcast: MemberBroadcast
  readonly #distances: Distances
  readonly #prober: Prober
  readonly #suspicions: Suspicions
  readonly #detector: FailureDetector
  readonly #redials: Backoff
  readonly #comparison: ViewComparison
  readonly #forms = new LegacyMessages()
  readonly #listeners: ((event: MemberEvent) => void)[] = []

  constructor(options: SwimMembershipOptions) {
    const { id, name, address: host, incarnation, random, slowNetwork = false } = options
    const [news, budget] = [this.#news, this.#budget]
    const known = new MemberTable(host)
    const health = new LocalHealth(options.onSlowdown)
    const send = this.#send.bind(this)
    const ping = this.ping.bind(this)
    const distances = new Distances({ self: () => this.self.address, health, budget, ping, send })
    const { roundTrips } = distances
    const local = { host, incarnation, meta: { id, url: '', left: false, name } }
    const swim = createSwimNode({
      local,
      news,
      send,
      onPing: (to, seq) => roundTrips.onProbe(to, seq, performance.now()),
    })
    // The original lists all members at each call.
    swim.membership.size = (hasLocal) => known.liveCount + (hasLocal ? 1 : 0)
    const suspicions = new Suspicions({
      liveCount: () => known.liveCount,
      nowMs: () => health.nowMs(),
      awaitsConfirmations: !slowNetwork,
    })
    const onSilent = (member: SwimMember) => {
      this.#detector.onSilent(member)
      this.#broadcast.request()
    }
    this.#options = options
    this.#swim = swim
    this.#known = known
    this.#health = health
    this.#distances = distances
    this.#suspicions = suspicions
    this.#timer = new MembershipTimer(health, (lateMs) => this.#tick(lateMs))
    this.#admission = new Admission(random, ping)
    this.#broadcast = new MemberBroadcast({
      random,
      news,
      suspicions,
      budget,
      health,
      send,
      audience: () => known.live(),
    })
    this.#prober = new Prober({ swim, health, roundTrips, slowNetwork, onSilent })
    this.#detector = new FailureDetector({
      swim,
      suspicions,
      known,
      health,
      budget,
      sendUpdate: this.#sendUpdate.bind(this),
    })
    this.#redials = new Backoff({ firstMs: 1_000, lastMs: 30_000, random })
    this.#comparison = new ViewComparison(random)
  }

  /**
   * `url` is the base URL of this node's API for peers. `peers` are those of an earlier run. With `contacts` false, the
   * node waits for them.
   */
  start(url: string, peers: readonly KnownPeer[] = [], contacts = true): void {
    this.#swim.membership.local.meta = { id: this.#options.id, url, left: false, name: this.#options.name }
    this.#swim.on('update', (update: SwimUpdate) => this.#onUpdate(update))
    this.#swim.bootstrap([], () => {})
    for (const peer of peers)
      if (peer.address !== this.self.address) this.#known.restore(peer, contacts, performance.now())
    this.#timer.start()
  }

  /** Continues under another address, because this machine has changed networks. */
  move(address: Address, url: string): void {
    const former = this.self
    for (const update of changeAddress(this.#swim, address, url)) this.#spread(update, true)
    this.#distances.forget(address)
    this.#known.move(former, address, performance.now())
    this.#comparison.restart()
    this.join(sample(this.#options.random, [...this.#known.live(), ...this.#known.dead()], goodbyesMax))
  }

  get self(): MemberView {
    const { host: address, incarnation, meta } = this.#swim.membership.local
    return { id: meta.id, name: this.#options.name, address, url: meta.url, state: 'alive', incarnation }
  }

  members(): readonly MemberView[] {
    const views = this.#known.views(performance.now())
    return views.map((view) => (isLive(view) ? Object.assign(view, this.#distances.of(view.address)) : view))
  }

  /** Returns this node and its live peers, without their distances. Faster than `members`. */
  liveMembers(): readonly MemberView[] {
    return [this.self, ...this.#known.liveViews()]
  }

  /** The region of this node. */
  get region(): string | undefined {
    return this.#distances.of(this.self.address).region
  }

  /** Returns the member with this address. */
  find(address: Address): MemberView | undefined {
    return this.#known.get(address)
  }

  isLive(address: Address): boolean {
    return isLive(this.#known.get(address))
  }

  /** Number of peers that are alive or suspect. */
  get liveCount(): number {
    return this.#known.liveCount
  }

  /** True if all peers have disappeared and at least one did not leave in order. This node may be isolated. */
  isolated(): boolean {
    return this.liveCount === 0 && this.#known.dead().length > 0
  }

  /**
   * Removes the dead members with this id from the lists of all nodes. Returns false if there is none. `incarnation`
   * applies to members of an earlier run, because this one does not know theirs.
   */
  forget(id: NodeId, incarnation = this.self.incarnation): boolean {
    const forgotten = this.#known.deadWith(id)
    for (const { address, url, name } of forgotten) {
      const restored = { host: address, state: faulty, incarnation, meta: { id, url, left: false, name } }
      const update = this.#swim.membership.hostToFaulty[address]?.data() ?? restored
      this.#forget({ ...update, meta: departed(update) })
    }
    return forgotten.length > 0
  }

  onMember(listener: (event: MemberEvent) => void): void {
    this.#listeners.push(listener)
  }

  onRegions(listener: (regions: Regions) => void): void {
    this.#distances.onRegions(listener)
  }

  join(addresses: readonly Address[]): void {
    for (const address of addresses) {
      if (address === this.self.address) continue
      for (const form of this.#forms.ofHello(address, this.hello())) this.#options.sendHello(address, form)
    }
  }

  /** Sends a probe without the news that swim would add. The receiver returns its number. */
  ping(to: Address, seq: number): void {
    this.#distances.roundTrips.onProbe(to, seq, performance.now())
    this.#options.sendSwim(to, encodeSwimMessage(swimTypes.ping, { seq }))
  }

  /** Returns the announcement for discovery. */
  hello(): Uint8Array {
    const { id, name, url, incarnation } = this.self
    return encodeHello({ id, name, url, incarnation, viewDigest: this.#known.viewDigest })
  }

  /** Processes an announcement, sent to the group or to this node. */
  onHello(from: Address, hello: Hello, to: 'group' | 'us'): void {
    const { id, name, url, incarnation, viewDigest } = hello
    const update = this.#known.withName({ host: from, state: alive, incarnation, meta: { id, url, left: false, name } })
    // The second form of a known hello. After a rollback, the incarnation is greater.
    const isRepeated = incarnation <= (this.#known.get(from)?.incarnation ?? incarnation)
    if (name === null && this.#forms.readsNames(from) && isRepeated) return
    this.#forms.learn(from, name !== null)
    const chosen = to === 'us' || below(this.#options.random, Math.max(1, this.liveCount)) < responsesWanted
    if (this.#isStranger(from)) {
      // The selected members inform the others.
      if (chosen) this.#consider(from, { update, wantsSync: viewDigest !== this.#known.viewDigest })
      return
    }
    this.#learn(update, from)
    this.#notifyFaulty(from)
    const held = this.#swim.membership.get(from)
    if (held !== undefined && name !== null) this.#rename(held, name)
    if (held !== undefined && (held.meta.id !== id || held.meta.url !== url)) {
      // The node was restarted within a second, or its clock was set back. A suspicion makes it outrank its earlier
      // state.
      if (this.#budget.take('replies')) this.#sendUpdate(from, { ...held.data(), state: suspect })
    }
    if (viewDigest === this.#known.viewDigest) return
    this.#comparison.hasten()
    if (chosen && this.#maySendList()) this.#swim.membership.sync([from])
  }

  /** Processes a datagram of swim from the member that advertises `from`. */
  onSwim(from: Address, bytes: Uint8Array): void {
    const messages = decodeSwimMessages(bytes)
    if (messages === null) {
      this.#options.drops.count('malformed')
      return
    }
    this.#notifyFaulty(from)
    for (const message of messages) {
      const hasUpdate = message.event === 'update' || message.event === 'sync'
      if (hasUpdate) this.#forms.learn(from, message.data.meta.name !== null)
      this.#onMessage(from, hasUpdate ? { ...message, data: this.#known.withName(message.data) } : message)
    }
  }

  async leave(): Promise<void> {
    this.#timer.stop()
    this.#broadcast.stop()
    const { local } = this.#swim.membership
    local.incarnation++
    const goodbye = { ...local.data(), state: faulty, meta: departed(local) }
    for (const to of sample(this.#options.random, this.#known.live(), goodbyesMax)) this.#sendUpdate(to, goodbye)
    this.#swim.leave()
  }

  /**
   * Notifies a faulty member that still sends, so that it can refute. It was paused, belongs to the other half of a
   * healed partition, or has just restarted.
   */
  #notifyFaulty(address: Address): void {
    const buried = this.#swim.membership.hostToFaulty[address]
    if (buried !== undefined && this.#budget.take('replies')) this.#sendUpdate(address, buried.data())
  }

  #onMessage(from: Address, message: SwimMessage): void {
    if (message.event === 'update') this.#learn(message.data, from)
    else if (message.event === 'sync' && message.data.host !== from) this.#options.drops.count('malformed')
    else {
      if (message.event === 'ack') this.#onAnswer(from, message.data.seq)
      if (this.#isStranger(from)) this.#onStranger(from, message)
      else this.#onMemberMessage(from, message)
    }
  }

  #onMemberMessage(from: Address, message: SwimMessage): void {
    const { membership, net } = this.#swim
    switch (message.event) {
      case 'region':
        this.#distances.onReport(from, message.data)
        return
      case 'confirmation':
        this.#suspicions.confirm(message.data)
        this.#broadcast.request()
        return
      case 'sync':
        if (!this.#known.hasRoomFor(from)) return
        if (this.#maySendList()) break
        this.#learn(message.data, from)
        return
      case 'pingreq':
        // swim would probe any address on request.
        if (membership.get(message.data.destination) === undefined) return
        this.#prober.setTimeouts(message.data.destination)
    }
    net.emit(message.event, message.data, from)
  }

  /**
   * Corrects the name of a member after an update from a node of version 0.1.0. The incarnation does not cover names.
   */
  #rename(member: SwimMember, name: string): void {
    const known = this.#known.get(member.host)
    if (known === undefined || member.meta.name === name) return
    member.meta = { ...member.meta, name }
    this.#known.put({ ...known, name }, performance.now())
  }

  /** Handles a sender without a proven address. It receives nothing larger than its own message. */
  #onStranger(from: Address, message: SwimMessage): void {
    if (message.event === 'ping') this.#options.sendSwim(from, encodeSwimMessage(swimTypes.ack, message.data))
    if (message.event === 'sync') this.#consider(from, { update: message.data, wantsSync: true })
  }

  #isStranger(address: Address): boolean {
    return !this.isLive(address) && !this.#admission.isProven(address, this.#health.nowMs())
  }

  #consider(address: Address, candidate: Candidate): void {
    if (this.#known.hasRoomFor(address)) this.#admission.consider(address, candidate, this.#health.nowMs())
  }

  #onAnswer(from: Address, seq: number): void {
    this.#options.onAnswer?.(from, seq)
    const candidate = this.#admission.onAnswer(from, seq, this.#health.nowMs())
    if (candidate !== null) this.#admit(from, candidate)
    const tookMs = this.#distances.roundTrips.onAnswer(from, seq, performance.now())
    if (tookMs === undefined || !this.isLive(from)) return
    this.#prober.onAnswer(from, tookMs)
    this.#distances.onRoundTrip(from, tookMs)
  }

  #admit(from: Address, { update, wantsSync }: Candidate): void {
    // The proof shows that the node is alive, regardless of earlier reports.
    if (update !== null) this.#learn({ ...update, state: alive }, from)
    else this.join([from])
    if (wantsSync && this.#maySendList()) this.#swim.membership.sync([from])
  }

  #maySendList(): boolean {
    return this.#budget.take('lists', Math.ceil((this.#known.size + 1) / membersPerDatagram))
  }

  #learn(update: SwimUpdate, from: Address): void {
    const { membership, net } = this.#swim
    const { host, state, incarnation } = update
    if (host === membership.local.host) {
      this.#learnOfSelf(update, from)
      return
    }
    this.#news.onRepeated(update)
    const held = membership.get(host)
    // Most updates, because each arrives with many probes. swim would ignore it too.
    if (state === alive && held !== undefined && incarnation <= held.incarnation) return
    if (state !== faulty && this.#isStranger(host)) {
      this.#consider(host, { update, wantsSync: false })
      return
    }
    if (!this.#known.hasRoomFor(host)) return
    if (state === faulty && update.meta.left) this.#forget(update)
    if (this.#detector.believes(update)) net.emit('update', update)
  }

  /** Refutes what a peer reports of this node. All members learn of a new incarnation once. */
  #learnOfSelf(update: SwimUpdate, from: Address): void {
    const { local } = this.#swim.membership
    const before = local.incarnation
    this.#swim.net.emit('update', update)
    const isRefuted = local.incarnation > before
    if (isRefuted) this.#spread(local.data(), true)
    if (isRefuted && update.state === suspect) this.#health.onTrouble()
    if (isRefuted && update.state === faulty) this.#announce()
    if ((update.state === alive && !isRefuted) || !this.#budget.take('replies')) return
    // An unknown peer must admit this node again.
    if (this.isLive(from)) this.#sendUpdate(from, local.data())
    else this.join([from])
  }

  /** Spreads the removal of a dead member. swim ignores news of members that it considers dead. */
  #forget(update: SwimUpdate): void {
    const buried = this.#swim.membership.hostToFaulty[update.host]
    const known = this.#known.get(update.host)
    if (known?.state !== 'dead' || update.incarnation < (buried?.incarnation ?? 0)) return
    if (buried !== undefined) buried.meta = update.meta
    this.#known.forget(known)
    this.#spread(update, true)
  }

  /** swim has accepted a change of a member or of this node. */
  #onUpdate(update: SwimUpdate): void {
    const { host, incarnation, meta } = update
    if (host === this.#swim.membership.local.host) return
    const state = meta.left && update.state === faulty ? 'left' : states[update.state]!
    const view = { id: meta.id, name: meta.name ?? '', address: host, url: meta.url, state, incarnation }
    const { before, after } = this.#known.put(view, performance.now())
    if (state === 'suspect') this.#suspicions.begin(host, incarnation)
    else this.#suspicions.end(host)
    // Most suspicions end before they have spread.
    this.#spread(update, isLive(before) !== isLive(after) || (before?.state === 'suspect' && state === 'alive'))
    this.#onChange(before, after)
  }

  #onChange(before: Known | undefined, after: Known): void {
    if (after.state !== 'alive') this.#timer.hasten(this.#health.nowMs() + busyTickMs)
    if (isLive(before) !== isLive(after)) this.#timer.hasten(this.#comparison.onChange(this.#health.nowMs()))
    for (const event of eventsOf(before, after)) for (const listener of this.#listeners) listener(event)
    // A node that returns under another address is not missing under the earlier one.
    const isBack = isLive(after) ? !isLive(before) : this.#known.liveViews().some(({ id }) => id === after.id)
    if (isBack) this.forget(after.id, 0)
    if (isLive(after)) return
    for (const part of [this.#forms, this.#distances, this.#prober]) part.forget(after.address)
    for (const gone of this.#known.forgetLongestDead()) delete this.#swim.membership.hostToFaulty[gone]
  }

  /** Returns the time of the next tick. */
  #tick(lateMs: number): number {
    const nowMs = this.#health.nowMs()
    if (lateMs > stallMs) this.#announce()
    this.#prober.probeIfDue()
    this.#detector.tick()
    const redials = this.#redials.due(nowMs, this.#known.contacted(), this.liveCount === 0 ? redialsAloneMax : 1)
    // Equal views cost one small datagram.
    const compared = this.#comparison.isDue(nowMs) ? sample(this.#options.random, this.#known.live(), 1) : []
    this.join([...compared, ...redials].filter(() => this.#budget.take('inquiries')))
    this.#distances.tick()
    const isBusy = this.#suspicions.size > 0 || this.#distances.isUnsure || redials.length > 0
    return Math.min(this.#prober.dueMs, this.#comparison.dueMs, isBusy ? nowMs + busyTickMs : Number.POSITIVE_INFINITY)
  }

  #announce(): void {
    if (this.liveCount <= announcingMembersMax) this.#options.announce()
  }

  #spread(update: SwimUpdate, isUrgent: boolean): void {
    this.#news.add(update, isUrgent)
    this.#broadcast.request()
  }

  #sendUpdate(to: Address, update: SwimUpdate): void {
    this.#send(to, [encodeSwimMessage(swimTypes.update, update)])
  }

  #send(to: Address, messages: readonly Buffer[]): void {
    for (const datagram of packSwimMessages(messages, packetBytesMax))
      for (const form of this.#forms.ofSwim(to, datagram)) this.#options.sendSwim(to, form)
  }
}
