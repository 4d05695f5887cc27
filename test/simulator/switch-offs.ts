import { FlagsError } from '../../src/base/errors.ts'
import { randomFraction, randomInteger, sample } from '../../src/base/random.ts'
import type { RegisterChange } from '../../src/base/register.ts'
import type { CatalogCore } from '../../src/catalog/catalog.ts'
import { withoutProvenance } from '../../src/catalog/model/resource-change.ts'
import type { WriteOptions } from '../../src/catalog/ports.ts'
import type { WriteWork } from '../../src/catalog/writes/write-queue.ts'
import type { Collection } from '../../src/replica/ports.ts'
import { changeBy, writeAs } from '../support/write-as.ts'
import { withoutStops } from './earlier-release.ts'
import { finished, SimCatalogs } from './sim-catalogs.ts'
import type { SimNode } from './sim-node.ts'
import type { Simulation } from './simulation.ts'

const namespace = 'default'
const environments = ['default', 'production'] as const
const actor = { id: 'sim', name: 'sim', from: '' }
/** Most writes wait for no peer, which makes more of them concurrent. */
const direct = { ...writeAs(actor), ack: { ack: 'none' } } as const
/** Few changes of many flags, because a later request to turn a flag on hides an earlier fault. */
const flagCount = 12
const changedAtOnce = 3

const fileOf = (key: string) => ({ key, enabled: true, environments: { production: { enabled: true } } })
const patchOf = (environment: string, enabled: boolean) =>
  environment === 'default' ? { enabled } : { environments: { [environment]: { enabled } } }
/** All keys of a flag start with its first one. */
const flagOf = (key: string) => key.replace('-renamed', '')

interface Request {
  readonly key: string
  readonly kind: 'off' | 'hold' | 'on' | 'import' | 'other'
  readonly environments: readonly string[]
  /** The stamps at its node before it waited for the turn. It has not seen what arrived later. */
  readonly knownStamps?: ReadonlySet<string>
}

interface Write extends Request {
  readonly stamp: string
  readonly registers: readonly string[]
  readonly isEarlier: boolean
  /** The writes of this flag that its node had, and those that they had seen. */
  readonly seen: ReadonlySet<Write>
  /** The highest stamp of the registers of this flag that its node had. */
  readonly replaced: string
}

export interface Releases {
  /** True for the nodes that act like commit 8042f97a. */
  isEarlier(node: SimNode): boolean
  /** True to apply the promise to the switch-offs of these nodes too, which they cannot keep. */
  readonly checksEarlier?: boolean
}

/**
 * People switch, import, delete and rename flags on all nodes, each with the real catalog. Where a node has a
 * switch-off, the flag may be on only if a write that had seen it asked for that. The check reads no stops.
 */
export class SwitchOffs {
  readonly counters = { switchOffs: 0, contested: 0, renames: 0, deletions: 0 }
  readonly #simulation: Simulation
  readonly #releases: Releases
  readonly #catalogs: SimCatalogs
  /** By the first key of their flag. */
  readonly #writes = new Map<string, Write[]>()
  /** What each catalog is doing to a flag. It does one thing at a time. */
  readonly #requests = new WeakMap<CatalogCore, Map<string, Request>>()
  /** The writes that each catalog has activated. */
  readonly #arrived = new WeakMap<CatalogCore, Set<Write>>()
  #failure: unknown

  constructor(simulation: Simulation, releases: Releases) {
    this.#simulation = simulation
    this.#releases = releases
    this.#catalogs = new SimCatalogs(simulation, { wrap: (node, collection) => this.#recording(node, collection) })
    simulation.onEvent((node, event) => this.#catalogs.loaded(node)?.onReplicaEvent(event))
  }

  async begin(): Promise<void> {
    const flags = Array.from({ length: flagCount }, (_, index) => fileOf(`f${index}`))
    const catalog = this.#catalogs.of(this.#simulation.node(0))
    await finished(this.#simulation, catalog.importDocument({ flags }, 'merge', namespace, direct))
    this.#simulation.converge()
  }

  /** Lets two people change one flag at two nodes. `progress`, from 0 to 1, selects the flags. */
  act(progress: number): void {
    const { random, running } = this.#simulation
    const first = `f${(Math.floor(progress * flagCount) + randomInteger(random, changedAtOnce)) % flagCount}`
    for (const node of sample(random, running, 2)) {
      const key = randomFraction(random) < 0.3 && this.#catalogs.of(node).flags.get(namespace, `${first}-renamed`)
      this.#change(node, key ? key.key : first)
    }
  }

  get isBusy(): boolean {
    return this.#simulation.running.some((node) => this.#requests.get(this.#catalogs.of(node))?.size)
  }

  /** Does the work of `watchStops`, at the given nodes. */
  settle(nodes: readonly SimNode[]): void {
    for (const node of nodes.filter((one) => !this.#releases.isEarlier(one))) {
      const { ruleset, stopSettler } = this.#catalogs.of(node)
      for (const { key } of ruleset.flags(namespace).filter(({ key }) => stopSettler.isDue(namespace, key)))
        this.#run(node, { key, kind: 'other', environments }, () => stopSettler.settle(namespace, key, actor))
    }
  }

  /** Checks the flags that keep their key, at the nodes that know stops. They must be off without any further write. */
  checkNow(): void {
    const isRenamed = (first: string) => this.#writes.get(first)?.some(({ key }) => key !== first)
    const flags = [...this.#writes.keys()].filter((first) => !isRenamed(first))
    for (const node of this.#simulation.running) if (!this.#releases.isEarlier(node)) this.#check(node, flags)
  }

  /** Checks all flags at all nodes. Requires a converged and settled mesh. */
  finish(): void {
    for (const node of this.#simulation.running) this.#check(node, [...this.#writes.keys()])
    for (const writes of this.#writes.values())
      for (const off of writes.filter((write) => this.#isPromised(write))) {
        this.counters.switchOffs++
        const isUnaware = (other: Write) => other.stamp > off.stamp && !other.seen.has(off)
        if (writes.some((other) => ['on', 'import'].includes(other.kind) && isUnaware(other))) this.counters.contested++
      }
    if (this.#failure !== undefined) throw this.#failure
  }

  #change(node: SimNode, named: string): void {
    const { random } = this.#simulation
    const catalog = this.#catalogs.of(node)
    const isEarlier = this.#releases.isEarlier(node)
    // Routes follow renames, as do people who use an earlier release.
    const key = catalog.currentKey(namespace, named)
    const flag = catalog.flags.get(namespace, key)
    const [environment = 'default'] = sample(random, environments, 1)
    const run = (kind: Request['kind'], places: readonly string[], work: WriteWork<unknown>) => {
      const isOff = kind === 'off' || kind === 'hold'
      const request = { ...direct, kind: isOff ? 'switch-off' : 'change', hold: kind === 'hold' } as const
      this.#run(node, { key, kind, environments: places }, () => catalog.write(request, work))
    }
    const isOnIn = (name: string) => catalog.ruleset.find(namespace, name, key)?.isOn(0) === true
    const patch = (enabled: boolean) => (options: WriteOptions) =>
      catalog.flags.patch(namespace, key, patchOf(environment, enabled), options)
    const choice = randomInteger(random, 20)
    if (!flag) run('import', environments, (options) => catalog.flags.create(namespace, fileOf(key), options))
    else if (choice < 6) {
      const hold = choice < 2 && !isEarlier
      // An earlier release drops a switch-off that changes nothing.
      if (!isEarlier || isOnIn(environment)) run(hold ? 'hold' : 'off', [environment], patch(false))
    } else if (choice < 8 && !isEarlier) {
      this.#run(node, { key, kind: 'on', environments: [environment], knownStamps: stampsAt(node) }, () =>
        catalog.write(changeBy(actor), patch(true)),
      )
    } else if (choice < 10) run('on', [environment], patch(true))
    else if (choice < 13)
      run('import', environments, (options) =>
        catalog.importDocument({ flags: [fileOf(key)] }, 'merge', namespace, options),
      )
    else if (choice < 17) {
      const body = { ...withoutProvenance(flag), description: `edition ${randomInteger(random, 1_000)}` }
      run('on', environments.filter(isOnIn), (options) => catalog.flags.put(namespace, key, body, options))
    } else if (choice < 19) run('other', [], (options) => catalog.flags.remove(namespace, key, options))
    else if (!isEarlier && key === flagOf(key)) {
      const to = `${key}-renamed`
      this.#run(node, { key: to, kind: 'other', environments }, () =>
        catalog.write(direct, (options) => catalog.rename({ namespace, key, to }, options)),
      )
    }
  }

  #run(node: SimNode, request: Request, write: () => Promise<unknown>): void {
    const requests = this.#requests.getOrInsertComputed(this.#catalogs.of(node), () => new Map())
    const first = flagOf(request.key)
    if (node.isPaused || requests.has(first)) return
    requests.set(first, request)
    write()
      .catch((error: unknown) => {
        // The clock is wrong, the disk does not respond, or a former key refers to the flag.
        if (!(error instanceof FlagsError)) this.#failure ??= error
      })
      .finally(() => requests.delete(first))
  }

  #recording(node: SimNode, collection: Collection): Collection {
    const recording: Collection = {
      ...collection,
      write: (now, changes, options) => {
        const ticket = collection.write(now, changes, options)
        this.#record(node, changes, ticket.stamp)
        return ticket
      },
    }
    return this.#releases.isEarlier(node) ? withoutStops(recording) : recording
  }

  /** The write is not visible yet. */
  #record(node: SimNode, changes: readonly RegisterChange[], stamp: string): void {
    const entry = changes.find(({ key }) => key.startsWith('log|'))?.key
    const first = flagOf(entry?.split('|')[3] ?? '')
    const request = this.#requests.get(this.#catalogs.of(node))?.get(first)
    if (entry === undefined || request === undefined) return
    const records = [...node.rules.records()]
    const stamps = request.knownStamps ?? stampsAt(node)
    const writes = this.#writes.getOrInsert(first, [])
    const seen = new Set(writes.filter((other) => stamps.has(other.stamp)).flatMap((other) => [other, ...other.seen]))
    const own = records.filter(({ key }) => key.startsWith(`flag|${namespace}|${request.key}|switch|`))
    const replaced = own.reduce((highest, record) => (record.stamp > highest ? record.stamp : highest), '')
    writes.push({
      ...request,
      stamp,
      registers: changes.map(({ key }) => key),
      isEarlier: this.#releases.isEarlier(node),
      seen,
      replaced,
    })
    if (changes.some(({ key, value }) => key.endsWith('|definition') && value === null)) this.counters.deletions++
    if (request.key !== first && request.kind === 'other') this.counters.renames++
  }

  #isPromised({ kind, isEarlier }: Write): boolean {
    return (kind === 'off' || kind === 'hold') && (!isEarlier || this.#releases.checksEarlier === true)
  }

  #hasArrived(node: SimNode, write: Write): boolean {
    const catalog = this.#catalogs.of(node)
    const arrived = this.#arrived.getOrInsertComputed(catalog, () => new Set())
    const isMerged = (key: string) => (node.rules.get(key)?.stamp ?? '') >= write.stamp
    if (!arrived.has(write) && !catalog.activation() && write.registers.every(isMerged)) arrived.add(write)
    return arrived.has(write)
  }

  #check(node: SimNode, flags: readonly string[]): void {
    const { ruleset, currentKey } = this.#catalogs.of(node)
    for (const writes of flags.map((first) => this.#writes.get(first) ?? [])) {
      for (const off of writes.filter((write) => this.#isPromised(write) && this.#hasArrived(node, write))) {
        const [environment = ''] = off.environments
        const isOn = (key: string) => ruleset.find(namespace, environment, key)?.evaluate({}, 0).value === true
        const on = [off.key, currentKey(namespace, off.key)].find(isOn)
        if (on === undefined || writes.some((write) => mayEnd(write, off))) continue
        // A write that is concurrent with the rename can separate the keys (decision 59).
        const isRenamed = writes.some(({ key }) => key !== flagOf(key))
        if (isRenamed && on === flagOf(on) && currentKey(namespace, on) === on) continue
        const what = `${on} is on in ${environment} at ${node.address}, although ${off.stamp} turned it off`
        this.#failure ??= new Error(
          [what, historyOf(writes), registersOf(node, on), this.#simulation.replay()].join('\n'),
        )
      }
    }
  }
}

function stampsAt(node: SimNode): ReadonlySet<string> {
  return new Set(Array.from(node.rules.heads(), ({ stamp }) => stamp))
}

function mayEnd(write: Write, off: Write): boolean {
  const asks = write.kind === 'on' || (write.kind === 'import' && (off.kind !== 'hold' || write.isEarlier))
  // An earlier release records only the stamp that it has replaced, so a later one counts as the switch-off.
  const hasSeen = write.seen.has(off) || (write.isEarlier && !off.isEarlier && write.replaced >= off.stamp)
  return asks && hasSeen && off.environments.every((name) => write.environments.includes(name))
}

function historyOf(writes: readonly Write[]): string {
  const lines = writes.map(({ stamp, key, kind, environments, isEarlier, seen }, index) => {
    const past = [...seen].map((other) => writes.indexOf(other)).sort((a, b) => a - b)
    return `${index}: ${stamp} ${kind} ${key} in ${environments}${isEarlier ? ' (earlier release)' : ''}, has seen ${past}`
  })
  return lines.join('\n')
}

function registersOf(node: SimNode, flag: string): string {
  const pattern = new RegExp(`^(flag|stop)\\|${namespace}\\|${flagOf(flag)}(-renamed)?\\|(?!targeting)`)
  const records = [...node.rules.records()].filter(({ key }) => pattern.test(key))
  return records.map(({ key, stamp, value }) => `${key} ${stamp} ${value && Buffer.from(value)}`).join('\n')
}
