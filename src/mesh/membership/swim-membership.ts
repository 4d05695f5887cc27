import type Swim from 'swim'
import type { SwimMember, SwimUpdate } from 'swim'
import { type Random, sample } from '../../base/random.ts'
import type { Address, MemberEvent, MemberState, Membership, MemberView, NodeId, Regions } from '../../replica/ports.ts'
import { ViewComparison } from '../diagnosis/view-comparison.ts'
import { Backoff } from '../discovery/backoff.ts'
import { encodeHello, type Hello } from '../discovery/hello.ts'
import type { KnownPeer } from '../discovery/known-peers.ts'
import type { Drops } from '../transport/drops.ts'
import { changeAddress, departed } from './change-address.ts'
import { Distances } from './distances.ts'
import { FailureDetector } from './failure-detector.ts'
import { LegacyMessages } from './legacy-messages.ts'
import { LocalHealth } from './local-health.ts'
import { MemberBroadcast } from './member-broadcast.ts'
import { MemberNews } from './member-news.ts'
import { deriveEvents, isLive, type Known, MemberTable } from './member-table.ts'
import { MembershipTimer } from './membership-timer.ts'
import { MessageReceiver } from './message-receiver.ts'
import { MessageSender } from './message-sender.ts'
import { MissingMembers } from './missing-members.ts'
import { Prober } from './prober.ts'
import { Suspicions } from './suspicions.ts'
import { swimStates } from './swim-messages.ts'
import { createSwimNode } from './swim-node.ts'
import { TrafficBudget } from './traffic-budget.ts'

export interface SwimMembershipOptions {
  /** The display name. */
  readonly name: string
  readonly id: NodeId
  /** The first advertised address of this node. See `move`. */
  readonly address: Address
  /** The wall clock in seconds, so that a restarted node outranks its earlier state. */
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

const { faulty } = swimStates
const states: readonly MemberState[] = ['alive', 'suspect', 'dead']

/** Interval to notify suspects, to measure distances, and to contact dead members from a node without live ones. */
const busyTickMs = 250
/** A tick this late means that the process was suspended, and the machine may be on another network now. */
const stallMs = 1_000
/** With more live members, a node relies on them instead of early announcements, which every node must process. */
const announcingMembersMax = 16
/** Dead members contacted per tick by a node without live ones. */
const redialsAloneMax = 8
/** Members that receive the final message directly. */
const goodbyesMax = 64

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
  readonly missing: MissingMembers
  readonly #options: SwimMembershipOptions
  readonly #swim: Swim
  readonly #known: MemberTable
  readonly #health: LocalHealth
  readonly #budget = new TrafficBudget(() => this.#health.nowMs())
  readonly #timer: MembershipTimer
  readonly #sender: MessageSender
  readonly #receiver: MessageReceiver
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
    const budget = this.#budget
    const forms = this.#forms
    const known = new MemberTable(host)
    const health = new LocalHealth(options.onSlowdown)
    const news = new MemberNews(() => known.liveCount + 1)
    const self = () => this.self.address
    const onPing = (to: Address, seq: number) => this.#distances.roundTrips.onProbe(to, seq, performance.now())
    const sender = new MessageSender({ ...options, forms, self, onPing, hello: () => this.hello() })
    const send = sender.messages.bind(sender)
    const swim = createSwimNode({
      local: { host, incarnation, meta: { id, url: '', left: false, name } },
      news,
      send,
      onPing,
    })
    // The original lists all members at each call.
    swim.membership.size = (hasLocal) => known.liveCount + (hasLocal ? 1 : 0)
    const suspicions = new Suspicions({
      liveCount: () => known.liveCount,
      nowMs: () => health.nowMs(),
      awaitsConfirmations: !slowNetwork,
    })
    const shared = { swim, known, health, budget, news, suspicions, sender, random }
    const distances = new Distances({ ...shared, self })
    const broadcast = new MemberBroadcast({ ...shared, audience: () => known.live() })
    const detector = new FailureDetector(shared)
    const onSilent = (member: SwimMember) => {
      detector.onSilent(member)
      broadcast.request()
    }
    const prober = new Prober({ ...shared, roundTrips: distances.roundTrips, slowNetwork, onSilent })
    const comparison = new ViewComparison(random)
    const parts = { ...shared, broadcast, distances, prober, detector, comparison, forms }
    this.#receiver = new MessageReceiver({
      ...options,
      ...parts,
      onLeft: (update) => this.#forget(update),
      onDeclaredDead: () => this.#announce(),
    })
    this.missing = new MissingMembers({ known, self: () => this.self, forget: (dead) => this.forget(dead, 0) })
    this.#options = options
    this.#swim = swim
    this.#known = known
    this.#health = health
    this.#sender = sender
    this.#broadcast = broadcast
    this.#distances = distances
    this.#prober = prober
    this.#suspicions = suspicions
    this.#detector = detector
    this.#comparison = comparison
    this.#timer = new MembershipTimer(health, (lateMs) => this.#tick(lateMs))
    this.#redials = new Backoff({ firstMs: 1_000, lastMs: 30_000, random })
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
    for (const update of changeAddress(this.#swim, address, url)) this.#broadcast.add(update, true)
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

  /** True if all peers are gone and at least one did not leave gracefully, so this node may be isolated. */
  isolated(): boolean {
    return this.liveCount === 0 && this.#known.hasDead()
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
    this.#sender.hello(addresses)
  }

  /** Sends a probe whose number `onAnswer` receives. */
  ping(to: Address, seq: number): void {
    this.#sender.ping(to, seq)
  }

  /** Returns the announcement for discovery. */
  hello(): Uint8Array {
    const { id, name, url, incarnation } = this.self
    return encodeHello({ id, name, url, incarnation, viewDigest: this.#known.viewDigest })
  }

  /** Processes an announcement, sent to the group or to this node. */
  onHello(from: Address, hello: Hello, to: 'group' | 'us'): void {
    this.#receiver.onHello(from, hello, to)
  }

  /** Processes a datagram of swim from the member that advertises `from`. */
  onSwim(from: Address, bytes: Uint8Array): void {
    this.#receiver.onSwim(from, bytes)
  }

  async leave(): Promise<void> {
    this.#timer.stop()
    this.#broadcast.stop()
    const { local } = this.#swim.membership
    local.incarnation++
    const goodbye = { ...local.data(), state: faulty, meta: departed(local) }
    for (const to of sample(this.#options.random, this.#known.live(), goodbyesMax)) this.#sender.update(to, goodbye)
    this.#swim.leave()
  }

  /** Spreads the removal of a dead member. swim ignores news of members that it considers dead. */
  #forget(update: SwimUpdate): void {
    const buried = this.#swim.membership.hostToFaulty[update.host]
    const known = this.#known.get(update.host)
    if (known?.state !== 'dead' || update.incarnation < (buried?.incarnation ?? 0)) return
    if (buried !== undefined) buried.meta = update.meta
    this.#known.forget(known)
    this.#broadcast.add(update, true)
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
    this.#broadcast.add(update, isLive(before) !== isLive(after) || (before?.state === 'suspect' && state === 'alive'))
    this.#onChange(before, after)
  }

  #onChange(before: Known | undefined, after: Known): void {
    if (after.state !== 'alive') this.#timer.hasten(this.#health.nowMs() + busyTickMs)
    if (isLive(before) !== isLive(after)) this.#timer.hasten(this.#comparison.onChange(this.#health.nowMs()))
    for (const event of deriveEvents(before, after)) for (const listener of this.#listeners) listener(event)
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
}
