import { setTimeout as delay } from 'node:timers/promises'
import { sample, seededRandom } from '../../src/base/random.ts'
import { ask, convergence } from '../../test/support/cluster/api.ts'
import { VirtualNetwork } from '../../test/support/cluster/virtual-network.ts'
import { AcknowledgedWrites } from './acknowledged-writes.ts'
import type { ChaosOptions } from './arguments.ts'
import { Cluster, type Life } from './cluster.ts'
import { Evaluators } from './evaluators.ts'
import { falsePositives } from './false-positives.ts'
import type { Fault } from './faults.ts'
import { Followers } from './followers.ts'
import { Impact } from './impact.ts'
import { Imports } from './imports.ts'
import { Switches } from './switches.ts'
import { type Row, rowOf } from './table.ts'
import { Writers } from './writers.ts'

export interface ChaosReport {
  readonly rows: readonly Row[]
  /** Names of the faults that this machine does not support. */
  readonly skipped: readonly string[]
  /** The violated guarantees, one sentence each. */
  readonly broken: readonly string[]
}

/** The baseline: the nodes under load before the first strike. */
const calm = 'none'
const calmMs = 5_000
/** Pause between strikes, so that the effects of one do not count for the next. */
const breathMs = 1_500
const agreementDeadlineMs = 60_000

/** Runs the whole chaos test. Rejects if the mesh does not start. `say` receives progress lines. */
export async function runChaos(
  options: ChaosOptions,
  wired: boolean,
  say: (line: string) => void,
): Promise<ChaosReport> {
  const cluster = new Cluster(options.nodes, wired ? VirtualNetwork.create(options.nodes) : null)
  process.once('exit', () => cluster.close())
  await Promise.all(cluster.nodes.map((node) => cluster.start(node)))
  await convergence(processes(cluster))
  say(`${options.nodes} nodes agree`)
  const run = new Run(cluster, options, say)
  await run.start()
  const tried = options.faults.filter(({ needsNetwork }) => wired || !needsNetwork)
  const skipped = options.faults.filter((fault) => !tried.includes(fault)).map(({ name }) => name)
  const broken = await run.strikeAll(tried)
  return { rows: run.rows([calm, ...tried.map(({ name }) => name)]), skipped, broken }
}

class Run {
  readonly #cluster: Cluster
  readonly #options: ChaosOptions
  readonly #say: (line: string) => void
  readonly #acknowledgedWrites = new AcknowledgedWrites()
  readonly #writers: Writers
  readonly #evaluators: Evaluators
  readonly #followers: Followers
  readonly #imports: Imports
  readonly #switches: Switches
  readonly #all: Impact[] = []
  readonly #broken: string[] = []
  #current = new Impact(calm, Date.now())

  constructor(cluster: Cluster, options: ChaosOptions, say: (line: string) => void) {
    this.#cluster = cluster
    this.#options = options
    this.#say = say
    this.#writers = new Writers(cluster, this.#acknowledgedWrites, seededRandom(options.seed + 1))
    this.#evaluators = new Evaluators(
      cluster,
      this.#acknowledgedWrites,
      seededRandom(options.seed + 2),
      () => this.#current,
    )
    this.#followers = new Followers(cluster)
    this.#switches = new Switches(cluster, seededRandom(options.seed + 4))
    this.#imports = new Imports(cluster, seededRandom(options.seed + 3), (sentence) => {
      this.#current.mixtures.push(sentence)
    })
  }

  /** Starts the load and observes it for a while without a fault. */
  async start(): Promise<void> {
    await this.#writers.start()
    await this.#switches.start()
    await convergence(processes(this.#cluster))
    this.#evaluators.start()
    await this.#followers.start()
    this.#imports.start()
    this.#switches.resume()
    await this.#under(calm, async () => {
      await delay(calmMs)
      return { what: `${calmMs / 1_000} s`, endedMs: performance.now(), startingMs: 0 }
    })
  }

  /**
   * Injects all faults in random order, round after round, until the time is up, but at least once. Stops early if the
   * nodes do not converge. Returns the violated guarantees.
   */
  async strikeAll(faults: readonly Fault[]): Promise<readonly string[]> {
    const random = seededRandom(this.#options.seed)
    const endMs = performance.now() + this.#options.minutes * 60_000
    for (let round = 0; faults.length > 0 && (round === 0 || performance.now() < endMs); round++) {
      for (const fault of sample(random, faults, faults.length)) {
        if (round > 0 && performance.now() >= endMs) break
        await this.#under(fault.name, () => fault.strike(this.#cluster, random))
        if (this.#current.rootsEqualMs === null) return this.#finish()
      }
    }
    return this.#finish()
  }

  rows(faults: readonly string[]): readonly Row[] {
    return faults.map((name) =>
      rowOf(
        name,
        this.#all.filter(({ fault }) => fault === name),
      ),
    )
  }

  async #under(name: string, strike: () => ReturnType<Fault['strike']>): Promise<void> {
    const impact = new Impact(name, Date.now())
    this.#current = impact
    this.#all.push(impact)
    const before = this.#acknowledgedWrites.acknowledged
    try {
      const { what, endedMs, startingMs } = await strike()
      impact.startingMs = startingMs
      await this.#agree(impact, endedMs)
      await this.#followers.agree()
      impact.lost = await this.#lostAt(this.#cluster.nodes[0] as number)
      impact.switchOffs = await this.#switches.check()
      this.#switches.resume()
      this.#writers.resume()
      this.#imports.resume()
      await delay(breathMs)
      impact.acknowledged = this.#acknowledgedWrites.acknowledged - before
      this.#tell(impact, what)
    } catch (error) {
      this.#broken.push(`${name}: ${error instanceof Error ? error.message : String(error)}`)
      this.#say(this.#broken.at(-1) as string)
    }
  }

  /** Pauses the writes until all roots are equal, because nodes are comparable only without changes. */
  async #agree(impact: Impact, endedMs: number): Promise<void> {
    await Promise.all([this.#writers.rest(), this.#imports.rest(), this.#switches.rest()])
    const restedMs = performance.now()
    while (!this.#evaluators.agreeSince(restedMs)) {
      if (performance.now() - restedMs > agreementDeadlineMs) throw new Error('the nodes did not agree again')
      await delay(5)
    }
    impact.rootsEqualMs = performance.now() - endedMs
  }

  async #lostAt(node: number): Promise<readonly string[]> {
    const life = this.#cluster.serving(node) as Life
    const response = await ask(life.process, 'GET', '/export')
    if (response?.status !== 200) throw new Error(`node ${node} does not export`)
    const flags = response.body.flags as { key: string; variations: Record<string, unknown> }[]
    return this.#acknowledgedWrites.newlyLost(new Map(flags.map(({ key, variations }) => [key, variations.now])))
  }

  async #finish(): Promise<readonly string[]> {
    await Promise.all([this.#writers.rest(), this.#imports.rest(), this.#switches.rest()])
    this.#writers.stop()
    this.#imports.stop()
    this.#switches.stop()
    this.#evaluators.stop()
    await this.#followers.stop()
    for (const node of this.#cluster.nodes) {
      if (this.#cluster.serving(node) === null) continue
      const lost = await this.#lostAt(node)
      if (lost.length > 0) this.#broken.push(`node ${node} lacks at the end: ${lost.slice(0, 5).join(', ')}`)
    }
    for (const { by, of, atWallMs } of falsePositives(this.#cluster.lives, this.#cluster.cuts)) {
      const during = this.#all.findLast(({ fromWallMs }) => fromWallMs <= atWallMs)
      if (during === undefined) continue
      during.declaredDead++
      const afterS = ((atWallMs - during.fromWallMs) / 1_000).toFixed(1)
      this.#say(`${during.fault}: node ${by} declared node ${of} dead, ${afterS} s after the strike began`)
    }
    for (const { fault, failures, lost, mixtures, switchOffs } of this.#all) {
      for (const key of switchOffs.lost.slice(0, 5)) this.#broken.push(`${fault}: lost the switch-off of ${key}`)
      for (const mixture of mixtures.slice(0, 5)) this.#broken.push(`${fault}: ${mixture}`)
      for (const failure of failures.slice(0, 5)) this.#broken.push(`${fault}: an evaluation failed at ${failure}`)
      if (lost.length > 0)
        this.#broken.push(`${fault}: lost ${lost.length} acknowledged writes: ${lost.slice(0, 5).join(', ')}`)
    }
    return this.#broken
  }

  #tell({ fault, evaluations, failures, older, behindMsMax, rootsEqualMs, lost }: Impact, what: string): void {
    this.#say(
      `${fault}: ${what}; ${evaluations} evaluations, ${failures.length} failed, ${older} from an older ruleset ` +
        `(behind by at most ${Math.round(behindMsMax)} ms); roots equal after ${Math.round(rootsEqualMs ?? 0)} ms; ${lost.length} writes lost`,
    )
  }
}

function processes(cluster: Cluster) {
  return cluster.nodes.flatMap((node) => cluster.serving(node)?.process ?? [])
}
