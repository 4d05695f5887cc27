import { FlagsError } from '../../src/base/errors.ts'
import { peerWaitMs, turnWaitMs } from '../../src/base/limits.ts'
import { randomInteger, sample } from '../../src/base/random.ts'
import type { ReplicaEvent } from '../../src/replica/ports.ts'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import { type FaultName, Faults } from './faults.ts'
import { networkFaults } from './network-faults.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'

const key = 'counter'
const stepMs = 10
/** For the timer that ends a wait, and for the disk. */
const slackMs = 100
const faultNames = [...Object.keys(networkFaults), 'crash', 'power loss', 'pause', 'disk errors'] as FaultName[]

/** A request that adds 1 to the counter. */
interface Increment {
  readonly id: number
  readonly life: number
  /** Time until the present wait must end. It does not pass while the machine is paused. */
  remainingMs: number
}

/** Callers that read a counter and write it back, one at each node. Throws if one waits beyond its limit. */
export class Increments {
  readonly counters = { written: 0, missedTurns: 0, incomplete: 0 }
  readonly #simulation: Simulation
  readonly #open = new Map<SimNode, Increment>()
  /** Effects must not call the replica, so each step processes them. */
  readonly #events: [SimNode, ReplicaEvent][] = []
  #lastId = 0
  #isExact = false

  constructor(simulation: Simulation) {
    this.#simulation = simulation
    simulation.onEvent((node, event) => {
      if (event.type === 'served') this.#checkServed(node, event)
      if (['turn', 'served', 'refused'].includes(event.type)) this.#events.push([node, event])
    })
  }

  /** Starts requests for this time, and waits for their ends. */
  run(durationMs: number): void {
    const { random } = this.#simulation
    for (let atMs = 0; atMs < durationMs || this.#open.size > 0; atMs += stepMs) {
      if (atMs < durationMs)
        for (const node of sample(random, this.#simulation.running, randomInteger(random, 3))) this.#request(node)
      this.#simulation.run(stepMs)
      for (const [node, increment] of this.#open) {
        if (node.life !== increment.life) this.#open.delete(node)
        else if (!node.isPaused) increment.remainingMs -= stepMs
        if (increment.remainingMs < 0) this.#fail(`A write at ${node.address} waits beyond its limit.`)
      }
      for (const [node, event] of this.#events.splice(0)) this.#onEvent(node, event)
    }
  }

  /** Runs requests, and throws unless every node has each of them at its response, and none is lost. */
  runExactly(durationMs: number): void {
    const lost = this.counters.written - readCounter(this.#simulation.running[0] as SimNode)
    this.#isExact = true
    this.run(durationMs)
    this.#isExact = false
    const expected = this.counters.written - lost
    const counts = this.#simulation.running.map(readCounter)
    if (counts.some((count) => count !== expected)) this.#fail(`The nodes count ${counts} instead of ${expected}.`)
  }

  #request(node: SimNode): void {
    if (node.isPaused || this.#open.has(node)) return
    const id = ++this.#lastId
    this.#open.set(node, { id, life: node.life, remainingMs: turnWaitMs + slackMs })
    node.rules.requestTurn(node.now(), id)
  }

  #onEvent(node: SimNode, event: ReplicaEvent): void {
    const increment = this.#open.get(node)
    if (!increment) return
    if (node.isPaused) this.#events.push([node, event])
    else if (event.type === 'turn') {
      if (!event.isGranted) this.counters.missedTurns++
      this.#write(node, increment)
    } else this.#end(node, increment)
  }

  #write(node: SimNode, increment: Increment): void {
    increment.remainingMs = peerWaitMs + slackMs
    const value = Buffer.from(String(readCounter(node) + 1))
    try {
      node.rules.write(node.now(), [{ key, value }], { servedWithinMs: peerWaitMs })
    } catch (error) {
      if (!(error instanceof FlagsError)) throw error
      this.#end(node, increment)
    }
  }

  #end(node: SimNode, { id }: Increment): void {
    this.#open.delete(node)
    node.rules.endTurn(node.now(), id)
  }

  #checkServed(writer: SimNode, { name, lacking }: Extract<ReplicaEvent, { type: 'served' }>): void {
    this.counters.written++
    if (lacking.length > 0) this.counters.incomplete++
    if (!this.#isExact) return
    const behind = this.#simulation.running.find((node) => (node.rules.get(key)?.stamp ?? '') < name)
    if (behind) this.#fail(`${writer.address} has answered a write that ${behind.address} lacks.`)
  }

  #fail(reason: string): never {
    throw new Error(`${reason}\n${this.#simulation.replay()}`)
  }
}

function readCounter(node: SimNode): number {
  return Number(Buffer.from(node.rules.get(key)?.value ?? []).toString())
}

/**
 * Simulates turns during crashes, pauses and all faults of the network, in which every write must end in time. After
 * that, no write may be lost, although the network still drops, repeats and reorders packets.
 */
export function runTurnChaos(seed: number, nodes: number, durationMs: number) {
  const replay = `npm run sim -- --turns --seed ${seed} --nodes ${nodes} --minutes ${durationMs / 60_000}`
  const simulation = new Simulation({ seed, nodes, replay, hopMs: seed % 2 === 0 ? 1 : 20 })
  const increments = new Increments(simulation)
  const faults = new Faults(simulation, new AcknowledgedWrites(simulation), faultNames)
  simulation.queue.after(durationMs, () => faults.stop())
  increments.run(durationMs)
  // The members find each other again.
  simulation.run(30_000)
  simulation.converge()
  Object.assign(simulation.network.faults, { lossRate: 0.1, repeatRate: 0.2, delayRate: 0.2, delayMsMax: 200 })
  increments.runExactly(durationMs / 2)
  return { struck: faults.struck, ...increments.counters }
}
