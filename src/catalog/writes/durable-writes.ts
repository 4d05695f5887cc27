import type { Now } from '../../base/clock.ts'
import type { RegisterChange } from '../../base/register.ts'
import type { Stamp } from '../../crdt/stamp.ts'
import type { Collection, ReplicaEvent } from '../../replica/ports.ts'
import { DiskWaits } from './disk-waits.ts'
import type { AckRequest, Replication } from './write-options.ts'

/** A write that is visible and on the disk of this node. */
export interface DurableWrite {
  readonly stamp: Stamp
  /** Resolves when the requested number of peers have the write on disk, or after the timeout. */
  readonly replication: Promise<Replication>
}

/** Converts tickets and events of the replica to promises. */
export interface DurableWrites {
  /**
   * Resolves when the write is visible and on the disk of this node. `ack` sets the number of peers for
   * `DurableWrite.spread`. Throws WRITE_UNCONFIRMED or STORAGE_UNAVAILABLE: see `DiskWaits`.
   */
  write(changes: readonly RegisterChange[], ack?: AckRequest): Promise<DurableWrite>
  /**
   * Throws STORAGE_UNAVAILABLE while a write is overdue. Work that pauses between reading and writing calls it first,
   * because the overdue write could take effect during the pause.
   */
  check(): void
  /**
   * Returns the nodes that have the current state, for a write without changes. Throws STORAGE_UNAVAILABLE while a
   * write is overdue.
   */
  writeNothing(): Promise<Replication>
  onEvent(event: ReplicaEvent): void
}

export interface DurableWritesDeps {
  readonly collection: Collection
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

export function createDurableWrites({ collection, now, delay }: DurableWritesDeps): DurableWrites {
  const disk = new DiskWaits(delay)
  const acks = new Map<Stamp, Awaited>()

  async function awaitPeers(stamp: Stamp, ack: AckRequest, wanted: number): Promise<ReadonlyMap<string, number>> {
    const by = new Map<string, number>()
    const reached = new Promise<void>((resolve) => acks.set(stamp, { by, wanted, reached: resolve }))
    if (wanted > 0) await Promise.race([reached, delay(ack.timeoutMs)])
    acks.delete(stamp)
    return by
  }

  return {
    check: () => disk.check(),

    writeNothing() {
      disk.check()
      const peers = collection.peers()
      const root = collection.root()
      // Peers with an equal root have all earlier writes, also a write that this request repeats.
      const equal = peers.filter((peer) => peer.root === root).length
      return Promise.resolve({ replicated: { nodes: 1 + equal, of: 1 + peers.length } })
    },

    async write(changes, ack) {
      disk.check()
      const alive = collection.peers().length + 1
      const begun = now()
      const since = (monotonicMs: number) => Math.round(monotonicMs - begun.monotonicMs)
      const ticket = collection.write(begun, changes, { wantAck: ack !== undefined })
      const bytes = changes.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
      const stored = disk.wait(ticket.id, bytes)
      // Starts before the disk confirms, because a fast peer can be first.
      const wanted = ack ? peersWanted(ack.ack, alive) : 0
      const peers = ack ? awaitPeers(ticket.stamp, ack, wanted) : Promise.resolve(new Map<string, number>())
      await stored
      const here = since(now().monotonicMs)
      const replication = peers.then((by): Replication => {
        const there = [...by].map(([address, atMs]) => [address, since(atMs)] as const)
        const replicated = { nodes: 1 + there.length, of: Math.max(alive, 1) }
        if (there.length < wanted) ack?.onTimeout?.(replicated)
        return { stamp: ticket.stamp, replicated, tookMs: { here, peers: Object.fromEntries(there) } }
      })
      return { stamp: ticket.stamp, replication }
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

/** Returns the number of other nodes that must have the write: one, enough for a majority of all nodes, or all. */
function peersWanted(ack: AckRequest['ack'], alive: number): number {
  if (ack === 'one') return Math.min(1, alive - 1)
  return ack === 'all' ? alive - 1 : Math.floor(alive / 2)
}
