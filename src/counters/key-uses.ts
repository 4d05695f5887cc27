import type { Now } from '../base/clock.ts'
import type { RegisterChange } from '../base/register.ts'
import { type CounterSource, counterKey, parseCounterKey, type RunId } from './counter-register.ts'
import { countsKeptMs } from './evaluations/slice.ts'
import { readJson, writeJson } from './json-value.ts'

const kind = 'keys'
const minuteMs = 60_000
/** Interval for publishing the last use of a key. Enough to find unused keys. */
const publishEveryMs = 10 * minuteMs
/** Only the most recently used keys are published: 28 KB, which for 32 nodes is most of the budget for counters. */
const publishedMax = 1_000

/** Returns the ID, or ID prefix, under which `KeyUses` records that a vendor's SDKs fetch an environment's flags. */
export function sdkUse(...parts: readonly [format?: string, namespace?: string, environment?: string]): string {
  return ['sdk', ...parts, ...(parts.length < 3 ? [''] : [])].join('|')
}

/** Like `sdkUse`, for SDKs that send usage reports. */
export function sdkReport(...parts: Parameters<typeof sdkUse>): string {
  return `report|${sdkUse(...parts)}`
}

/** Returns the ids of the API keys that were used at this node, with the wall clock of their last use. */
export type KeyUseSource = () => Iterable<readonly [id: string, lastUsedMs: number]>

/**
 * When each API key was last used on any node. Each process publishes the keys that it has seen in one register, which
 * outlives it by 90 days.
 */
export class KeyUses implements CounterSource {
  #run: RunId
  readonly #lastUsedMs = new Map<string, number>()
  /** Ids of the keys that were used here, with the last published time. */
  readonly #publishedMs = new Map<string, number>()
  /** Uses that the feed does not contain. */
  readonly #noted = new Map<string, number>()
  #keptSinceMs = 0
  #feed: KeyUseSource = () => []

  constructor(run: RunId) {
    this.#run = run
  }

  /** Adds the source of the keys that were used here. */
  feedFrom(feed: KeyUseSource): void {
    this.#feed = feed
  }

  /** Records the use of something else than a key, such as an API. */
  note(id: string, usedMs: number): void {
    this.#noted.set(id, usedMs)
    this.#note(id, usedMs)
  }

  /** Returns everything with this beginning that was used in the last 90 days. */
  startingWith(beginning: string): readonly string[] {
    return [...this.#lastUsedMs.keys()].filter((id) => id.startsWith(beginning))
  }

  /** Takes a register from a peer or from the disk. Ignores other kinds. */
  take(key: string, value: Uint8Array | null): void {
    const register = parseCounterKey(key)
    if (register.kind !== kind || register.run === this.#run) return
    for (const [id, minute] of Object.entries(readJson(value) ?? {}))
      if (typeof minute === 'number') this.#note(id, minute * minuteMs)
  }

  /**
   * Returns the last use as wall clock ms, never later than now. Exact to a minute, and up to 10 minutes late for other
   * nodes. Undefined if the key was not used for 90 days.
   */
  lastUsedMs(id: string, wallMs: number): number | undefined {
    this.#collect()
    const lastMs = this.#lastUsedMs.get(id)
    return lastMs === undefined ? undefined : Math.min(lastMs, wallMs)
  }

  /** Returns everything that was used in the last 90 days, with the time of `lastUsedMs`. */
  all(wallMs: number): readonly (readonly [id: string, lastUsedMs: number])[] {
    this.#collect()
    return [...this.#lastUsedMs].map(([id, lastMs]) => [id, Math.min(lastMs, wallMs)])
  }

  flush({ wallMs }: Pick<Now, 'wallMs'>): readonly RegisterChange[] {
    this.#keptSinceMs = wallMs - countsKeptMs
    for (const times of [this.#lastUsedMs, this.#publishedMs, this.#noted])
      for (const [id, usedMs] of times) if (usedMs < this.#keptSinceMs) times.delete(id)
    const used = this.#collect()
    if (!used.some(([id, usedMs]) => usedMs - (this.#publishedMs.get(id) ?? 0) >= publishEveryMs)) return []
    for (const [id, usedMs] of used) this.#publishedMs.set(id, usedMs)
    const newest = [...this.#publishedMs].sort(([, a], [, b]) => b - a).slice(0, publishedMax)
    const minutes = newest.map(([id, usedMs]) => [id, Math.floor(usedMs / minuteMs)])
    return [{ key: counterKey({ kind, run: this.#run, name: '' }), value: writeJson(Object.fromEntries(minutes)) }]
  }

  changeRun(run: RunId): void {
    this.#run = run
    this.#publishedMs.clear()
  }

  #collect(): (readonly [string, number])[] {
    const used = [...this.#feed(), ...this.#noted].filter(([, usedMs]) => usedMs >= this.#keptSinceMs)
    for (const [id, usedMs] of used) this.#note(id, usedMs)
    return used
  }

  #note(id: string, usedMs: number): void {
    if (usedMs > (this.#lastUsedMs.get(id) ?? 0)) this.#lastUsedMs.set(id, usedMs)
  }
}
