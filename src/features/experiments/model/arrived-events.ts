import { BoundedCache } from '../../../base/cache/bounded-cache.ts'
import type { RegisterChange } from '../../../base/register.ts'
import { type CounterSource, counterKey, parseCounterKey, type RunId } from '../../../counters/counter-register.ts'
import { readJson, writeJson } from '../../../counters/json-value.ts'
import { findSimilarEvent } from '../../../evaluation/model/values/similar-names.ts'

const kind = 'events'
const hourMs = 3_600_000
/** Maximum names per node, the most recent ones: about 25 KB. Programs can send any number of names. */
const namesMax = 500

/**
 * The event names received by any node, used to find comparisons whose event no application sends. Each process
 * publishes its names in one register.
 */
export class ArrivedEvents implements CounterSource {
  #run: RunId
  /** Maps names at this node to the last hour since 1970. */
  readonly #own = new BoundedCache<string, number>(namesMax)
  readonly #others = new Map<RunId, ReadonlySet<string>>()
  #isChanged = false
  #hasNewWatchedEvent = false

  constructor(run: RunId) {
    this.#run = run
  }

  note(namespace: string, environment: string, event: string, nowMs: number, isWatched = false): void {
    const name = toEventKey(namespace, environment, event)
    const hour = Math.floor(nowMs / hourMs)
    if (this.#own.get(name) === hour) return
    this.#hasNewWatchedEvent ||= isWatched && !this.#own.has(name)
    this.#own.set(name, hour)
    this.#isChanged = true
  }

  has(namespace: string, environment: string, event: string): boolean {
    const name = toEventKey(namespace, environment, event)
    return this.#own.has(name) || this.#others.values().some((names) => names.has(name))
  }

  /** Returns the events of an environment, sorted by name. */
  listNames(namespace: string, environment: string): readonly string[] {
    const start = toEventKey(namespace, environment, '')
    const all = [this.#own.keys(), ...this.#others.values()].flatMap((names) => [...names])
    return [...new Set(all.flatMap((name) => (name.startsWith(start) ? name.slice(start.length) : [])))].sort()
  }

  /** Returns an event of this environment that is probably meant, or undefined. */
  similarTo(namespace: string, environment: string, event: string): string | undefined {
    return findSimilarEvent(this.listNames(namespace, environment), event)
  }

  /** Takes a register from a peer or from the disk. Ignores other kinds. */
  take(key: string, value: Uint8Array | null): void {
    const register = parseCounterKey(key)
    if (register.kind !== kind || register.run === this.#run) return
    const names = readJson(value)
    if (Array.isArray(names)) this.#others.set(register.run, new Set(names.filter((name) => typeof name === 'string')))
    else this.#others.delete(register.run)
  }

  flush(): readonly RegisterChange[] {
    if (!this.#isChanged) return []
    this.#isChanged = false
    this.#hasNewWatchedEvent = false
    return [{ key: counterKey({ kind, run: this.#run, name: '' }), value: writeJson([...this.#own.keys()]) }]
  }

  /** A peer that gets a guard's counts early must not go on claiming that nobody reports its event. */
  flushEarly(): readonly RegisterChange[] {
    return this.#hasNewWatchedEvent ? this.flush() : []
  }

  changeRun(run: RunId): void {
    this.#run = run
    this.#isChanged = this.#own.size > 0
  }
}

function toEventKey(namespace: string, environment: string, event: string): string {
  return `${namespace}|${environment}|${event}`
}
