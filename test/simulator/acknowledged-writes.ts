import { type RegisterChange, stampToWallMs } from '../../src/base/register.ts'
import { leadMsMax, plausibleWallMsMin } from '../../src/crdt/hybrid-clock.ts'
import { compareRecords } from '../../src/crdt/merge.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { RegisterMap } from '../../src/crdt/register-map.ts'
import { noStamp, type Stamp } from '../../src/crdt/stamp.ts'
import type { ReplicaEvent, WriteTicket } from '../../src/replica/ports.ts'
import { IssuedStamps } from './issued-stamps.ts'
import { SimClock } from './sim-clock.ts'
import type { SimNode } from './sim-node.ts'
import type { Simulation } from './simulation.ts'

export interface Pending {
  readonly changes: readonly RegisterChange[]
  readonly life: number
  /** True for a write over a stamp more than a day ahead. Its stamp applies only to itself. */
  readonly isAstray: boolean
}

/**
 * Records the guarantees given to writers and checks them. A failed check throws an error with the command that replays
 * the run.
 */
export class AcknowledgedWrites {
  readonly counters = { acknowledged: 0, refused: 0, excused: 0, conflicts: 0 }
  readonly #simulation: Simulation
  /** The newest acknowledged write of each register. */
  readonly #acknowledged = new Map<string, Stamp>()
  readonly #pending = new Map<SimNode, Map<number, Pending>>()
  /** Pending writes that a copied memory contains. */
  readonly #copied = new Map<SimNode, readonly Pending[]>()
  readonly #issued = new IssuedStamps()
  /** The registers that each life of a node has shown. */
  readonly #shown = new Map<SimNode, { readonly life: number; readonly records: Map<string, RegisterRecord> }>()

  constructor(simulation: Simulation) {
    this.#simulation = simulation
    simulation.onEvent((node, event) => this.#onEvent(node, event))
  }

  /** Writes at the node and tracks the write until it is complete. */
  write(node: SimNode, changes: readonly RegisterChange[], wantAck = false): WriteTicket {
    const seen = changes.map(({ key }) => node.rules.get(key)?.stamp ?? noStamp)
    const ticket = node.write(changes, wantAck)
    this.#demand(
      seen.every((stamp) => stamp < ticket.stamp),
      `${node.address} stamped a write below what it had seen`,
    )
    const issued = this.#issued.last(node)
    const { wallMs } = node.now()
    // A node whose wall clock is certainly wrong trusts its last stamp, and the true time that it saw before.
    const trueMs = SimClock.epochWallMs + this.#simulation.queue.nowMs
    const latestMs = wallMs >= plausibleWallMsMin ? wallMs : Math.max(trueMs, stampToWallMs(issued ?? noStamp))
    const isAstray = (stamp: Stamp) => stampToWallMs(stamp) > latestMs + leadMsMax
    this.#demand(issued !== null, `${node.address} restarted without the last stamp that it had acknowledged`)
    this.#demand(
      ticket.stamp > (issued ?? noStamp),
      `the stamps of ${node.address} do not grow: ${ticket.stamp} after ${issued}`,
    )
    const pending = this.#pending.get(node) ?? new Map<number, Pending>()
    this.#pending.set(node, pending)
    // A write also replaces earlier ones that are not visible yet.
    const isOverAstray =
      seen.some(isAstray) ||
      [...pending.values(), ...(this.#copied.get(node) ?? [])].some(
        (one) => one.isAstray && one.changes.some(({ key }) => changes.some((own) => own.key === key)),
      )
    this.#demand(
      !isAstray(ticket.stamp) || isOverAstray,
      `${node.address} issued ${ticket.stamp}, more than a day ahead of its clock, over nothing that is`,
    )
    this.#issued.add(node, ticket.stamp, isAstray(ticket.stamp))
    pending.set(ticket.id, { changes, life: node.life, isAstray: isAstray(ticket.stamp) })
    return ticket
  }

  /** Handles a power failure. Writes that the node had not acknowledged may be lost. */
  onCrash(node: SimNode): void {
    this.#pending.delete(node)
    this.#copied.delete(node)
  }

  /** Returns the writes that a copy of the memory contains, for `onResumed`. */
  pendingAt(node: SimNode): readonly Pending[] {
    return [...(this.#pending.get(node)?.values() ?? []), ...(this.#copied.get(node) ?? [])]
  }

  onResumed(node: SimNode, pending: readonly Pending[]): void {
    this.#copied.set(node, pending)
  }

  /** Called before a disk loses data. Excuses the loss of writes that no other disk has. */
  beforeDiskLoss(node: SimNode): void {
    this.#issued.forget(node)
    const others = this.#simulation.nodes.filter((other) => other !== node).map((other) => other.disk.durable())
    for (const [key, stamp] of this.#acknowledged) {
      if (others.some((disk) => (disk.get(key) ?? noStamp) >= stamp)) continue
      this.#acknowledged.delete(key)
      this.counters.excused++
    }
  }

  /** Called when a node has left in order and its disk is deleted. Excuses nothing if a peer has everything. */
  onLeft(node: SimNode, hasHandedOver: boolean): void {
    if (hasHandedOver) this.#issued.forget(node)
    else this.beforeDiskLoss(node)
  }

  /** Invariant 5: after any crash, each acknowledged write or a newer one is on some disk. */
  checkDurable(): void {
    const disks = this.#simulation.nodes.map((node) => node.disk.durable())
    for (const [key, stamp] of this.#acknowledged) {
      const kept = disks.some((disk) => (disk.get(key) ?? noStamp) >= stamp)
      this.#demand(kept, `the acknowledged write ${stamp} of ${key} is on no disk`)
    }
  }

  /**
   * Invariants 2, 3 and 6 on a converged mesh: no acknowledged write is missing, and no deleted register has returned.
   */
  checkVisible(): void {
    for (const node of this.#simulation.running) {
      for (const [key, stamp] of this.#acknowledged) {
        const held = node.rules.get(key)
        this.#demand((held?.stamp ?? noStamp) >= stamp, `${node.address} holds ${held?.stamp} of ${key}, not ${stamp}`)
      }
      this.checkDigest(node)
    }
  }

  /** Invariant 3: the incremental digest equals a newly calculated one. */
  checkDigest(node: SimNode): void {
    const rebuilt = new RegisterMap()
    for (const record of node.rules.records()) rebuilt.merge(record)
    this.#demand(rebuilt.root() === node.rules.root(), `the digest of ${node.address} is not that of its registers`)
  }

  #onEvent(node: SimNode, event: ReplicaEvent): void {
    if (event.type === 'changed') this.#onChanged(node, event.keys)
    if (event.type === 'written') this.#onWritten(node, event.id, event.stamp)
    if (event.type === 'refused') {
      this.#pending.get(node)?.delete(event.id)
      this.counters.refused++
    }
    if (event.type === 'conflict') this.counters.conflicts++
  }

  /** Checks that the stamp of a register only increases until the register expires. */
  #onChanged(node: SimNode, keys: readonly string[]): void {
    const held = this.#shown.get(node)
    const shown = held?.life === node.life ? held : { life: node.life, records: new Map<string, RegisterRecord>() }
    this.#shown.set(node, shown)
    for (const key of keys) {
      const record = node.rules.get(key)
      if (record === undefined) {
        shown.records.delete(key)
        continue
      }
      const before = shown.records.get(key)
      // Merges that write a value again can give two records the same stamp.
      const isNewer = before === undefined || compareRecords(record, before) > 0
      this.#demand(isNewer, `${node.address} went from ${before?.stamp} of ${key} to ${record.stamp}`)
      if (isNewer) shown.records.set(key, record)
    }
  }

  #onWritten(node: SimNode, id: number, stamp: Stamp): void {
    const pending = this.#pending.get(node)?.get(id)
    if (pending === undefined) return
    this.#pending.get(node)?.delete(id)
    this.counters.acknowledged++
    this.#issued.onAcknowledged(node, stamp)
    for (const { key } of pending.changes) {
      const visible = node.rules.get(key)?.stamp ?? noStamp
      this.#demand(visible >= stamp, `${node.address} does not show ${key} of ${stamp}, which it acknowledged`)
      const stored = node.disk.durable().get(key) ?? noStamp
      this.#demand(stored >= stamp, `${node.address} has ${key} of ${stamp} not on its disk, which it acknowledged`)
      const before = this.#acknowledged.get(key) ?? noStamp
      if (stamp > before) this.#acknowledged.set(key, stamp)
    }
  }

  #demand(holds: boolean, what: string): void {
    if (!holds)
      throw new Error(`${what}, at ${Math.round(this.#simulation.queue.nowMs)} ms.\n${this.#simulation.replay()}`)
  }
}
