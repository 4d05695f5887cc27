import type { Now } from '../../base/clock.ts'
import { peerWaitMs, registersAtOnceMax } from '../../base/limits.ts'
import type { RegisterChange } from '../../base/register.ts'
import { isRestrictionKey } from '../../base/register-keys.ts'
import type { Stamp } from '../../crdt/stamp.ts'
import type { Collection, ReplicaEvent } from '../../replica/ports.ts'
import { DiskWaits } from './disk-waits.ts'
import type { Reservations } from './reservations.ts'
import type { ServingPeers } from './serving-peers.ts'
import type { AckRequest, Replication, WriteOptions } from './write-options.ts'

/** Default time to wait for the disks of peers. */
const diskAckMs = 500
/** Extra time for slow peers to fetch and compile a large write. A new flag has four registers. */
const peerWaitMsPerRegister = 1
/** Time that a freeze or protection waits for an import that a peer is already storing. */
const restrictionWaitMs = 30_000

/** A write that is visible and on the disk of this node. */
export interface DurableWrite {
  readonly stamp: Stamp
  /** Resolves when the peers have the write as `AckRequest` describes, or after the timeout. */
  readonly replication: Promise<Replication>
}

type StoreOptions = Pick<WriteOptions, 'ack' | 'checkDeadline' | 'slot'>

/** Turns the replica's tickets and events into promises. */
export interface DurableWrites {
  /**
   * Resolves when the write is visible and on the disk of this node. Throws WRITE_UNCONFIRMED or STORAGE_UNAVAILABLE:
   * see `DiskWaits`.
   */
  write(changes: readonly RegisterChange[], options: StoreOptions): Promise<DurableWrite>
  /**
   * Throws STORAGE_UNAVAILABLE while a write is overdue. The queue calls it before each write, because the
   * overdue one could take effect at any time.
   */
  check(): void
  /**
   * For a write that changes nothing, returns the nodes that have the current state. It may be a retry of a write in
   * progress, so it waits for those. Throws STORAGE_UNAVAILABLE while a write is overdue.
   */
  writeNothing(options: StoreOptions): Promise<Replication>
  /** True while a large write has passed the policies, but not all nodes serve it yet. */
  isStoringLarge(): boolean
  onEvent(event: ReplicaEvent): void
}

export interface DurableWritesDeps {
  readonly collection: Collection
  readonly reservations: Pick<Reservations, 'cancel' | 'reserve'>
  readonly servingPeers: ServingPeers
  readonly now: () => Now
  /** Resolves after the given number of milliseconds. */
  readonly delay: (ms: number) => Promise<void>
}

/** The progress of a dry run. */
export const nothingWritten: Promise<Replication> = Promise.resolve({ replicated: { nodes: 1, of: 1 } })

interface Awaited {
  /** Monotonic time of the confirmation, by the address of the peer. */
  readonly by: Map<string, number>
  readonly wanted: number
  readonly reached: () => void
}

export function createDurableWrites(deps: DurableWritesDeps): DurableWrites {
  const { collection, reservations, servingPeers, now, delay } = deps
  const disk = new DiskWaits(delay)
  const acks = new Map<Stamp, Awaited>()
  const largeWrites = new Set<Stamp>()

  async function awaitDisks(stamp: Stamp, ack: AckRequest, wanted: number): Promise<ReadonlyMap<string, number>> {
    const by = new Map<string, number>()
    if (wanted === 0) return by
    const reached = new Promise<void>((resolve) => acks.set(stamp, { by, wanted, reached: resolve }))
    await Promise.race([reached, delay(ack.timeoutMs ?? diskAckMs)])
    acks.delete(stamp)
    return by
  }

  /** Without `stamp`, `served` covers all writes in progress. */
  async function awaitServing(served: Promise<readonly string[]>, ack: AckRequest, stamp?: Stamp): Promise<void> {
    const timeout = ack.timeoutMs === undefined ? [] : [delay(ack.timeoutMs).then(() => servingPeers.lacking(stamp))]
    const lacking = await Promise.race([served, ...timeout])
    if (lacking.length > 0) ack.onLacking?.(lacking)
  }

  /** Peers with an equal root have all earlier writes. */
  function countEqualNodes(): Replication {
    const peers = collection.peers()
    const root = collection.root()
    const equal = peers.filter((peer) => peer.root === root).length
    return { replicated: { nodes: 1 + equal, of: 1 + peers.length } }
  }

  return {
    check: () => disk.check(),
    isStoringLarge: () => largeWrites.size > 0,

    writeNothing({ ack = {}, slot }) {
      disk.check()
      if (slot.fence) slot.beforeGivingUp()
      if (ack.ack === 'none') return Promise.resolve(countEqualNodes())
      return slot.waitAfterwards(awaitServing(servingPeers.awaitAllWrites(), ack).then(countEqualNodes))
    },

    async write(changes, { ack = {}, checkDeadline, slot }) {
      const { fence } = slot
      do {
        if (fence?.extendTurn() === false) await fence.takeTurn()
        if (fence?.hasReservations) await fence.checkReservations(changes.map(({ key }) => key))
      } while (fence?.extendTurn() === false)
      disk.check()
      const begun = now()
      checkDeadline?.()
      slot.beforeStore(changes)
      const alive = collection.peers().length + 1
      const since = (monotonicMs: number) => Math.round(monotonicMs - begun.monotonicMs)
      const wanted = disksWanted(ack.ack, alive)
      const isAwaited = ack.ack !== 'none' && alive > 1
      // A caller that asks for some nodes does not extend the wait for all of them.
      const asksForSome = ack.ack === 'one' || ack.ack === 'majority'
      const requestedMs = asksForSome ? 0 : (ack.timeoutMs ?? 0)
      const restricts = changes.some(({ key, value }) => value !== null && isRestrictionKey(key))
      const limitMs = Math.max(
        requestedMs,
        restricts ? restrictionWaitMs : peerWaitMs + changes.length * peerWaitMsPerRegister,
      )
      const options = { wantAck: wanted > 0, servedWithinMs: isAwaited ? limitMs : undefined }
      const { id, stamp } = collection.write(begun, changes, options)
      const isReserved = alive > 1 && changes.length > registersAtOnceMax
      if (isReserved) reservations.reserve(stamp, changes)
      const bytes = changes.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
      // Start listening before the write is visible here, because a fast peer can confirm first.
      const onDisks = awaitDisks(stamp, ack, wanted)
      const served = isAwaited ? servingPeers.awaitWrite(stamp) : undefined
      // A freeze is not in force while peers are still activating an earlier write.
      const allServed = restricts ? servingPeers.awaitAllWrites() : undefined
      if (served && changes.length > registersAtOnceMax) {
        largeWrites.add(stamp)
        void served.then(() => largeWrites.delete(stamp))
      }
      try {
        await disk.wait(id, bytes)
      } catch (error) {
        servingPeers.cancel(stamp)
        reservations.cancel(stamp)
        throw error
      }
      fence?.afterStore(stamp, isReserved)
      ack.onStored?.()
      const here = since(now().monotonicMs)
      const serving = served && (allServed ? awaitServing(allServed, ack) : awaitServing(served, ack, stamp))
      const replication = Promise.all([onDisks, serving]).then(([by]): Replication => {
        const there = [...by].map(([address, atMs]) => [address, since(atMs)] as const)
        const replicated = { nodes: 1 + there.length, of: alive }
        if (there.length < wanted) ack.onTimeout?.(replicated)
        return { stamp, replicated, tookMs: { here, peers: Object.fromEntries(there) } }
      })
      return { stamp, replication: slot.waitAfterwards(replication) }
    },

    onEvent(event) {
      if (event.type === 'appended') disk.onProgress()
      else if (event.type === 'changed' && event.write !== undefined) disk.onStored(event.write)
      else if (event.type === 'written') disk.onVisible(event.id)
      else if (event.type === 'refused') disk.onRefused(event.id, event.reason)
      else if (event.type === 'acknowledged') {
        const waiting = acks.get(event.stamp)
        if (waiting && !waiting.by.has(event.by)) waiting.by.set(event.by, now().monotonicMs)
        if (waiting && waiting.by.size >= waiting.wanted) waiting.reached()
      }
    },
  }
}

/** Returns how many peers must store the write. A majority is counted among live nodes only. */
function disksWanted(ack: AckRequest['ack'], alive: number): number {
  if (ack === 'one') return Math.min(1, alive - 1)
  if (ack === 'majority') return Math.floor(alive / 2)
  return ack === 'all' ? alive - 1 : 0
}
