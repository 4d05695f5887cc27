import type Swim from 'swim'
import type { SwimMember, SwimUpdate } from 'swim'
import { type Random, randomInteger } from '../../base/random.ts'
import type { Address } from '../../replica/ports.ts'
import type { ViewComparison } from '../diagnosis/view-comparison.ts'
import type { Hello } from '../discovery/hello.ts'
import type { Drops } from '../transport/drops.ts'
import { Admission, type Candidate } from './admission.ts'
import type { Distances } from './distances.ts'
import type { FailureDetector } from './failure-detector.ts'
import type { LegacyMessages } from './legacy-messages.ts'
import type { LocalHealth } from './local-health.ts'
import type { MemberBroadcast } from './member-broadcast.ts'
import type { MemberNews } from './member-news.ts'
import { isLive, type MemberTable } from './member-table.ts'
import type { MessageSender } from './message-sender.ts'
import type { Prober } from './prober.ts'
import type { Suspicions } from './suspicions.ts'
import { decodeSwimMessages, type SwimMessage, swimStates } from './swim-messages.ts'
import type { TrafficBudget } from './traffic-budget.ts'

const { alive, suspect, faulty } = swimStates

/** Approximate number of members that answer an announcement with a different view. */
const responsesWanted = 3
/** Approximate number of members in one datagram of a list. */
const membersPerDatagram = 10

export interface MessageReceiverDeps {
  readonly swim: Swim
  readonly known: MemberTable
  readonly health: LocalHealth
  readonly budget: TrafficBudget
  readonly news: MemberNews
  readonly broadcast: MemberBroadcast
  readonly distances: Distances
  readonly prober: Prober
  readonly suspicions: Suspicions
  readonly detector: FailureDetector
  readonly comparison: ViewComparison
  readonly forms: LegacyMessages
  readonly sender: MessageSender
  readonly random: Random
  readonly drops: Drops
  /** A node has answered the probe with this number. */
  readonly onAnswer?: (from: Address, seq: number) => void
  /** A peer reports that a member has left, or was removed. */
  readonly onLeft: (update: SwimUpdate) => void
  /** This node has refuted its own death. */
  readonly onDeclaredDead: () => void
}

/** Checks the senders of hellos and of swim's messages, admits new members, and passes on to swim what counts. */
export class MessageReceiver {
  readonly #deps: MessageReceiverDeps
  readonly #admission: Admission

  constructor(deps: MessageReceiverDeps) {
    this.#deps = deps
    this.#admission = new Admission(deps.random, (to, seq) => deps.sender.ping(to, seq))
  }

  /** Processes an announcement, sent to the group or to this node. */
  onHello(from: Address, hello: Hello, to: 'group' | 'us'): void {
    const { budget, comparison, forms, known, random, sender, swim } = this.#deps
    const { id, name, url, incarnation, viewDigest } = hello
    const update = known.withName({ host: from, state: alive, incarnation, meta: { id, url, left: false, name } })
    if (!forms.acceptHello(from, hello, known.get(from)?.incarnation)) return
    const chosen = to === 'us' || randomInteger(random, Math.max(1, known.liveCount)) < responsesWanted
    if (this.#isStranger(from)) {
      // The selected members inform the others.
      if (chosen) this.#consider(from, { update, wantsSync: viewDigest !== known.viewDigest })
      return
    }
    this.#learn(update, from)
    this.#notifyFaulty(from)
    const existing = swim.membership.get(from)
    if (existing !== undefined && name !== null) this.#rename(existing, name)
    if (existing !== undefined && (existing.meta.id !== id || existing.meta.url !== url)) {
      // The node was restarted within a second, or its clock was set back. A suspicion makes it outrank its earlier
      // state.
      if (budget.take('replies')) sender.update(from, { ...existing.data(), state: suspect })
    }
    if (viewDigest === known.viewDigest) return
    comparison.hasten()
    if (chosen && this.#maySendList()) swim.membership.sync([from])
  }

  /** Processes a datagram of swim from the member that advertises `from`. */
  onSwim(from: Address, bytes: Uint8Array): void {
    const { drops, forms, known } = this.#deps
    const messages = decodeSwimMessages(bytes)
    if (messages === null) {
      drops.count('malformed')
      return
    }
    this.#notifyFaulty(from)
    for (const message of messages) {
      const hasUpdate = message.event === 'update' || message.event === 'sync'
      if (hasUpdate) forms.learn(from, message.data.meta.name !== null)
      this.#onMessage(from, hasUpdate ? { ...message, data: known.withName(message.data) } : message)
    }
  }

  /**
   * Notifies a faulty member that still sends, so that it can refute. It was paused, belongs to the other half of a
   * healed partition, or has just restarted.
   */
  #notifyFaulty(address: Address): void {
    const { budget, sender, swim } = this.#deps
    const buried = swim.membership.hostToFaulty[address]
    if (buried !== undefined && budget.take('replies')) sender.update(address, buried.data())
  }

  #onMessage(from: Address, message: SwimMessage): void {
    if (message.event === 'update') this.#learn(message.data, from)
    else if (message.event === 'sync' && message.data.host !== from) this.#deps.drops.count('malformed')
    else {
      if (message.event === 'ack') this.#onAnswer(from, message.data.seq)
      if (this.#isStranger(from)) this.#onStranger(from, message)
      else this.#onMemberMessage(from, message)
    }
  }

  #onMemberMessage(from: Address, message: SwimMessage): void {
    const { broadcast, distances, known, prober, suspicions, swim } = this.#deps
    const { membership, net } = swim
    switch (message.event) {
      case 'region':
        distances.onReport(from, message.data)
        return
      case 'confirmation':
        suspicions.confirm(message.data)
        broadcast.request()
        return
      case 'sync':
        if (!known.hasRoomFor(from)) return
        if (this.#maySendList()) break
        this.#learn(message.data, from)
        return
      case 'pingreq':
        // swim would probe any address on request.
        if (membership.get(message.data.destination) === undefined) return
        prober.setTimeouts(message.data.destination)
    }
    net.emit(message.event, message.data, from)
  }

  /**
   * Corrects the name of a member after an update from a node of version 0.1.0. The incarnation does not cover names.
   */
  #rename(member: SwimMember, name: string): void {
    const { known } = this.#deps
    const view = known.get(member.host)
    if (view === undefined || member.meta.name === name) return
    member.meta = { ...member.meta, name }
    known.put({ ...view, name }, performance.now())
  }

  /** Handles a sender without a proven address. It receives nothing larger than its own message. */
  #onStranger(from: Address, message: SwimMessage): void {
    if (message.event === 'ping') this.#deps.sender.ack(from, message.data.seq)
    if (message.event === 'sync') this.#consider(from, { update: message.data, wantsSync: true })
  }

  #isStranger(address: Address): boolean {
    const { health, known } = this.#deps
    return !isLive(known.get(address)) && !this.#admission.isProven(address, health.nowMs())
  }

  #consider(address: Address, candidate: Candidate): void {
    const { health, known } = this.#deps
    if (known.hasRoomFor(address)) this.#admission.consider(address, candidate, health.nowMs())
  }

  #onAnswer(from: Address, seq: number): void {
    const { distances, health, known, onAnswer, prober } = this.#deps
    onAnswer?.(from, seq)
    const candidate = this.#admission.onAnswer(from, seq, health.nowMs())
    if (candidate !== null) this.#admit(from, candidate)
    const tookMs = distances.roundTrips.onAnswer(from, seq, performance.now())
    if (tookMs === undefined || !isLive(known.get(from))) return
    prober.onAnswer(from, tookMs)
    distances.onRoundTrip(from, tookMs)
  }

  #admit(from: Address, { update, wantsSync }: Candidate): void {
    const { sender, swim } = this.#deps
    // The proof shows that the node is alive, regardless of earlier reports.
    if (update !== null) this.#learn({ ...update, state: alive }, from)
    else sender.hello([from])
    if (wantsSync && this.#maySendList()) swim.membership.sync([from])
  }

  #maySendList(): boolean {
    const { budget, known } = this.#deps
    return budget.take('lists', Math.ceil((known.size + 1) / membersPerDatagram))
  }

  #learn(update: SwimUpdate, from: Address): void {
    const { detector, known, news, onLeft, swim } = this.#deps
    const { membership, net } = swim
    const { host, state, incarnation } = update
    if (host === membership.local.host) {
      this.#learnOfSelf(update, from)
      return
    }
    news.onRepeated(update)
    const existing = membership.get(host)
    // The common case, since each update rides on many probes. swim would ignore it too.
    if (state === alive && existing !== undefined && incarnation <= existing.incarnation) return
    if (state !== faulty && this.#isStranger(host)) {
      this.#consider(host, { update, wantsSync: false })
      return
    }
    if (!known.hasRoomFor(host)) return
    if (state === faulty && update.meta.left) onLeft(update)
    if (detector.believes(update)) net.emit('update', update)
  }

  /** Refutes what a peer says about this node, announcing each new incarnation only once. */
  #learnOfSelf(update: SwimUpdate, from: Address): void {
    const { broadcast, budget, health, known, onDeclaredDead, sender, swim } = this.#deps
    const { local } = swim.membership
    const before = local.incarnation
    swim.net.emit('update', update)
    const isRefuted = local.incarnation > before
    if (isRefuted) broadcast.add(local.data(), true)
    if (isRefuted && update.state === suspect) health.onTrouble()
    if (isRefuted && update.state === faulty) onDeclaredDead()
    if ((update.state === alive && !isRefuted) || !budget.take('replies')) return
    // An unknown peer must admit this node again.
    if (isLive(known.get(from))) sender.update(from, local.data())
    else sender.hello([from])
  }
}
