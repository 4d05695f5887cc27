import { type Random, randomHex, seededRandom } from '../../src/base/random.ts'
import { decodeHello } from '../../src/mesh/discovery/hello.ts'
import { SwimMembership } from '../../src/mesh/membership/swim-membership.ts'
import { Drops } from '../../src/mesh/transport/drops.ts'
import type { Address, MemberEvent, MemberState } from '../../src/replica/ports.ts'
import { EventQueue } from './event-queue.ts'
import { type HopMs, SimNetwork } from './network.ts'
import { costMs, Processor } from './processor.ts'
import { inVirtualTime } from './virtual-time.ts'

/** One life of a member, until it crashes or leaves. */
export interface SwimLife {
  readonly membership: SwimMembership
  readonly id: string
  readonly events: (MemberEvent & { readonly atMs: number })[]
}

export interface SwimMachine {
  readonly address: Address
  readonly processor: Processor
  /** null while the machine is off. */
  life: SwimLife | null
}

export interface SwimSimulationOptions {
  readonly seed: number
  readonly nodes: number
  /** Number of nodes with the setting for slow networks. Default: 0. */
  readonly slowNodes?: number
  /** The average latency in one direction. Default: 1 ms. */
  readonly hopMs?: HopMs
  /** The slowness of all processors at the start. Default: 0. See `Processor`. */
  readonly slowness?: number
  /** The membership of another release. */
  readonly implementation?: typeof SwimMembership
  /** The command that replays the run. Default: the test with this seed. */
  readonly replay?: string
}

/** The interval of multicast announcements. As in discovery, two members per second send one. */
const announceGapMs = 500
/** The wall clock in seconds at the start of the run. Incarnations start with it. */
const epochSeconds = 1_760_000_000

/**
 * The real membership, including npm swim, in simulated time on a simulated network. Only its sockets, timers, clock
 * and randomness are replaced. The same seed gives the same run.
 */
export class SwimSimulation {
  readonly queue = new EventQueue()
  readonly random: Random
  readonly network: SimNetwork
  readonly machines: readonly SwimMachine[]
  readonly #replay: string
  readonly #slowNodes: number
  readonly #implementation: typeof SwimMembership
  /** The machine whose code is running. Its timers wait for its processor. */
  #current: SwimMachine | undefined

  constructor(options: SwimSimulationOptions) {
    const { seed, nodes, slowNodes = 0, hopMs = 1, slowness = 0, replay = `this test, seed ${seed}` } = options
    this.#implementation = options.implementation ?? SwimMembership
    this.#slowNodes = slowNodes
    this.#replay = replay
    this.random = seededRandom(seed)
    this.network = new SimNetwork(this.queue, this.random, hopMs)
    this.machines = Array.from({ length: nodes }, (_, i) => ({
      address: `10.0.${i >> 8}.${i & 255}:7946`,
      processor: new Processor(this.queue),
      life: null,
    }))
    this.slowDown(slowness)
    for (const machine of this.machines) this.start(machine)
    this.#announceSometime()
  }

  get running(): readonly SwimMachine[] {
    return this.machines.filter(({ life }) => life !== null)
  }

  /** Advances the simulated time. */
  run(durationMs: number): void {
    const untilMs = this.queue.nowMs + durationMs
    this.#inVirtualTime(undefined, () => {
      while (this.queue.step(untilMs)) {
        // Each step runs one event.
      }
    })
  }

  /** Runs until `reached` returns true. Returns the duration. Throws at the deadline. */
  runUntil(what: string, reached: () => boolean, deadlineMs = 60_000): number {
    const startedMs = this.queue.nowMs
    while (!reached()) {
      if (this.queue.nowMs - startedMs > deadlineMs)
        throw new Error(`Not within ${deadlineMs} simulated ms: ${what}.\n${this.#views()}\nReplay: ${this.#replay}`)
      this.run(Math.max(20, this.machines.length / 2))
    }
    return this.queue.nowMs - startedMs
  }

  /** Starts the machine with a new id. It announces itself. */
  start(machine: SwimMachine): void {
    this.#inVirtualTime(machine, () => {
      const { address } = machine
      const id = randomHex(this.random, 8)
      const isOurs = () => machine.life === life
      const drops = new Drops()
      const send = (channel: string) => (to: Address, bytes: Uint8Array) => {
        machine.processor.spend(costMs.sent)
        if (isOurs()) this.network.sendPacket(port(channel, address), port(channel, to), bytes)
      }
      const membership = new this.#implementation({
        id,
        name: '',
        address,
        incarnation: Math.floor(epochSeconds + this.queue.nowMs / 1_000),
        slowNetwork: this.machines.indexOf(machine) < this.#slowNodes,
        random: this.random,
        drops,
        sendSwim: send(swim),
        sendHello: send(hello),
        announce: () => isOurs() && this.#announce(machine),
      })
      const life: SwimLife = { membership, id, events: [] }
      machine.life = life
      membership.onMember((event) => life.events.push({ ...event, atMs: this.queue.nowMs }))
      this.#attach(machine, life)
      membership.start(urlOf(address))
      this.#announce(machine)
    })
  }

  /** Sets the slowness of processors, by default of all. */
  slowDown(slowness: number, machines = this.machines): void {
    for (const { processor } of machines) processor.slowness = slowness
  }

  /** Returns how often running members have declared another one dead. */
  deaths(): number {
    return this.running.reduce(
      (sum, { life }) => sum + (life?.events.filter(({ type }) => type === 'down').length ?? 0),
      0,
    )
  }

  /** Cuts the power without notifying other members. */
  crash(machine: SwimMachine): void {
    const { life } = machine
    machine.life = null
    for (const channel of channels) this.network.detach(port(channel, machine.address))
    // Stops its timers. The network drops its goodbye.
    this.#inVirtualTime(machine, () => void life?.membership.leave())
  }

  /** Leaves the mesh with a goodbye. */
  leave(machine: SwimMachine): void {
    this.#inVirtualTime(machine, () => void machine.life?.membership.leave())
    machine.life = null
  }

  /** Blocks all traffic from `from` to `to`. The other direction keeps working. */
  cut(from: SwimMachine, to: SwimMachine): void {
    for (const channel of channels) this.network.cut(port(channel, from.address), port(channel, to.address))
  }

  /** Cuts every link between two groups in both directions. */
  partition(left: readonly SwimMachine[], right: readonly SwimMachine[]): void {
    for (const a of left) {
      for (const b of right) {
        this.cut(a, b)
        this.cut(b, a)
      }
    }
  }

  /**
   * Returns the state in which the observer sees the current life of the subject, or the subject's address if it is
   * off.
   */
  seen(observer: SwimMachine, subject: SwimMachine): MemberState | undefined {
    const view = observer.life?.membership.find(subject.address)
    return subject.life !== null && view?.id !== subject.life.id ? undefined : view?.state
  }

  /** Returns true if every running machine considers exactly the running ones alive. */
  isAgreed(): boolean {
    return this.running.every((observer) =>
      this.machines.every((subject) => {
        if (subject === observer) return true
        const state = this.seen(observer, subject)
        return subject.life === null ? state !== 'alive' && state !== 'suspect' : state === 'alive'
      }),
    )
  }

  #inVirtualTime(machine: SwimMachine | undefined, run: () => void): void {
    const after = (delayMs: number, fire: () => void) => {
      const owner = this.#current as SwimMachine
      this.queue.after(delayMs, () => owner.processor.onTimer(() => this.#runOn(owner, fire)))
    }
    inVirtualTime(this.queue, this.random, () => this.#runOn(machine, run), after)
  }

  #runOn(machine: SwimMachine | undefined, run: () => void): void {
    const outer = this.#current
    this.#current = machine
    run()
    this.#current = outer
  }

  #attach(machine: SwimMachine, life: SwimLife): void {
    const { address, processor } = machine
    const { membership } = life
    const hears = (channel: string, onPacket: (from: Address, bytes: Uint8Array) => void) => {
      const take = (from: Address, bytes: Uint8Array) =>
        processor.onDatagram(bytes.length, () => {
          if (machine.life === life) this.#runOn(machine, () => onPacket(from.slice(channel.length), bytes))
        })
      this.network.attach(port(channel, address), { onPacket: take, onBulk: () => undefined })
    }
    const hearsHello = (channel: string, to: 'us' | 'group') =>
      hears(channel, (from, bytes) => {
        const decoded = decodeHello(bytes)
        if (decoded !== null) membership.onHello(from, decoded, to)
      })
    hears(swim, (from, bytes) => membership.onSwim(from, bytes))
    hearsHello(hello, 'us')
    hearsHello(group, 'group')
  }

  /** Simulates discovery: two announcements per second, each from a random machine. */
  #announceSometime(): void {
    this.queue.after(announceGapMs, () => {
      const { running } = this
      const machine = running[this.random.uint32() % Math.max(1, running.length)]
      if (machine !== undefined) this.#announce(machine)
      this.#announceSometime()
    })
  }

  #announce({ address, life }: SwimMachine): void {
    if (life === null) return
    const announcement = life.membership.hello()
    for (const to of this.machines) {
      if (to.address === address) continue
      this.network.sendPacket(port(group, address), port(group, to.address), announcement)
    }
  }

  #views(): string {
    const views = this.running.slice(0, 20).map((observer) => {
      const others = this.machines.filter((subject) => subject !== observer)
      return `${observer.address}: ${others.map((subject) => this.seen(observer, subject) ?? 'unknown').join(' ')}`
    })
    return views.join('\n')
  }
}

/** Prefixes that separate the kinds of datagrams on the simulated network. */
const [swim, hello, group] = ['', 'hello ', 'group ']
const channels = [swim, hello, group]

function port(channel: string, address: Address): Address {
  return `${channel}${address}`
}

function urlOf(address: Address): string {
  return `http://${address.replace('7946', '8080')}`
}
