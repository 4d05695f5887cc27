import type { Now } from '../base/clock.ts'
import { featureLevel } from '../base/feature-level.ts'
import { isObject } from '../base/is-object.ts'
import type { RegisterChange } from '../base/register.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import { type CounterSource, counterKey, parseCounterKey, type RunId } from './counter-register.ts'
import { readJson, writeJson } from './json-value.ts'

const kind = 'vitals'
/** The first load is published after this time, because starting is work of its own. */
const firstLoadMs = 10_000
/**
 * Later ones are published at most this often, and only if they differ. The second one is delayed by up to this time,
 * depending on the node's id, so that nodes that start together publish at different times.
 */
const nextLoadMs = 60_000

/** What a node publishes about itself. */
export interface NodeStats {
  /** Version of the program. */
  readonly version: string
  /** See `leveledFeatures`. */
  readonly featureLevel: number
  /** Null for some seconds after the start. */
  readonly load: Load | null
  /** The address for clients, if it differs from that for peers. */
  readonly publicUrl: string | null
  /** Values that must be equal on all nodes, by the name of their option. Nodes of earlier releases publish none. */
  readonly settings?: Readonly<Record<string, string>> | undefined
}

/** Averages since the last publication, at least a minute ago. */
export interface Load {
  /** Percentage of one core: 150 is one and a half. */
  readonly cpuPercent: number
  /** Resident memory. */
  readonly memoryMb: number
  /** Includes reported evaluations of clients. */
  readonly evaluationsPerSecond: number
}

/** Resources and evaluations since the start of the process. */
export interface Work {
  readonly cpuMs: number
  readonly memoryBytes: number
  readonly evaluations: number
}

export interface NodeStatsTableDeps {
  readonly run: RunId
  readonly version: string
  readonly publicUrl: string | null
  readonly settings?: NodeStats['settings']
  readonly work: () => Work
}

/** Version, load and shared settings of all nodes. Each run has one register. */
export class NodeStatsTable implements CounterSource {
  readonly #deps: NodeStatsTableDeps
  #key: string
  /** By the part of the node's id in the run id. The newest of several runs is valid. */
  readonly #heard = new Map<string, { readonly key: string; readonly stamp: string; readonly nodeStats: NodeStats }>()
  #own: NodeStats
  #before: (Work & { readonly atMs: number }) | undefined
  #dueAfterMs = firstLoadMs

  constructor(deps: NodeStatsTableDeps) {
    this.#deps = deps
    this.#key = counterKey({ kind, run: deps.run, name: '' })
    this.#own = { version: deps.version, featureLevel, load: null, publicUrl: deps.publicUrl, settings: deps.settings }
  }

  get own(): NodeStats {
    return this.#own
  }

  /** Returns undefined for nodes that publish nothing, such as those of earlier versions. */
  of(nodeId: string): NodeStats | undefined {
    return this.#heard.get(nodeId.slice(0, 8))?.nodeStats
  }

  /** Takes a register from a peer or from the disk. Ignores other kinds. */
  take({ key, stamp, value }: RegisterRecord): void {
    const register = parseCounterKey(key)
    if (register.kind !== kind) return
    const node = register.run.slice(0, 8)
    if (value === null && this.#heard.get(node)?.key === key) this.#heard.delete(node)
    const nodeStats = readNodeStats(value)
    if (nodeStats && stamp > (this.#heard.get(node)?.stamp ?? '')) this.#heard.set(node, { key, stamp, nodeStats })
  }

  flush({ monotonicMs }: Now): readonly RegisterChange[] {
    const work = { ...this.#deps.work(), atMs: monotonicMs }
    const before = this.#before
    if (before === undefined) {
      this.#before = work
      return [this.#publish(null)]
    }
    if (work.atMs - before.atMs < this.#dueAfterMs) return []
    this.#dueAfterMs = this.#own.load ? nextLoadMs : nextLoadMs * (1 + toFraction(this.#deps.run))
    this.#before = work
    const load = loadBetween(before, work)
    return isAlike(this.#own.load, load) ? [] : [this.#publish(load)]
  }

  changeRun(run: RunId): void {
    this.#key = counterKey({ kind, run, name: '' })
    this.#before = undefined
  }

  #publish(load: Load | null): RegisterChange {
    const { version, publicUrl, settings } = this.#deps
    this.#own = { version, featureLevel, load, publicUrl, settings }
    return {
      key: this.#key,
      value: writeJson(publicUrl === null ? { version, featureLevel, load, settings } : this.#own),
    }
  }
}

/** A number from 0 to 1 that depends on the id of the node, which is the beginning of its run ids. */
function toFraction(run: RunId): number {
  return Number.parseInt(run.slice(0, 4), 16) / 0x10000
}

function loadBetween(before: Work & { readonly atMs: number }, after: Work & { readonly atMs: number }): Load {
  const ms = after.atMs - before.atMs
  return {
    cpuPercent: Math.round((100 * (after.cpuMs - before.cpuMs)) / ms),
    memoryMb: Math.round(after.memoryBytes / 1e6),
    evaluationsPerSecond: Math.round((1_000 * (after.evaluations - before.evaluations)) / ms),
  }
}

/** True if the load is not worth publishing: all values are within a tenth, or very small. */
function isAlike(published: Load | null, load: Load): boolean {
  const isNear = (a: number, b: number) => Math.abs(a - b) <= Math.max(1, a / 10)
  return (
    published !== null &&
    isNear(published.cpuPercent, load.cpuPercent) &&
    isNear(published.memoryMb, load.memoryMb) &&
    isNear(published.evaluationsPerSecond, load.evaluationsPerSecond)
  )
}

/** Returns undefined for unknown formats of newer nodes. */
function readNodeStats(value: Uint8Array | null): NodeStats | undefined {
  const {
    version,
    featureLevel: level,
    load,
    publicUrl,
    settings,
  } = (readJson(value) ?? {}) as {
    readonly featureLevel?: unknown
    readonly publicUrl?: unknown
    readonly settings?: unknown
    readonly version?: unknown
    readonly load?: Partial<Load> | null
  }
  if (typeof version !== 'string') return undefined
  const { cpuPercent, memoryMb, evaluationsPerSecond } = load ?? {}
  const isWhole = [cpuPercent, memoryMb, evaluationsPerSecond].every((number) => typeof number === 'number')
  // The URL goes into headers, where a comma or a line break would begin another one.
  const isUrl = typeof publicUrl === 'string' && /^https?:\/\/[^\s,]+$/.test(publicUrl)
  return {
    version,
    // Builds of level 1 do not report it. They are the first that publish their settings.
    featureLevel: typeof level === 'number' ? level : isObject(settings) ? 1 : 0,
    load: isWhole ? (load as Load) : null,
    publicUrl: isUrl ? publicUrl : null,
    settings: isObject(settings) ? (settings as NodeStats['settings']) : undefined,
  }
}
