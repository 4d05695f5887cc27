import { pino } from 'pino'
import { sumPercentage } from '../../src/authoring/releases/plan.ts'
import { FlagsError } from '../../src/base/errors.ts'
import { randomInteger, sample } from '../../src/base/random.ts'
import type { CatalogCore } from '../../src/catalog/catalog.ts'
import { writeFormat } from '../../src/catalog/writes/write-format.ts'
import type { RegisterRecord } from '../../src/crdt/register.ts'
import { findAssignment } from '../../src/evaluation/compile/serve/split.ts'
import type { Flag, Rollout } from '../../src/evaluation/model/model.ts'
import { createPausePatch } from '../../src/evaluation/model/pending-steps.ts'
import { findDefaultRollout } from '../../src/evaluation/model/served.ts'
import type { Experiments } from '../../src/features/experiments/index.ts'
import { experiments } from '../../src/features/experiments/index.ts'
import { releasesFeature } from '../../src/features/releases/index.ts'
import type { Usage } from '../../src/features/usage/model/usage.ts'
import { compression } from '../../src/node/compression.ts'
import type { NodeServices } from '../../src/node/feature.ts'
import { changeBy, writeAs } from '../support/write-as.ts'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import { type FaultName, Faults } from './faults.ts'
import { networkFaults } from './network-faults.ts'
import { advance, finished, SimCatalogs } from './sim-catalogs.ts'
import type { SimNode } from './sim-node.ts'
import { Simulation } from './simulation.ts'

const tickMs = 100
const keys = ['a', 'b', 'c', 'd', 'e', 'f']
const waitingSteps = { variation: 'on', percentages: [20, 30, 40, 50, 60, 70, 80, 100], everyMs: 20_000, minUsers: 12 }
/** Nodes write with clocks that are slightly wrong. */
const clockSlackMs = 4_000
const faultNames = [
  ...Object.keys(networkFaults),
  'crash',
  'power loss',
  'pause',
  'clock step',
  'clock jump of an hour',
] as FaultName[]
const actor = { id: 'ada', name: 'ada', from: 'test' }

const percentageIn = (flag: Flag) => sumPercentage(findDefaultRollout(flag, 'default')?.weights ?? [], 'on')

/** Releases with users and people at all nodes. Throws if a node takes a step that it may not take. */
export class Releases {
  readonly counters = { steps: 0, interventions: 0 }
  readonly #simulation: Simulation
  readonly #catalogs: SimCatalogs
  readonly #features = new Map<SimNode, Pick<Experiments, 'observer'> & { checkRollouts(): Promise<void> }>()
  /** The counters of all nodes, and the listeners of each. */
  readonly #counts = new Map<string, RegisterRecord>()
  readonly #listeners = new Map<SimNode, ((register: RegisterRecord) => void)[]>()
  /** What has really happened in each step, by key and percentage. */
  readonly #steps = new Map<string, { readonly startMs: number; users: number }>()
  /** The flags that a person has begun to pause or stop, with the percentage of the confirmed write. */
  readonly #ended = new Map<string, number | undefined>()
  readonly #areReplacements: boolean
  #users = 0

  constructor(simulation: Simulation, areReplacements = false) {
    this.#areReplacements = areReplacements
    this.#simulation = simulation
    this.#catalogs = new SimCatalogs(simulation, { onLoaded: (node, catalog) => this.#equip(node, catalog) })
    simulation.onEvent((node, event) => this.#catalogs.loaded(node)?.onReplicaEvent(event))
  }

  async begin(): Promise<void> {
    const { flags } = this.#catalogs.of(this.#simulation.node(0))
    const weights = [
      { variation: 'on', weight: 2_000 },
      { variation: 'off', weight: 8_000 },
    ]
    for (const key of keys) {
      const flag = { key, enabled: true, fallthrough: { rollout: { weights, waitingSteps } } }
      await finished(this.#simulation, flags.create('default', flag, writeAs(actor)))
    }
  }

  async run(durationMs: number, hasPeople: boolean): Promise<void> {
    const { random } = this.#simulation
    for (let atMs = 0; atMs < durationMs; atMs += tickMs) {
      for (const node of this.#simulation.running.filter(({ isPaused }) => !isPaused)) {
        for (const flag of this.#catalogs.of(node).ruleset.flags('default')) {
          const step = this.#checkStep(flag)
          // Some releases wait for their interval, and others for their users.
          if (randomInteger(random, 5 + 10 * keys.indexOf(flag.key)) === 0 && this.#visit(node, flag)) step.users++
        }
        if (atMs % 1_000 === 0) await this.#features.get(node)?.checkRollouts()
        if (hasPeople && randomInteger(random, 600) === 0)
          void this.intervene(node, sample(random, keys.slice(1), 1)[0] ?? '')
      }
      await advance(this.#simulation, tickMs)
    }
  }

  /** Checks that the changes of people have stayed, and that the release without them is complete. */
  async finish(): Promise<void> {
    const leadMs = Math.max(...this.#simulation.running.map((node) => node.rules.stampLeadMs(node.now())))
    await this.run(300_000, false)
    for (const node of this.#simulation.running) {
      // After a write with a clock that was ahead, a step lasts until the other clocks reach that time.
      const isDelayed = leadMs > clockSlackMs
      for (const [key, expected] of [...this.#ended, ['a', isDelayed ? undefined : 100] as const]) {
        const actual = percentageIn(this.#catalogs.of(node).flags.get('default', key) as Flag)
        if (expected !== undefined && actual !== expected) this.#fail(`${key} has ${actual}% instead of ${expected}%.`)
      }
    }
  }

  percentages(key: string): readonly number[] {
    return this.#simulation.running.map((node) =>
      percentageIn(this.#catalogs.of(node).flags.get('default', key) as Flag),
    )
  }

  /** Returns the authors of the changes that the history marks as overwritten. */
  overwritten(key: string): ReadonlySet<string> {
    const entries = this.#catalogs.of(this.#simulation.node(0)).flags.history('default', key)
    return new Set(entries.filter(({ conflict }) => conflict).map((entry) => entry.actor.id))
  }

  #checkStep(flag: Flag) {
    const { percentages, everyMs, minUsers } = waitingSteps
    const percentage = percentageIn(flag)
    const { nowMs } = this.#simulation.queue
    return this.#steps.getOrInsertComputed(`${flag.key} ${percentage}`, (name) => {
      const before = this.#steps.get(`${flag.key} ${percentages[percentages.indexOf(percentage) - 1]}`)
      if (percentage !== percentages[0]) {
        this.counters.steps++
        if (!before || before.users < minUsers || nowMs - before.startMs < everyMs - clockSlackMs)
          this.#fail(`The step ${name} began at ${nowMs} ms, after ${JSON.stringify(before)}.`)
      }
      return { startMs: nowMs, users: 0 }
    })
  }

  /** Returns true if a new user gets the feature. */
  #visit(node: SimNode, { key }: Flag): boolean {
    const compiled = this.#catalogs.of(node).ruleset.find('default', 'default', key)
    const [context, { wallMs }] = [{ targetingKey: `user-${this.#users++}` }, node.now()]
    const assignment = compiled && findAssignment(compiled.evaluate(context, wallMs), context, wallMs)
    if (assignment) this.#features.get(node)?.observer?.served(compiled, assignment, wallMs)
    return assignment?.variation === 'on'
  }

  /** Pauses or stops a release, in the turn of the node. */
  async intervene(node: SimNode, key: string): Promise<void> {
    if (this.#ended.has(key)) return
    this.#ended.set(key, undefined)
    const { flags, write } = this.#catalogs.of(node)
    try {
      await write({ ...changeBy(actor), hold: true }, async (options) => {
        const flag = flags.get('default', key) as Flag
        const rollout = findDefaultRollout(flag, 'default') as Rollout
        const patch = keys.indexOf(key) % 2 === 0 ? { enabled: false } : createPausePatch(rollout, rollout.weights)
        await flags.patch('default', key, patch, options)
        this.#ended.set(key, percentageIn(flag))
        this.counters.interventions++
      })
    } catch (error) {
      if (!(error instanceof FlagsError)) throw error
      this.#ended.delete(key)
    }
  }

  /** Counts reach all nodes immediately, also in a partition, so that only the rules of a step can prevent it. */
  #equip(node: SimNode, catalog: CatalogCore): void {
    const { rules, life } = node
    const listeners: ((register: RegisterRecord) => void)[] = []
    this.#listeners.set(node, listeners)
    const publish = (_now: unknown, registers: readonly RegisterRecord[]) => {
      for (const register of registers) {
        this.#counts.set(register.key, register)
        for (const listener of [...this.#listeners.values()].flat()) listener(register)
      }
    }
    const services = {
      catalog,
      config: { name: node.address },
      logger: pino({ level: 'silent' }),
      now: () => node.now(),
      counters: { get: (key: string) => this.#counts.get(key), publish },
      counting: {
        newRun: () => `${node.id}${life}`,
        add: () => undefined,
        checkRun: () => undefined,
        listen: listeners.push.bind(listeners),
      },
      rank: () => rules.peers().filter(({ address }) => address < node.address).length,
      // A replacement node has never heard of the nodes that it cannot reach.
      outOfReach: () => (this.#areReplacements ? 0 : this.#simulation.nodes.length - 1 - rules.peers().length),
      rules,
      isStarting: () => false,
      peersMissNodes: async () => false,
    }
    const measured = experiments(services as unknown as NodeServices, {} as Usage)
    this.#features.set(node, { ...measured, ...releasesFeature(services as unknown as NodeServices, measured) })
    for (const register of this.#counts.values()) for (const listener of listeners) listener(register)
  }

  #fail(reason: string): never {
    throw new Error(`${reason}\n${this.#simulation.replay()}`)
  }
}

/** Simulates releases with waiting steps, during partitions, crashes, wrong clocks and the changes of people. */
export async function runReleaseChaos(seed: number, nodes: number, durationMs: number) {
  const replay = `npm run sim -- --releases --seed ${seed} --nodes ${nodes} --minutes ${durationMs / 60_000}`
  const simulation = new Simulation({ seed, nodes, replay, node: { format: writeFormat(compression) } })
  const releases = new Releases(simulation)
  await releases.begin()
  simulation.converge()
  // Steps need a complete mesh, so faults come in waves.
  for (let atMs = 0; atMs < durationMs; atMs += 20_000) {
    const faults = new Faults(simulation, new AcknowledgedWrites(simulation), faultNames)
    await releases.run(12_000, true)
    faults.stop()
    await releases.run(8_000, true)
  }
  await releases.finish()
  return releases.counters
}
