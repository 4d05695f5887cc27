import type { Now } from '../../../base/clock.ts'
import { sampledVariationsMax } from '../../../base/limits.ts'
import type { RegisterChange } from '../../../base/register.ts'
import { type CounterSource, counterKey, parseCounterKey, type RunId } from '../../../counters/counter-register.ts'
import { sampleKind } from '../../../counters/usage-collection.ts'
import { type Comparison, hasEnded } from './comparison.ts'
import { ComparisonSample, findingsName, type SampledEvent, type SampledSubject } from './comparison-sample.ts'
import { decodeEarlierChunk } from './earlier-chunk.ts'
import { decodeChunk } from './sample-chunk.ts'
import type { Stratum } from './stratum.ts'

/** The value of the registers of a finished comparison, so that no data about subjects outlives its purpose. */
const nothing = new Uint8Array()
/** How long to keep a comparison that no flag has. Its end may be undone, or peers may have seen its start first. */
const unknownMsMax = 3_600_000

/** A served subject with the weights that applied. */
export interface ServedSubject extends SampledSubject {
  readonly comparison: Comparison
  readonly stratum: Stratum
}

export interface SamplesDeps {
  readonly run: RunId
  /** Returns the value of a register. */
  readonly read: (key: string) => Uint8Array | null | undefined
}

/**
 * The samples of all comparisons that this node uses, with the data of all nodes. Their registers are named
 * `COMPARISON.STRATUM.PLACE`, or `COMPARISON.found.PLACE` for findings.
 */
export class Samples implements CounterSource {
  #run: RunId
  readonly #read: SamplesDeps['read']
  /** Maps comparisons to the keys of their non-empty registers, of all writers. */
  readonly #registers = new Map<string, Set<string>>()
  /** Maps comparisons to their data. Before the first request, the data stays in the registers. */
  readonly #open = new Map<string, ComparisonSample>()
  readonly #published = new WeakSet<ComparisonSample>()
  /** Maps comparisons to the time since which no flag on this node has them. */
  readonly #unknownSince = new Map<string, number>()
  /** The time of the last call of `retain`. */
  #retainedMs = 0
  /** Evaluations and events beyond the limits for variations and for changes of weights. */
  readonly counters = { dropped: 0 }

  constructor({ run, read }: SamplesDeps) {
    this.#run = run
    this.#read = read
  }

  expose(served: ServedSubject, nowMs: number): void {
    if (hasEnded(served.comparison, nowMs)) return
    const sample = this.#openSample(served.comparison)
    if (!sample?.expose(served.stratum, served, Math.floor(nowMs / 1_000))) this.counters.dropped++
  }

  track(served: ServedSubject, event: SampledEvent, nowMs: number): void {
    if (hasEnded(served.comparison, nowMs)) return
    const sample = this.#openSample(served.comparison)
    if (!sample?.track(served.stratum, served, event, Math.floor(nowMs / 1_000))) this.counters.dropped++
  }

  /**
   * Returns undefined if the mesh already has the maximum number of compared variations. Comparisons without data do
   * not count, such as those of environments that no client uses.
   */
  of(comparison: Comparison): ComparisonSample | undefined {
    const hasData = this.#open.has(comparison.id) || (this.#registers.get(comparison.id)?.size ?? 0) > 0
    if (hasData) return this.#openSample(comparison)
    return this.isFull(comparison) ? undefined : new ComparisonSample(comparison)
  }

  /** True if one more comparison with these variations would get no data. */
  isFull({ variations }: Pick<Comparison, 'variations'>): boolean {
    let sampled = variations.length
    for (const [id, other] of this.#open)
      if (!this.#unknownSince.has(id) && !hasEnded(other, this.#retainedMs)) sampled += other.variations
    return sampled > sampledVariationsMax
  }

  #openSample(comparison: Comparison): ComparisonSample | undefined {
    const { id } = comparison
    const held = this.#open.get(id)
    if (held) {
      held.endsMs = comparison.endsMs
      return held
    }
    if (this.isFull(comparison)) return undefined
    const sample = new ComparisonSample(comparison)
    this.#open.set(id, sample)
    for (const key of this.#registers.get(id) ?? []) this.take(key, this.#read(key) ?? null)
    return sample
  }

  /** Takes a changed register, including those of earlier runs of this node. Ignores other kinds. */
  take(key: string, value: Uint8Array | null): void {
    const { kind, run, name } = parseCounterKey(key)
    const [id, stratum] = name.split('.')
    if (kind !== sampleKind || !id || !stratum) return
    const keys = this.#registers.get(id) ?? new Set()
    this.#registers.set(id, keys)
    if (value === null || value.length === 0) keys.delete(key)
    else keys.add(key)
    const sample = this.#open.get(id)
    if (!sample || run === this.#run || value === null) return
    const chunk =
      stratum === findingsName ? undefined : (decodeChunk(value) ?? decodeEarlierChunk(value, sample.comparison))
    if (chunk) sample.take(run, chunk)
    else if (stratum === findingsName) sample.findings.take(value)
  }

  flush(now: Pick<Now, 'wallMs'>): RegisterChange[] {
    return this.flushOnly(new Set(this.#open.keys()), now)
  }

  /**
   * Continues from the registers, as after a restart. A comparison that this run has published loses what came after
   * that, because its totals would otherwise count twice. The others keep their data.
   */
  changeRun(run: RunId): void {
    this.#run = run
    for (const [id, sample] of this.#open) if (this.#published.has(sample)) this.#open.delete(id)
  }

  /** Returns the registers of these comparisons that changed since the last call. */
  flushOnly(ids: ReadonlySet<string>, { wallMs }: Pick<Now, 'wallMs'>): RegisterChange[] {
    return [...this.#open].flatMap(([id, sample]) =>
      ids.has(id)
        ? sample.flush(Math.floor(wallMs / 1_000)).map(({ name, value }) => {
            this.#published.add(sample)
            return { key: counterKey({ kind: sampleKind, run: this.#run, name: `${id}.${name}` }), value }
          })
        : [],
    )
  }

  /**
   * Drops all other comparisons after an hour, and returns empty values for their registers, of all writers. Samples
   * stay open until then, because a reopened one would overwrite this run's registers.
   */
  retain(ids: ReadonlySet<string>, nowMs: number): RegisterChange[] {
    this.#retainedMs = nowMs
    for (const id of ids) this.#unknownSince.delete(id)
    return [...new Set([...this.#registers.keys(), ...this.#open.keys()])].flatMap((id) => {
      if (ids.has(id)) return []
      const since = this.#unknownSince.get(id) ?? nowMs
      this.#unknownSince.set(id, since)
      if (nowMs - since < unknownMsMax) return []
      this.#unknownSince.delete(id)
      this.#open.delete(id)
      const keys = this.#registers.get(id) ?? []
      this.#registers.delete(id)
      return [...keys].map((key) => ({ key, value: nothing }))
    })
  }
}
