import { Clock, type Now } from '../../src/base/clock.ts'
import { type Random, randomHex } from '../../src/base/random.ts'
import type { RegisterChange } from '../../src/base/register.ts'
import { rulesRetention } from '../../src/catalog/audit-log/rules-retention.ts'
import { usageCollection } from '../../src/counters/usage-collection.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { noStamp, type Stamp } from '../../src/crdt/stamp.ts'
import type { GossipProfile } from '../../src/replica/gossip/gossip-profile.ts'
import type { WriteFormat } from '../../src/replica/incomplete-writes.ts'
import {
  type Address,
  type Collection,
  type CollectionEffects,
  type MeshEffects,
  type NodeId,
  noNotes,
  type Replica,
  type ReplicaEvent,
  type WriteTicket,
} from '../../src/replica/ports.ts'
import { createReplica, type ReplicaOptions } from '../../src/replica/replica.ts'
import { SimDisk } from './disk.ts'
import type { EventQueue } from './event-queue.ts'
import type { SimNetwork } from './network.ts'
import { type MemorySnapshot, ProcessMemory } from './process-memory.ts'
import { SimClock } from './sim-clock.ts'

export interface NodeOptions {
  readonly logEntriesMax?: number
  readonly logMs?: number
  /** True if the nodes have the collection `usage` in addition to the rules. */
  readonly hasUsage?: boolean
  /** Of the rules. Default: `lanProfile`. */
  readonly profile?: GossipProfile
  /** The registers that become visible together. Default: each on its own. */
  readonly format?: WriteFormat
  /** Makes even small syncs merge in steps, which take long enough for faults to strike in between. */
  readonly slowMerges?: { readonly recordsPerStep: number; readonly stepMs: number }
  /** True if other machines can continue from a copy of the memory of these nodes. */
  readonly canBeCopied?: boolean
}

/** The memory and the disk of a machine at one moment. */
export interface MachineSnapshot {
  readonly memory: MemorySnapshot
  readonly disk: SimDisk
}

/** Called with the events of a node. */
export type NodeListener = (node: SimNode, event: ReplicaEvent) => void

/** The prefix of usage keys on the disk, which contains both collections. */
const usagePrefix = 'usage:'

/** A machine: a replica with its disk and its clocks. It can lose power and restart. */
export class SimNode {
  readonly address: Address
  readonly id: NodeId
  readonly clock = new SimClock()
  disk = new SimDisk()
  /** The replica of this life, or null while the machine is off. */
  replica: Replica | null = null
  /** The duration of a sync in milliseconds. */
  syncMs = 5
  life = 0
  /** Called when a sync starts. Returns a function to call when it has ended. */
  onSync: (() => () => void) | undefined
  /** The last stamp on the disk and the wall clock at each start. */
  readonly starts: { readonly issued: Stamp; readonly wallMs: number }[] = []
  /** The stamps of all its writes. */
  readonly stamps = new Set<Stamp>()
  readonly #queue: EventQueue
  readonly #network: SimNetwork
  readonly #random: Random
  readonly #options: NodeOptions
  readonly #listener: NodeListener
  /** Appends that wait for the disk, by the name of their collection. */
  #unsynced: string[] = []
  /** The time of this life. */
  #time = this.#newTime()
  #isSyncing = false
  #memory: ProcessMemory | undefined
  /** Events that arrived during a pause, or null if the machine is not paused. */
  #backlog: (() => void)[] | null = null

  constructor(
    address: Address,
    world: { readonly queue: EventQueue; readonly network: SimNetwork; readonly random: Random },
    options: NodeOptions,
    listener: NodeListener,
  ) {
    this.address = address
    this.#queue = world.queue
    this.#network = world.network
    this.#random = world.random
    this.#options = options
    this.#listener = listener
    this.id = randomHex(world.random, 8)
  }

  get isUp(): boolean {
    return this.replica !== null
  }

  /** Returns the replica. Throws if the machine is off. */
  get running(): Replica {
    if (this.replica === null) throw new Error(`${this.address} is off.`)
    return this.replica
  }

  /** Returns the collection of the ruleset. Throws if the machine is off. */
  get rules(): Collection {
    return this.running.collection('rules')
  }

  get isPaused(): boolean {
    return this.#backlog !== null
  }

  /** Pauses the machine, except for its network card and its disk. */
  pause(): void {
    this.#backlog ??= []
  }

  resume(): void {
    const backlog = this.#backlog ?? []
    this.#backlog = null
    for (const run of backlog) run()
  }

  /** Returns the time that the node uses. */
  now(): Now {
    return this.#time.now()
  }

  /** Returns undefined if the nodes cannot be copied. */
  snapshot(): MachineSnapshot | undefined {
    return this.#memory && { memory: this.#memory.snapshot(this.now()), disk: this.disk.snapshot() }
  }

  /** Boots the machine, or continues from a copy of the memory of this machine or another one. */
  start(past?: MemorySnapshot): void {
    const life = ++this.life
    this.clock.boot(this.#queue.nowMs - (past?.now.monotonicMs ?? 0))
    this.#time = this.#newTime()
    this.#unsynced = []
    this.#isSyncing = false
    this.#backlog = null
    const effects = this.#effects(life)
    // The simulator's log contains arbitrary values instead of real entries.
    const retention = { ...rulesRetention({ ...this.#options, sha256: () => '' }), isGenuine: () => true }
    const { profile, format, slowMerges } = this.#options
    const rules = { name: 'rules', effects, retention, profile, format, recordsPerStep: slowMerges?.recordsPerStep }
    const others = this.#options.hasUsage ? [usageCollection(this.#usageEffects(life))] : []
    const { address: self, id } = this
    const options: ReplicaOptions = { self, id, random: this.#random, effects, collections: [rules, ...others] }
    this.#memory = this.#options.canBeCopied ? new ProcessMemory(options, past) : undefined
    const replica = this.#memory?.replica ?? createReplica(options)
    this.replica = replica
    if (past) this.starts.push({ issued: this.#memory?.issued ?? noStamp, wallMs: this.now().wallMs })
    else this.#load(replica)
    this.#network.attach(this.address, {
      onPacket: (from, packet) => this.#do(life, () => replica.onPacket(this.now(), from, packet)),
      onBulk: (from, frame) => this.#do(life, () => replica.onBulk(this.now(), from, frame)),
    })
  }

  #newTime(): Clock {
    const system = () => this.clock.now(this.#queue.nowMs)
    return new Clock({ monotonicMs: () => system().monotonicMs, wallMs: () => system().wallMs })
  }

  #load(replica: Replica): void {
    const { records, notes } = this.disk.load()
    const [usage, rules] = [[] as RegisterRecord[], [] as RegisterRecord[]]
    for (const record of records) {
      const { key } = record
      if (key.startsWith(usagePrefix)) usage.push({ ...record, key: key.slice(usagePrefix.length) })
      else rules.push(record)
    }
    replica.start(this.now(), { records: rules, notes })
    this.starts.push({ issued: notes.issued, wallMs: this.now().wallMs })
    if (this.#options.hasUsage) replica.collection('usage').start(this.now(), { records: usage, notes: noNotes })
  }

  /** Cuts the power. */
  crash(): void {
    this.replica = null
    this.life++
    this.#network.detach(this.address)
    this.disk.crash(this.#random)
  }

  write(changes: readonly RegisterChange[], wantAck = false): WriteTicket {
    const ticket = this.rules.write(this.now(), changes, { wantAck })
    this.stamps.add(ticket.stamp)
    return ticket
  }

  /** Runs `run` now, or after the pause. */
  whenRunning(run: () => void): void {
    this.#do(this.life, run)
  }

  /** Runs an event of this life. Drops it after a power failure, and delays it while the machine is paused. */
  #do(life: number, run: () => void): void {
    if (this.life !== life) return
    if (this.#backlog === null) run()
    else this.#backlog.push(() => this.#do(life, run))
  }

  #effects(life: number): MeshEffects & CollectionEffects {
    return {
      sendPacket: (to, packet) => this.#network.sendPacket(this.address, to, packet),
      sendBulk: (to, frame, isUrgent) => this.#network.sendBulk(this.address, to, frame, isUrgent),
      isSending: (to) => this.#network.isSending(this.address, to),
      setTimer: (timer, afterMs) => {
        const stepMs = timer.kind === 'merge' ? this.#options.slowMerges?.stepMs : undefined
        this.#queue.after(stepMs ?? afterMs, () => this.#do(life, () => this.running.onTimer(this.now(), timer)))
      },
      append: (records, notes) => {
        this.disk.append(records, notes)
        this.#unsynced.push('rules')
        this.#sync(life)
      },
      forget: (keys) => {
        this.disk.forget(keys)
        this.#sync(life)
      },
      emit: (event) => {
        if (event.type === 'clock') this.#time.correct(event)
        this.#listener(this, event)
      },
    }
  }

  #usageEffects(life: number): CollectionEffects {
    return {
      append: (records) => {
        this.disk.append(
          records.map(({ key, stamp, seen, value }) => ({ key: usagePrefix + key, stamp, seen, value })),
          null,
        )
        this.#unsynced.push('usage')
        this.#sync(life)
      },
      forget: (keys) => {
        this.disk.forget(keys.map((key) => usagePrefix + key))
        this.#sync(life)
      },
      emit: () => {},
    }
  }

  /** Groups commits: one sync at a time makes all waiting appends durable. */
  #sync(life: number): void {
    if (this.#isSyncing) return
    this.#isSyncing = true
    const onSynced = this.onSync?.()
    const synced = () => {
      onSynced?.()
      const waiting = Map.groupBy(this.#unsynced, (collection) => collection)
      this.#unsynced = []
      this.#isSyncing = false
      const error = this.disk.sync(this.#random) ? undefined : 'the simulated disk failed'
      for (const [collection, { length }] of waiting)
        this.running.collection(collection).onAppended(this.now(), length, error)
    }
    this.#queue.after(this.syncMs, () => this.#do(life, synced))
  }
}
