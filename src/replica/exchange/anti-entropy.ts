import type { Now } from '../../base/clock.ts'
import type { Progress } from '../../base/errors.ts'
import { syncsServedMax } from '../../base/limits.ts'
import type { RegisterHead, RegisterRecord } from '../../crdt/register.ts'
import { toHead } from '../../crdt/register.ts'
import type { RegisterMap } from '../../crdt/register-map.ts'
import type { CollectionDeps } from '../collection-deps.ts'
import { type DeletionHorizon, neverForgot, predates } from '../deletion-horizon.ts'
import { wireWallMs } from '../gossip/outbox.ts'
import { isOfEarlierRelease } from '../gossip/peers.ts'
import type { WriteFormat } from '../incomplete-writes.ts'
import type { Address, CollectionTimer } from '../ports.ts'
import type { SyncFrame } from '../wire/wire-fields.ts'
import { frameBytesWanted } from './record-frames.ts'
import { type Round, SyncSession } from './sync-session.ts'
import { SyncTimeout } from './sync-timeout.ts'

/** The result of a session. */
export type SyncOutcome =
  /** Each node now has everything that the other had when the session began. */
  | 'done'
  /** We only compared, or an older peer also sent parts of later changes. The next session finishes the job. */
  | 'unsettled'
  /** The peer may have deleted registers of this node, so nothing was merged. See `DeletionHorizon`. */
  | 'too-old'
  /** The peer rejected the session. */
  | 'busy'
  /** No frame arrived in time, or the peer has left the mesh. */
  | 'silent'
  /** The peer has opened another session, which continues. */
  | 'yielded'

/** How often a node that is merging tells the waiting peer that the session is still alive. */
const keepAliveMs = 1_000

export interface MergeListener {
  /** `news` are the records that have changed the local state. */
  onStep(news: readonly RegisterRecord[]): void
  onEnd(now: Now): void
}

/** The functions that sessions need from the replica. */
export interface SyncHost {
  /** Returns the records that are not damaged. */
  admit(now: Now, records: readonly RegisterRecord[]): RegisterRecord[]
  /** Merges records that need not wait for the end of the session. Returns those that changed the local state. */
  absorb(now: Now, records: readonly RegisterRecord[]): RegisterRecord[]
  /** Merges everything that the peer has and this node lacks, in several steps if it is a lot. */
  absorbAll(now: Now, records: readonly RegisterRecord[], listener: MergeListener): void
  onRoot(now: Now, from: Address, root: string): void
  /** A session has ended. `news` contains its local changes. */
  onEnd(now: Now, session: SyncSession, outcome: SyncOutcome, news: readonly RegisterRecord[]): void
}

export type AntiEntropyDeps = Omit<CollectionDeps, 'profile'> & {
  readonly horizon: DeletionHorizon
  /** Received records that are not part of the map yet. */
  readonly waiting?: RegisterMap | undefined
  /** True while a large write is partly merged, a state that peers must not copy. */
  readonly isMerging: () => boolean
  /** True for registers that a joining node receives last. See `Retention`. */
  readonly isLog?: (key: string) => boolean
  readonly revive?: WriteFormat['revive'] | undefined
}

interface Running {
  readonly session: SyncSession
  readonly news: RegisterRecord[]
  /** The roots of the peer's frames. Nodes of earlier releases send changes that they merge during the session. */
  readonly roots: Set<string>
  /** The time of the peer's `DeletionHorizon`. */
  theirHorizonMs: number
  /** True if the peer is a new node of an earlier release. */
  isEarlierNewcomer: boolean
  /** The time of the last frame of either side, by the monotonic clock. */
  activeMs: number
  /** Set once everything has arrived, and only the merge is left. */
  isComplete?: true
}

/** Runs anti-entropy sessions: at most one that this node opened, plus `syncsServedMax` that peers opened. */
export class AntiEntropy {
  readonly #deps: AntiEntropyDeps
  readonly #host: SyncHost
  #opened: Running | null = null
  /** By peer, each of which has at most one session of its own. */
  readonly #served = new Map<Address, Running>()
  readonly #timeout = new SyncTimeout()
  /** The last session that ended without an answer. A late frame shows that the link is only slow. */
  #abandoned: { readonly peer: Address; readonly id: number; readonly activeMs: number } | null = null
  /** True until this node has copied everything but the audit log from a peer. */
  #isJoining = true
  /** True if this node started without data. */
  #isNew = true

  constructor(deps: AntiEntropyDeps, host: SyncHost) {
    this.#deps = deps
    this.#host = host
  }

  /** Call it when the stored records are loaded. */
  start(): void {
    this.#isNew = this.#deps.map.isEmpty
  }

  /** True while a session is open, or a peer sends records or is about to. Another peer would send the same ones. */
  get isBusy(): boolean {
    return this.#opened !== null || this.#hasEnoughToTake() || this.#deps.isMerging()
  }

  /** True if the peer has already opened a session with us, so that we need not open one. */
  isServing(peer: Address): boolean {
    return this.#served.has(peer)
  }

  /** A peer has the same root. */
  onAgreement(): void {
    this.#isJoining = false
  }

  joining(): Progress | null {
    const sessions = [this.#opened, ...this.#served.values()].map((running) => running?.session)
    const filling = this.#isJoining ? sessions.find((session) => session?.isFilling) : undefined
    return filling ? { received: filling.received, expected: filling.received + filling.remaining } : null
  }

  /** Starts a session with a peer. Requires `isBusy` and `isServing` to be false. */
  open(now: Now, peer: Address): void {
    const { map, random } = this.#deps
    const session = new SyncSession(map, random.uint32(), peer, this.#deps)
    this.#opened = begin(now, session)
    this.#deps.counters.add('syncs_started')
    session.summarizeAll()
    this.#speak(now, this.#opened)
  }

  onFrame(now: Now, from: Address, frame: SyncFrame): void {
    // The sender learns in its next session that it is behind.
    if (frame.records.length > 0 && this.#deps.horizon.isAheadOf(frame)) return
    const running = this.#find(from, frame.session) ?? (frame.round === 0 ? this.#serve(now, from, frame) : undefined)
    if (running === undefined || running.isComplete || frame.round !== running.session.round + 1) {
      if (running !== undefined) this.#deps.counters.add('frames_dropped_stale')
      this.#takeLate(now, from, frame)
      return
    }
    const { session } = running
    if (frame.round > 0) this.#timeout.onWait(now.monotonicMs - running.activeMs)
    running.activeMs = now.monotonicMs
    session.onAnswer(now.monotonicMs)
    session.theyJoin = frame.isJoining
    session.round = frame.round
    this.#compareHorizons(now, running, frame)
    this.#deps.counters.add('sync_records_received', frame.records.length)
    const records = this.#host.admit(now, frame.records)
    if (!session.isWithholding) for (const record of this.#host.absorb(now, records)) running.news.push(record)
    session.take({ ...frame, records })
    if (frame.round <= 1) this.#host.onRoot(now, from, frame.root)
    if (!frame.done) running.roots.add(frame.root)
    if (frame.onlyLog && frame.more && !session.hasQuestions) this.#joinEarly(now, running)
    if (frame.done) this.#conclude(now, running, frame.root)
    else if (frame.goesOn) this.#armTimeout(session)
    else this.#speak(now, running)
  }

  /** A node that is behind the peer first only compares, unless it has nothing that could be in doubt. */
  #compareHorizons(now: Now, running: Running, frame: SyncFrame): void {
    const { horizon, map, peers } = this.#deps
    const { session } = running
    running.theirHorizonMs = horizon.read(now, frame)
    running.isEarlierNewcomer = frame.forgotAtWallMs === neverForgot && isOfEarlierRelease(peers.get(session.peer))
    if (running.isEarlierNewcomer) horizon.onEarlierNewcomer(now)
    if (session.isWithholding || !horizon.isBehind(running.theirHorizonMs)) return
    if (this.#findDoubtfulKeys(now, running, map.heads()).length > 0) session.withhold()
    else horizon.advanceTo(running.theirHorizonMs)
  }

  /** Returns the keys of the registers that the peer could have deleted without keeping a tombstone. */
  #findDoubtfulKeys(now: Now, { theirHorizonMs }: Running, registers: Iterable<RegisterHead>): string[] {
    // A wrong clock can have left a time in the future.
    const forgotAtWallMs = Math.min(theirHorizonMs, now.wallMs)
    return Iterator.from(registers)
      .filter((register) => predates(register, forgotAtWallMs) && !this.#deps.isLog?.(register.key))
      .map(({ key }) => key)
      .toArray()
  }

  /** Decides after a comparison whether the next session merges. */
  #judge(now: Now, running: Running): SyncOutcome {
    const { session, theirHorizonMs } = running
    const doubtful = this.#findDoubtfulKeys(now, running, session.unknownToPeer.map(toHead))
    if (doubtful.length > 0) {
      this.#deps.effects.emit({ type: 'too-old', peer: session.peer, doubtful })
      return 'too-old'
    }
    this.#deps.horizon.advanceTo(theirHorizonMs)
    return 'unsettled'
  }

  /** The session is over, perhaps because the link dropped. Keeping its late records shortens the next one. */
  #takeLate(now: Now, from: Address, frame: SyncFrame): void {
    const { session, records } = frame
    if (this.#abandoned?.peer === from && this.#abandoned.id === session) {
      this.#timeout.onWait(now.monotonicMs - this.#abandoned.activeMs)
      this.#abandoned = null
    }
    const { horizon } = this.#deps
    if (!horizon.isBehind(horizon.read(now, frame))) this.#host.absorb(now, this.#host.admit(now, records))
  }

  /**
   * Everything except the log has arrived, so a new node can evaluate. Others need the log to merge a deletion with
   * their own data, see `WriteFormat.revive`.
   */
  #joinEarly(now: Now, running: Running): void {
    const { session } = running
    if (!this.#isNew || !this.#isJoining || session.isWithholding || session.received === 0) return
    const { gathered } = session
    // The node has written or received these flags since its start.
    if (gathered.some(({ key, value }) => value === null && this.#deps.map.get(key)?.value)) return
    this.#isJoining = false
    this.#absorbAll(now, running, () => this.#emitSynced(session))
  }

  #absorbAll(now: Now, running: Running, onEnd: MergeListener['onEnd']): void {
    const onStep: MergeListener['onStep'] = (news) => {
      for (const record of news) running.news.push(record)
    }
    this.#host.absorbAll(now, running.session.gathered, { onStep, onEnd })
  }

  #emitSynced({ peer, received, sent }: SyncSession): void {
    this.#deps.effects.emit({ type: 'synced', with: peer, received, sent })
  }

  /** Call it after each step of a large merge. Peers that are waiting for our last frame would time out otherwise. */
  keepAlive(now: Now): void {
    for (const running of [this.#opened, ...this.#served.values()]) {
      if (!running?.isComplete || running.session.endedByPeer) continue
      if (now.monotonicMs - running.activeMs < keepAliveMs) continue
      running.activeMs = now.monotonicMs
      this.#send(now, running, { ...running.session.next(), done: false, more: true, onlyLog: false }, true)
    }
  }

  onBusy(now: Now, from: Address, id: number): void {
    if (this.#opened?.session.peer === from && this.#opened.session.id === id) this.#end(now, this.#opened, 'busy')
  }

  onTimeout(now: Now, { peer, session, round }: Extract<CollectionTimer, { kind: 'sync-timeout' }>): void {
    const running = this.#find(peer, session)
    if (running === undefined || running.isComplete || running.session.round !== round) return
    if (this.#deps.effects.isSending(peer)) {
      this.#armTimeout(running.session)
      return
    }
    this.#deps.counters.add('syncs_timed_out')
    this.#abandoned = { peer, id: session, activeMs: running.activeMs }
    this.#end(now, running, 'silent')
  }

  /** Ends a departed peer's sessions without waiting for their timeout. */
  onGone(now: Now, peer: Address): void {
    for (const running of this.#with(peer)) this.#end(now, running, 'silent')
  }

  #with(peer: Address): Running[] {
    return [this.#opened, this.#served.get(peer)].filter((one): one is Running => one?.session.peer === peer)
  }

  #find(peer: Address, id: number): Running | undefined {
    return this.#with(peer).find(({ session }) => session.id === id)
  }

  #serve(now: Now, from: Address, frame: SyncFrame): Running | undefined {
    // A peer only runs one session at a time, so it has either abandoned these or restarted.
    const givenUp = this.#with(from).filter((running) => running !== this.#opened || running.session.round > 0)
    // A new session would resend the records that are still in flight.
    if (givenUp.length > 0 && this.#deps.effects.isSending(from)) return this.#refuse(from, frame)
    for (const running of givenUp) this.#end(now, running, 'yielded')
    const crossing = this.#opened?.session.peer === from ? this.#opened : null
    // If both nodes open a session at once, the lower address wins.
    const isFull = this.#served.size >= syncsServedMax || (crossing !== null && this.#deps.self < from)
    if (isFull || this.#deps.isMerging() || (crossing === null && this.#hasEnoughToTake()))
      return this.#refuse(from, frame)
    const session = new SyncSession(this.#deps.map, frame.session, from, this.#deps)
    const running = begin(now, session)
    this.#served.set(from, running)
    this.#deps.counters.add('syncs_served')
    if (crossing !== null) this.#end(now, crossing, 'yielded')
    return running
  }

  #refuse(from: Address, { session }: SyncFrame): undefined {
    this.#deps.counters.add('syncs_refused')
    this.#deps.outbox.sendFrame(from, { kind: 'busy', session })
  }

  #isFilling(): boolean {
    if (this.#opened?.session.isFilling) return true
    for (const { session } of this.#served.values()) if (session.isFilling) return true
    return false
  }

  /** After downtime, every peer would send us the same data, so take it from one at a time. */
  #hasEnoughToTake(): boolean {
    const isInTouch = this.#opened !== null || this.#served.size > 0
    return this.#isFilling() || (isInTouch && this.#deps.map.isEmpty)
  }

  #speak(now: Now, running: Running): void {
    const { session } = running
    session.onSpeak(now.monotonicMs)
    for (let room = session.roundBytes; ; ) {
      const bytes = Math.min(frameBytesWanted, room)
      const said = session.next(bytes)
      if (said.done) break
      room -= bytes
      // Peers merge one frame while the next is on its way.
      const goesOn = room > 0 && session.hasOnlyRecords
      this.#send(now, running, said, goesOn)
      if (goesOn) continue
      this.#armTimeout(session)
      return
    }
    this.#conclude(now, running)
  }

  #send(
    now: Now,
    running: Running,
    said: Round,
    goesOn: boolean,
    forgotAtWallMs = this.#horizonToSend(now, running),
  ): void {
    const { session } = running
    this.#deps.counters.add('sync_records_sent', said.records.length)
    this.#deps.outbox.sendFrame(session.peer, {
      kind: 'sync',
      session: session.id,
      round: ++session.round,
      root: said.done ? this.#deps.map.root() : session.state.root,
      wallMs: wireWallMs(now),
      forgotAtWallMs,
      ...said,
      goesOn,
      isJoining: this.#isJoining,
    })
  }

  #horizonToSend(now: Now, { isEarlierNewcomer }: Running): number {
    return this.#deps.horizon.toWire(now, isEarlierNewcomer)
  }

  #armTimeout({ id, peer, round }: SyncSession): void {
    this.#deps.effects.setTimer({ kind: 'sync-timeout', peer, session: id, round }, this.#timeout.ms)
  }

  /** Merges what has arrived, and ends the session. `theirRoot` is set if the peer has sent the last frame. */
  #conclude(startedAt: Now, running: Running, theirRoot?: string): void {
    const { map, counters, horizon } = this.#deps
    const { session, roots } = running
    const isSettled = map.root() === session.state.root
    const forgotAtWallMs = this.#horizonToSend(startedAt, running)
    session.endedByPeer = theirRoot !== undefined
    running.isComplete = true
    map.release(session.state)
    const end = (now: Now, outcome: SyncOutcome) => {
      this.#end(now, running, outcome)
      // The last frame tells the peer that this node has merged its records.
      if (!session.endedByPeer && !session.isWithholding)
        this.#send(now, running, session.next(), false, forgotAtWallMs)
    }
    if (roots.size > 1) end(startedAt, 'unsettled')
    else if (session.isWithholding) end(startedAt, this.#judge(startedAt, running))
    else
      this.#absorbAll(startedAt, running, (now) => {
        this.#isJoining = false
        counters.add('syncs_completed')
        horizon.advanceTo(running.theirHorizonMs)
        this.#emitSynced(session)
        // The peer has left or started over during the merge.
        if (this.#find(session.peer, session.id) !== running) return
        // Without other changes meanwhile, the peer has the same as this node. After a long merge, there is no telling.
        const [lastRoot = ''] = roots
        if (now === startedAt) this.#host.onRoot(now, session.peer, theirRoot ?? (isSettled ? map.root() : lastRoot))
        end(now, 'done')
      })
  }

  #end(now: Now, running: Running, outcome: SyncOutcome): void {
    const { session, news } = running
    this.#deps.map.release(session.state)
    if (running === this.#opened) this.#opened = null
    else this.#served.delete(session.peer)
    this.#host.onEnd(now, session, outcome, news)
  }
}

function begin(now: Now, session: SyncSession): Running {
  session.startedMs = now.monotonicMs
  return { session, news: [], roots: new Set(), theirHorizonMs: 0, isEarlierNewcomer: false, activeMs: now.monotonicMs }
}
