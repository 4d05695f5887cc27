import type { Now } from '../../base/clock.ts'
import { FlagsError } from '../../base/errors.ts'
import { peerWaitMs, turnWaitMs } from '../../base/limits.ts'
import { isLogKey, isRestrictionKey, isStopKey, partName } from '../../base/register-keys.ts'
import { RunningClock } from '../../base/running-clock.ts'
import type { Stamp } from '../../crdt/stamp.ts'
import type { Collection } from '../../replica/ports.ts'
import { PlanOutdated } from './replanner.ts'
import type { Reservations } from './reservations.ts'
import { identifyResource } from './write-format.ts'
import type { Turn, WriteTurns } from './write-turns.ts'

/** A long import would never finish while peers keep changing its flags, so it finally proceeds with a warning. */
const replansMax = 2
const catchUpCheckMs = 50
const reservationCheckMs = 250
/** Less than the 60 seconds that common proxies wait for a response. */
const reservationWaitMs = 30_000
const environmentKey = /^(?:environment|inheriting)\|/

export interface WriteFenceDeps {
  readonly turns: WriteTurns
  readonly collection: Pick<Collection, 'fault' | 'get' | 'isOutdated' | 'silentPeers'>
  readonly reservations: Pick<Reservations, 'cover' | 'hasAny'>
  /** See `RulesetUpdater`. */
  readonly feed: { activation(): Promise<void> | undefined; isActive(registerKey: string): boolean }
  readonly now: () => Now
  readonly delay: (ms: number) => Promise<void>
}

/** The write has to leave the queue and wait for `catchUp`. */
export class NodeBehind extends Error {}

/**
 * Keeps one write from overwriting what other nodes have written, even if this node is slow, paused or behind.
 * Invariants:
 * 1. The write stores only in a turn. If it has lost one, it waits for the next.
 * 2. It starts over if a peer has changed its resources since it read them.
 * 3. It does not replace a resource while this node lacks a newer version.
 * 4. Wherever these cannot be enforced, `ranInOrder` says so.
 */
export class WriteFence {
  readonly #deps: WriteFenceDeps
  readonly #catchUpClock = new RunningClock(catchUpCheckMs)
  #turn: Turn | undefined
  /** The registers that peers have changed since the attempt began. */
  #peerChanges: (readonly string[])[] = []
  #wasActivating = false
  #registerKeys: readonly string[] = []
  /** The stamp of a large write, whose resources are reserved at the peers. */
  #reservedStamp: Stamp | undefined
  #replans = 0
  #stores = 0
  #isInOrder = true

  constructor(deps: WriteFenceDeps) {
    this.#deps = deps
  }

  get isUnanimous(): boolean {
    return this.#turn?.isUnanimous === true
  }

  /** Returns false if the write has to call `takeTurn` first. */
  extendTurn(): boolean {
    return this.#turn?.extend() === true
  }

  async takeTurn(): Promise<void> {
    if (this.#stores > 0) this.#isInOrder = false
    this.#turn = await this.#deps.turns.take()
  }

  /** True if the write has to call `checkReservations` before it stores. */
  get hasReservations(): boolean {
    return this.#stores === 0 && this.#deps.reservations.hasAny
  }

  /** Throws if a peer's large write to the same resources is on its way. */
  async checkReservations(registerKeys: readonly string[]): Promise<void> {
    this.#registerKeys = registerKeys
    if (await this.#deps.reservations.cover(registerKeys)) throw new NodeBehind()
  }

  beforeRead(): void {
    this.#peerChanges = []
    this.#wasActivating = this.#deps.feed.activation() !== undefined
  }

  onPeerChange(registerKeys: readonly string[]): void {
    this.#peerChanges.push(registerKeys)
  }

  /** Throws if the write has to start over, which it can only do before its first store. */
  beforeStore(registerKeys: readonly string[]): void {
    this.#registerKeys = registerKeys
    const changed = this.#listPeerEdits()
    const [isBehind, conflicts] = [this.#isBehind(), this.#conflictsWith(changed)]
    if (this.#stores === 0) {
      if (isBehind) throw new NodeBehind()
      if (changed.some((key) => isRestrictionKey(key) || environmentKey.test(key))) throw new PlanOutdated()
      if (conflicts && this.#replans++ < replansMax) throw new PlanOutdated()
    }
    if (isBehind || conflicts) this.#isInOrder = false
  }

  /** Throws NOT_READY if peers have replaced the whole write while the disk was storing it, so a retry is safe. */
  afterStore(stamp: Stamp, isReserved: boolean): void {
    const isUndisturbed = isReserved && this.#stores === 0 && !this.#sharesResource(this.#listPeerEdits())
    this.#reservedStamp = isUndisturbed ? stamp : undefined
    if (this.#stores++ > 0 || this.#peerChanges.length === 0) return
    const written = this.#registerKeys.filter((key) => !isLogKey(key))
    // A switch-off may have replaced a switch, and a retry must not undo that.
    const isReplaced = (key: string) => !isSwitch(key) && this.#deps.collection.get(key)?.stamp !== stamp
    if (written.length > 0 && written.every(isReplaced) && !this.extendTurn())
      throw refusal('This node was too slow, and another node changed the same data first.')
  }

  /** Gives up the turn and waits for the newer version. Throws NOT_READY if it does not arrive. */
  async catchUp(): Promise<void> {
    const { collection, reservations, delay, now } = this.#deps
    const clock = this.#catchUpClock
    this.#turn?.end()
    await awaitLargeWrite(this.#deps, () => reservations.cover(this.#registerKeys))
    do {
      if (collection.fault(now()) === 'behind' || clock.nowMs >= turnWaitMs)
        throw refusal('Another node has a newer version, which has not reached this node.')
      await delay(clock.tickMs)
      await this.#deps.feed.activation()
      clock.tick()
    } while (this.#isBehind())
  }

  /** False if the write can conflict with one at another node. Call it before `end`. */
  ranInOrder(): boolean {
    const { collection, now } = this.#deps
    const wasKept = this.extendTurn() || this.#stores === 0 || this.#hasReservationHeld()
    const reachesAll = this.isUnanimous && collection.silentPeers(peerWaitMs).length === 0
    return this.#isInOrder && wasKept && reachesAll && collection.fault(now()) !== 'behind'
  }

  end(): void {
    this.#turn?.end()
  }

  /** A large write outlasts its turn, which only matters if a peer has changed one of its own resources. */
  #hasReservationHeld(): boolean {
    const stamp = this.#reservedStamp
    const isIntact = (key: string) => isLogKey(key) || this.#deps.collection.get(key)?.stamp === stamp
    return stamp !== undefined && this.#registerKeys.every(isIntact)
  }

  #listPeerEdits(): readonly string[] {
    return this.#peerChanges.flat().filter((key) => !isLogKey(key) && !isSwitch(key))
  }

  #isBehind(): boolean {
    const { collection, feed } = this.#deps
    const isPreparing = expectsLargeWrite(this.#deps) && !this.#registerKeys.every((key) => feed.isActive(key))
    return isPreparing || collection.isOutdated(this.#registerKeys)
  }

  #conflictsWith(changed: readonly string[]): boolean {
    const { collection, feed } = this.#deps
    if (this.#wasActivating && feed.activation() === undefined) return true
    // The write can refer to a deleted flag or segment, or depend on a revoked key.
    const hasDeletion = changed.some((key) => collection.get(key)?.value === null)
    return hasDeletion || this.#sharesResource(changed)
  }

  #sharesResource(changed: readonly string[]): boolean {
    if (changed.length === 0) return false
    const resources = new Set(changed.map((key) => identifyResource(key) ?? key))
    return this.#registerKeys.some((key) => resources.has(identifyResource(key) ?? key))
  }
}

/** True while a large write is on its way here, or being prepared. */
export function expectsLargeWrite({ reservations, feed }: WriteFenceDeps): boolean {
  return reservations.hasAny || feed.activation() !== undefined
}

/** Throws NOT_READY if the write does not arrive in time. */
export async function awaitLargeWrite(
  { collection, delay, now }: WriteFenceDeps,
  isPending: () => Promise<boolean> | boolean,
): Promise<void> {
  const deadlineMs = now().monotonicMs + reservationWaitMs
  while (await isPending()) {
    if (collection.fault(now()) === 'behind' || now().monotonicMs > deadlineMs)
      throw refusal('A large change is still being replicated, and may affect this one.')
    await delay(reservationCheckMs)
  }
}

/** Stops settle the conflicts between switches when they are merged. */
function isSwitch(registerKey: string): boolean {
  return isStopKey(registerKey) || partName(registerKey).startsWith('switch|')
}

function refusal(reason: string): FlagsError {
  return new FlagsError('NOT_READY', `${reason} The write had no effect. Retry, or use another node.`, {
    retryAfterSeconds: 1,
  })
}
