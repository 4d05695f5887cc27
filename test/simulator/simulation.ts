import { type Random, seededRandom } from '../../src/base/random.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import type { ReplicaEvent } from '../../src/replica/ports.ts'
import { EventQueue } from './event-queue.ts'
import { SimMembership } from './membership.ts'
import { type HopMs, SimNetwork } from './network.ts'
import { whyNotConverged } from './pending.ts'
import { type MachineSnapshot, type NodeOptions, SimNode } from './sim-node.ts'

export interface SimulationOptions {
  readonly seed: number
  readonly nodes: number
  /** The average latency in one direction. */
  readonly hopMs?: HopMs
  /**
   * The number of random peers that each node knows in addition to its neighbors in the ring. Default: all. For meshes
   * whose peer tables do not fit in this process.
   */
  readonly peersKnown?: number
  readonly node?: NodeOptions
  /** The command that replays the run. Default: the test with this seed. */
  readonly replay?: string
}

/** A mesh of replicas with simulated networks, disks and clocks, in one process with one event queue and one seed. */
export class Simulation {
  readonly seed: number
  readonly random: Random
  readonly queue = new EventQueue()
  readonly network: SimNetwork
  readonly membership: SimMembership
  readonly nodes: SimNode[] = []
  readonly #options: SimulationOptions
  readonly #listeners: ((node: SimNode, event: ReplicaEvent) => void)[] = []

  constructor(options: SimulationOptions) {
    this.#options = options
    this.seed = options.seed
    this.random = seededRandom(options.seed)
    this.network = new SimNetwork(this.queue, this.random, options.hopMs ?? 1)
    this.membership = new SimMembership(this.queue, this.network, this.random, () => this.nodes)
    for (let i = 0; i < options.nodes; i++) this.addNode()
    for (const node of this.nodes) node.start()
    this.membership.introduceAll(options.peersKnown)
  }

  /** Adds a machine that is off. */
  addNode(): SimNode {
    const address = `10.0.${this.nodes.length >> 8}.${this.nodes.length & 255}:7946`
    const world = { queue: this.queue, network: this.network, random: this.random }
    const node = new SimNode(address, world, this.#options.node ?? {}, (from, event) => {
      for (const listener of this.#listeners) listener(from, event)
    })
    this.nodes.push(node)
    return node
  }

  get running(): readonly SimNode[] {
    return this.nodes.filter((node) => node.isUp)
  }

  node(index: number): SimNode {
    const node = this.nodes[index]
    if (node === undefined) throw new Error(`There is no node ${index}.`)
    return node
  }

  onEvent(listener: (node: SimNode, event: ReplicaEvent) => void): void {
    this.#listeners.push(listener)
  }

  start(node: SimNode): void {
    this.membership.forget(node)
    node.start()
    this.membership.observeNode(node)
  }

  /** Lets a machine that is off continue from a copy of a machine. */
  resume(node: SimNode, { memory, disk }: MachineSnapshot): void {
    node.disk = disk.snapshot()
    node.start(memory)
    this.membership.recall(node)
  }

  crash(node: SimNode): void {
    node.crash()
    this.membership.observeNode(node)
  }

  /** Cuts every link between the groups in both directions. A node without a group keeps all its links. */
  partition(...groups: readonly (readonly SimNode[])[]): void {
    for (const from of groups) {
      for (const to of groups)
        if (from !== to) for (const a of from) for (const b of to) this.network.cut(a.address, b.address)
    }
    this.membership.observe()
  }

  heal(): void {
    this.network.mendAll()
    this.membership.observe()
  }

  /** Advances the simulated time. */
  run(durationMs: number): void {
    const untilMs = this.queue.nowMs + durationMs
    while (this.queue.step(untilMs)) {
      // Each step runs one event.
    }
  }

  /** Advances all wall clocks by `durationMs` without other events, and then passes the full hour. */
  skip(durationMs: number): void {
    for (const node of this.nodes) node.clock.step(durationMs)
    this.run(3_600_000 + 1_000)
  }

  /**
   * Runs until `reached` returns true, checking it every few simulated milliseconds. Returns the duration. Throws at
   * the deadline.
   */
  runUntil(reached: () => boolean, deadlineMs: number, why: () => string = () => ''): number {
    const startedMs = this.queue.nowMs
    while (!reached()) {
      if (this.queue.nowMs - startedMs > deadlineMs) {
        throw new Error(`Not reached within ${deadlineMs} simulated ms. ${why()}\n${this.replay()}`)
      }
      this.run(5)
    }
    return this.queue.nowMs - startedMs
  }

  /**
   * Runs until all roots are equal, which anti-entropy guarantees (invariant 2). Returns the simulated milliseconds.
   */
  converge(deadlineMs = 60_000): number {
    const tookMs = this.runUntil(
      () => this.isConverged(),
      deadlineMs,
      () => this.pending(),
    )
    this.#checkEqualMaps()
    return tookMs
  }

  isConverged(): boolean {
    const [first, ...others] = this.running
    return first === undefined || others.every((node) => node.rules.root() === first.rules.root())
  }

  /** Describes why the mesh has not converged. */
  pending(): string {
    return whyNotConverged(this)
  }

  /** Returns the instructions for a replay. */
  replay(): string {
    return `Replay: ${this.#options.replay ?? `this test, seed ${this.seed}`}`
  }

  /** Checks that equal roots mean equal maps. Equal maps give equal results for every context. */
  #checkEqualMaps(): void {
    const [first, ...others] = this.running
    if (first === undefined) return
    const expected = new Map(Array.from(first.rules.records(), (record) => [record.key, record]))
    for (const node of others) {
      const actual = [...node.rules.records()]
      if (actual.length !== expected.size || !actual.every((record) => isSame(record, expected.get(record.key))))
        throw new Error(`Equal roots, different maps at ${node.address}.\n${this.replay()}`)
    }
  }
}

function isSame(one: RegisterRecord, other: RegisterRecord | undefined): boolean {
  if (other === undefined || one.stamp !== other.stamp || one.seen !== other.seen) return false
  if (one.value === null || other.value === null) return one.value === other.value
  return Buffer.compare(one.value, other.value) === 0
}
