import type Swim from 'swim'
import type { SwimMember, SwimUpdate } from 'swim'
import { below, type Random, sample } from '../../base/random.ts'
import type { Address, MemberEvent, MemberState, Membership, MemberView, NodeId } from '../../replica/ports.ts'
import { ViewComparison } from '../diagnosis/view-comparison.ts'
import { Backoff } from '../discovery/backoff.ts'
import { encodeHello, type Hello } from '../discovery/hello.ts'
import type { KnownPeer } from '../discovery/known-peers.ts'
import { Budget } from '../transport/budget.ts'
import type { Drops } from '../transport/drops.ts'
import { Admission, type Candidate } from './admission.ts'
import { changeAddress, departed } from './change-address.ts'
import { LegacyMessages } from './legacy-messages.ts'
import { MemberBroadcast } from './member-broadcast.ts'
import { eventsOf, isLive, type Known, MemberTable } from './member-table.ts'
import { notifySuspects } from './notify-suspects.ts'
import { decodeSwimMessages, encodeSwimMessage, type SwimMessage, swimTypes } from './swim-messages.ts'
import { createSwimNode, type SwimNodeOptions, suspicionMs } from './swim-node.ts'
import { replaces } from './update-precedence.ts'

export interface SwimMembershipOptions extends Pick<SwimNodeOptions, 'slowNetwork'> {
  /** The display name. */
  readonly name: string
  readonly id: NodeId
  /** The first advertised address of this node. See `move`. */
  readonly address: Address
  /** The second of the wall clock, so that a restarted node outranks its earlier state. */
  readonly incarnation: number
  readonly random: Random
  readonly drops: Drops
  readonly sendSwim: (to: Address, bytes: Uint8Array) => void
  readonly sendHello: (to: Address, bytes: Uint8Array) => void
  /** Requests an early announcement by discovery. */
  readonly announce: () => void
  /** A node has answered the probe with this number. */
  readonly onAnswer?: (from: Address, seq: number) => void
}

const [alive, suspect, faulty] = [0, 1, 2] as const
const states: readonly MemberState[] = ['alive', 'suspect', 'dead']

/**
 * Interval to notify suspects, contact dead members and detect pauses of the process. Two chances to answer per probe
 * interval.
 */
const tickMs = 250
/** A tick with this delay means that the process was paused, so its suspicions may be wrong. */
const stallMs = 1_000
/** Approximate number of members that answer an announcement with a different view. */
const responsesWanted = 3
/** Dead members contacted per tick by a node without live ones. */
const redialsAloneMax = 8
/** Members that receive the final message directly. */
const goodbyesMax = 64

/**
 * The members of the mesh. Uses SWIM (Das, Gupta, Motivala 2002) as implemented by npm `swim` 0.6.0, and adds:
 *
 * - Changes are pushed immediately, not only with probes.
 * - Members notify a suspect twice per interval until it answers (the buddy system of Lifeguard, Dadgar, Phillips,
 *   Currey 2018).
 * - A reported death counts only for long-standing suspects, and starts a suspicion otherwise. The halves of a healed
 *   partition would otherwise declare each other dead again.
 * - A process that was paused restarts its suspicions.
 * - Members compare digests of their views and contact dead members, so that partitions heal.
 * - A node must prove its address before it becomes a member (`admission.ts`).
 * - A member that leaves differs from a dead one, and both lists are limited.
 */
export class SwimMembership implements Membership {
  readonly #options: SwimMembershipOptions
  readonly #swim: Swim
  readonly #admission: Admission
  readonly #news: MemberBroadcast
  readonly #redials: Backoff
  readonly #comparison: ViewComparison
  /** Complete member lists per second. Each takes one packet per ten members, and joining nodes request several. */
  readonly #syncs = new Budget(2, 1)
  /** Notifications of dead members that still send. One packet each. */
  readonly #replies = new Budget(64, 64)
  readonly #known: MemberTable
  readonly #forms = new LegacyMessages()
  readonly #listeners: ((event: MemberEvent) => void)[] = []
  #responding: Address | null = null
  #timer: NodeJS.Timeout | undefined
  #tickedMs = 0

  constructor(options: SwimMembershipOptions) {
    const { id, name, address, random } = options
    this.#options = options
    this.#known = new MemberTable(address)
    this.#comparison = new ViewComparison(random)
    const send = (to: Address, datagram: Uint8Array) => {
      for (const form of this.#forms.ofSwim(to, datagram)) options.sendSwim(to, form)
    }
    this.#swim = createSwimNode({ ...options, meta: { id, url: '', left: false, name }, send })
    this.#admission = new Admission(random, (to, seq) => this.ping(to, seq))
    // The original getter lists all members at each change.
    this.#swim.membership.size = (hasLocal) => this.#known.liveCount + (hasLocal ? 1 : 0)
    this.#news = new MemberBroadcast({
      random,
      audience: () => this.#known.live(),
      send: (to, updates) => this.#sendUpdates(to, updates),
    })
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
    this.#tickedMs = performance.now()
    for (const peer of peers)
      if (peer.address !== this.self.address) this.#known.restore(peer, contacts, this.#tickedMs)
    this.#tick()
    this.#timer = setInterval(() => this.#tick(), tickMs)
  }

  /** Continues under another address, because this machine has changed networks. */
  move(address: Address, url: string): void {
    const former = this.self
    for (const update of changeAddress(this.#swim, address, url)) this.#news.add(update)
    this.#known.move(former, address, performance.now())
    this.#comparison.restart()
    this.join(sample(this.#options.random, [...this.#known.live(), ...this.#known.dead()], goodbyesMax))
  }

  get self(): MemberView {
    const { host: address, incarnation, meta } = this.#swim.membership.local
    return { id: meta.id, name: this.#options.name, address, url: meta.url, state: 'alive', incarnation }
  }

  members(): readonly MemberView[] {
    return this.#known.views(performance.now())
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

  join(addresses: readonly Address[]): void {
    for (const address of addresses) {
      if (address === this.self.address) continue
      for (const form of this.#forms.ofHello(address, this.hello())) this.#options.sendHello(address, form)
    }
  }

  /** Sends a probe without the news that swim would add. The receiver returns its number. */
  ping(to: Address, seq: number): void {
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
    this.#learn(update)
    this.#notifyFaulty(from)
    const held = this.#swim.membership.get(from)
    if (held !== undefined && name !== null) this.#rename(held, name)
    if (held !== undefined && (held.meta.id !== id || held.meta.url !== url)) {
      // The node was restarted within a second, or its clock was set back. A suspicion makes it outrank its earlier
      // state.
      this.#sendUpdates(from, [{ ...held.data(), state: suspect }])
    }
    if (viewDigest === this.#known.viewDigest) return
    this.#comparison.hasten()
    if (chosen && this.#syncs.take(performance.now())) this.#swim.membership.sync([from])
  }

  /** Processes a datagram of swim from the member that advertises `from`. */
  onSwim(from: Address, bytes: Uint8Array): void {
    const messages = decodeSwimMessages(bytes)
    if (messages === null) {
      this.#options.drops.count('malformed')
      return
    }
    this.#responding = from
    this.#notifyFaulty(from)
    for (const message of messages) {
      const hasUpdate = message.event === 'update' || message.event === 'sync'
      if (hasUpdate) this.#forms.learn(from, message.data.meta.name !== null)
      this.#onMessage(from, hasUpdate ? { ...message, data: this.#known.withName(message.data) } : message)
    }
    this.#responding = null
  }

  async leave(): Promise<void> {
    clearInterval(this.#timer)
    this.#news.stop()
    const { local } = this.#swim.membership
    local.incarnation++
    const goodbye = { ...local.data(), state: faulty, meta: departed(local) }
    for (const to of sample(this.#options.random, this.#known.live(), goodbyesMax)) this.#sendUpdates(to, [goodbye])
    this.#swim.leave()
  }

  /**
   * Notifies a faulty member that still sends, so that it can refute. It was paused, belongs to the other half of a
   * healed partition, or has just restarted.
   */
  #notifyFaulty(address: Address): void {
    const buried = this.#swim.membership.hostToFaulty[address]
    if (buried !== undefined && this.#replies.take(performance.now())) this.#sendUpdates(address, [buried.data()])
  }

  #onMessage(from: Address, message: SwimMessage): void {
    const { membership, net } = this.#swim
    if (message.event === 'update') {
      this.#learn(message.data)
      return
    }
    if (message.event === 'sync' && message.data.host !== from) {
      this.#options.drops.count('malformed')
      return
    }
    if (message.event === 'ack') {
      this.#options.onAnswer?.(from, message.data.seq)
      this.#onResponse(from, message.data.seq)
    }
    if (this.#isStranger(from)) {
      this.#onStranger(from, message)
      return
    }
    if (message.event === 'sync' && !this.#known.hasRoomFor(from)) return
    // swim would probe any address on request.
    if (message.event === 'pingreq' && membership.get(message.data.destination) === undefined) return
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
    return !this.isLive(address) && !this.#admission.isProven(address, performance.now())
  }

  #consider(address: Address, candidate: Candidate): void {
    if (this.#known.hasRoomFor(address)) this.#admission.consider(address, candidate, performance.now())
  }

  #onResponse(from: Address, seq: number): void {
    const candidate = this.#admission.onAnswer(from, seq, performance.now())
    if (candidate === null) return
    const { update, wantsSync } = candidate
    // The proof shows that the node is alive, regardless of earlier reports.
    if (update !== null) this.#learn({ ...update, state: alive })
    else this.join([from])
    if (wantsSync && this.#syncs.take(performance.now())) this.#swim.membership.sync([from])
  }

  #learn(update: SwimUpdate): void {
    const { membership, net } = this.#swim
    const { host, state, incarnation } = update
    if (host === membership.local.host) {
      const declaredDead = state === faulty && incarnation >= membership.local.incarnation
      net.emit('update', update)
      if (declaredDead) this.#options.announce()
      return
    }
    const held = membership.get(host)
    // Most updates, because each arrives with many probes. swim would ignore it too.
    if (state === alive && held !== undefined && incarnation <= held.incarnation) return
    if (state !== faulty && this.#isStranger(host)) {
      this.#consider(host, { update, wantsSync: false })
      return
    }
    if (!this.#known.hasRoomFor(host)) return
    if (state === faulty && update.meta.left) this.#forget(update)
    const isBelieved = update.meta.left || this.#known.suspectForMs(host, performance.now()) >= suspicionMs / 2
    if (state === faulty && held !== undefined && replaces(update, held) && !isBelieved) {
      if (membership.hostToSuspectTimeout[host] === undefined) membership.onSuspect(held)
      return
    }
    net.emit('update', update)
  }

  /** Spreads the removal of a dead member. swim ignores news of members that it considers dead. */
  #forget(update: SwimUpdate): void {
    const buried = this.#swim.membership.hostToFaulty[update.host]
    const known = this.#known.get(update.host)
    if (known?.state !== 'dead' || update.incarnation < (buried?.incarnation ?? 0)) return
    if (buried !== undefined) buried.meta = update.meta
    this.#known.forget(known)
    this.#news.add(update)
  }

  /** swim has accepted a change of a member or of this node. */
  #onUpdate(update: SwimUpdate): void {
    if (update.host === this.#swim.membership.local.host) {
      if (this.#responding !== null) this.#refute(this.#responding, update)
      this.#news.add(update)
      return
    }
    const { host, incarnation, meta } = update
    const state = meta.left && update.state === faulty ? 'left' : states[update.state]!
    const view = { id: meta.id, name: meta.name ?? '', address: host, url: meta.url, state, incarnation }
    const { before, after } = this.#known.put(view, performance.now())
    this.#onChange(update, before, after)
  }

  /** Refutes the death of this node at a peer. Asks an unknown peer to admit it again. */
  #refute(address: Address, update: SwimUpdate): void {
    if (this.isLive(address)) this.#sendUpdates(address, [update])
    else if (this.#replies.take(performance.now())) this.join([address])
  }

  #onChange(update: SwimUpdate, before: Known | undefined, after: Known): void {
    const [wasLive, live] = [isLive(before), isLive(after)]
    if (wasLive !== live || (before?.state === 'suspect' && after.state === 'alive')) this.#news.add(update)
    for (const event of eventsOf(before, after)) for (const listener of this.#listeners) listener(event)
    // A node that returns under another address is not missing under the earlier one.
    const isBack = live ? !wasLive : this.#known.live().some((one) => this.#known.get(one)?.id === after.id)
    if (isBack) this.forget(after.id, 0)
    if (!live) this.#forms.forget(after.address)
    if (!live) for (const gone of this.#known.forgetLongestDead()) delete this.#swim.membership.hostToFaulty[gone]
  }

  #tick(): void {
    const nowMs = performance.now()
    const stalled = nowMs - this.#tickedMs > stallMs
    this.#tickedMs = nowMs
    if (stalled) this.#options.announce()
    notifySuspects(this.#swim, stalled, (to, updates) => this.#sendUpdates(to, updates))
    this.join(this.#redials.due(nowMs, this.#known.contacted(), this.liveCount === 0 ? redialsAloneMax : 1))
    // Equal views cost one small datagram.
    if (this.#comparison.isDue(nowMs)) this.join(sample(this.#options.random, this.#known.live(), 1))
  }

  #sendUpdates(to: Address, updates: readonly SwimUpdate[]): void {
    const messages = updates.map((data) => ({ type: swimTypes.update, data }))
    this.#swim.net.sendMessages(messages, to)
  }
}
