import { strataMax } from '../../../base/limits.ts'
import type { Compared } from './comparison.ts'
import { Findings } from './findings.ts'
import { Observations } from './observations.ts'
import type { Chunk, Entry } from './sample-chunk.ts'
import { SampleLog } from './sample-log.ts'
import { anyBucketing, formatStratumName, rangeAt, type Stratum } from './stratum.ts'
import { countLeadingZeros, type SubjectHash, type SubjectKey, toSubjectKey } from './subject-hash.ts'
import { subjectRatioEvidence } from './subject-ratio.ts'
import { type SubjectTotals, TotalsTable } from './totals-table.ts'

/** Maximum observations of served subjects per comparison, or per variation of a bandit. */
const servedMax = 9_000
/** Maximum observations of subjects per event. */
const convertedMax = 16_384

/** Seconds for which events wait for another node to report the evaluation. */
const earlySecondsMax = 120
/** Beyond it, the oldest waiting events are dropped. */
const earlyMax = 4_096
/** Clocks of nodes differ, and times are whole seconds, so an event can seem to precede its evaluation. */
const slackSeconds = 1
/** Replaces the stratum in the names of registers with findings. */
export const findingsName = 'found'
/** Writer of the totals of this process. Other writers are named after their runs. */
const ownWriter = 'own'

export interface SampledSubject {
  readonly variation: number
  readonly hash: SubjectHash
  readonly bucket: number
}

/** An event of a subject that the comparison counts. */
export interface SampledEvent {
  /** Index of the event in the comparison. */
  readonly place: number
  /** The amount to add to the total. Undefined for events of the kind `conversion`, which have none. */
  readonly value: number | undefined
  /** Seconds after the first evaluation during which the event counts. */
  readonly windowSeconds: number
}

interface EarlyEvent {
  readonly stratum: Stratum
  readonly subject: SampledSubject
  readonly event: SampledEvent
  readonly at: number
}

/** All nodes' data for one comparison, and the log that this node publishes. Times are epoch seconds. */
export class ComparisonSample {
  readonly comparison: Compared
  /** See `Comparison`. A change of the schedule moves it, and keeps the sample. */
  endsMs: number | undefined
  readonly variations: number
  readonly findings = new Findings()
  readonly strata: Stratum[] = []
  /** Served subjects, each once per variation. A bandit has one set per variation, because their sizes differ. */
  readonly served: readonly Observations[]
  /** Per event: the subjects with the event, each once per stratum. */
  readonly converted: readonly Observations[]
  readonly #totals = new TotalsTable()
  #early: EarlyEvent[] = []
  /** Parallel to `strata`. */
  readonly #logs: SampleLog[] = []
  readonly #names: string[] = []
  readonly #indexes = new WeakMap<Stratum, number>()
  #totalsLevel = 0
  /** The last time in each set of observations, and of each event with totals. */
  readonly #lastAt: number[] = []
  readonly #isBandit: boolean

  constructor(comparison: Compared) {
    const { variations, events, kind } = comparison
    this.comparison = comparison
    this.endsMs = comparison.endsMs
    this.variations = variations.length
    this.#isBandit = kind === 'bandit'
    this.served = Array.from(
      { length: this.#isBandit ? variations.length : 1 },
      () =>
        new Observations(servedMax, (removed, level) => {
          const logE = subjectRatioEvidence(this.strata, removed)
          this.findings.raise(ratioOfLevel(level), logE, removed.length)
        }),
    )
    this.converted = events.map(() => new Observations(convertedMax))
  }

  /** Records that a subject was served. Returns false if there are too many strata. */
  expose(stratum: Stratum, { variation, hash, bucket }: SampledSubject, at: number): boolean {
    const index = this.#resolveIndex(stratum)
    if (index === undefined) return false
    const key = toSubjectKey(hash)
    const set = this.#isBandit ? variation : 0
    const observations = this.served[set] as Observations
    let time = at
    for (const known of observations.of(key)) {
      if (this.#isBandit || this.findVariation(known) === variation) return true
      // Times are whole seconds. The order determines the variation for which the subject counts.
      time = Math.max(time, known.at + 1)
    }
    if (observations.add({ key, stratum: index, bucket, at: time })) this.#log(index, { set, hash, bucket, at: time })
    return true
  }

  /** Records an event of a subject. Returns false if there are too many strata. */
  track(stratum: Stratum, subject: SampledSubject, event: SampledEvent, at: number): boolean {
    const index = this.#resolveIndex(stratum)
    if (index === undefined) return false
    const key = toSubjectKey(subject.hash)
    const served = this.served[this.#isBandit ? subject.variation : 0] as Observations
    if (countLeadingZeros(key) >= served.level) {
      const servedAt = this.servedAt(key)
      // Another node can still report an earlier evaluation.
      if (servedAt === undefined || at < servedAt - slackSeconds) this.#wait({ stratum, subject, event, at })
      else if (at <= servedAt + event.windowSeconds) this.#record(index, subject, event, at)
    } else if (!this.#isBandit && event.value === undefined && event.windowSeconds === Number.POSITIVE_INFINITY)
      // The sample has no information about the evaluation. The assignment is deterministic, so the event counts.
      this.#record(index, subject, event, at)
    return true
  }

  /** Returns the time of the first evaluation, or undefined if it is unknown. */
  servedAt(key: SubjectKey): number | undefined {
    let first: number | undefined
    for (const observations of this.served)
      for (const { at } of observations.of(key)) if (first === undefined || at < first) first = at
    return first
  }

  /** Returns the logarithm of the evidence for lost subjects, from current and removed subjects of the sample. */
  ratioEvidence(): number {
    const [served] = this.served
    let logE = subjectRatioEvidence(this.strata, served?.inOrder() ?? [])
    for (let level = 0; level < (served?.level ?? 0); level++) logE += this.findings.get(ratioOfLevel(level)) ?? 0
    return logE
  }

  findVariation({ stratum, bucket, at }: { stratum: number; bucket: number; at: number }): number {
    return rangeAt(this.strata[stratum] as Stratum, bucket, at).variation
  }

  listTotals(key: SubjectKey): Iterable<SubjectTotals> {
    return this.#totals.of(key)
  }

  /** The number of served subjects. An estimate if the sample is full. */
  get subjects(): number {
    return this.served.reduce((sum, { size, level }) => sum + size * 2 ** level, 0)
  }

  /** Returns the number of subjects that have had a variation until a time. An estimate if the sample is full. */
  subjectsUntil(variation: number, seconds: number): number {
    const served = this.served[0] as Observations
    const found = served.all().filter((one) => one.at <= seconds && this.findVariation(one) === variation)
    return new Set(found.map(({ key }) => key)).size * 2 ** served.level
  }

  /** Returns whether any subject had the event with this index. */
  hasEvent(place: number): boolean {
    return (this.converted[place]?.size ?? 0) > 0 || this.#totals.has(place)
  }

  /** True if a subject with the event is known to have been served. A full sample also counts others, on trust. */
  hasMatchedEvent(place: number): boolean {
    return this.converted[place]?.all().some(({ key }) => this.servedAt(key) !== undefined) ?? false
  }

  /** True if the sample would have this subject, had it been served. */
  isUnserved({ hash }: SampledSubject): boolean {
    const key = toSubjectKey(hash)
    return countLeadingZeros(key) >= (this.served[0] as Observations).level && this.servedAt(key) === undefined
  }

  /** Returns whether any program reported the event with this index with an amount. */
  hasAmount(place: number): boolean {
    return this.#totals.hasAmount(place)
  }

  /** Returns for how long new subjects have come without the event, or 0 if no subject ever had it. */
  quietSeconds(place: number): number {
    const eventAt = this.#lastAt[this.served.length + place] ?? Number.POSITIVE_INFINITY
    return Math.max(0, ...this.served.map((_, set) => (this.#lastAt[set] ?? 0) - eventAt))
  }

  /** Returns the time of the subject's first event, or undefined without one. */
  firstEventAt(key: SubjectKey, place: number): number | undefined {
    const observations = [...(this.converted[place]?.of(key) ?? [])].map(({ at }) => at)
    const totals = [...this.#totals.of(key)].flatMap(({ event, first }) => (event === place ? first : []))
    const times = [...observations, ...totals]
    return times.length > 0 ? Math.min(...times) : undefined
  }

  /** Merges the published data of another run. */
  take(writer: string, { stratum, levels, entries }: Chunk): void {
    const index = this.#resolveIndex(stratum)
    const sets = [...this.served, ...this.converted]
    if (index === undefined || levels.length !== sets.length) return
    for (const [set, level] of levels.entries()) sets[set]?.raise(level)
    for (const entry of entries) {
      this.#noteLast(entry)
      if ('event' in entry) {
        if (countLeadingZeros(toSubjectKey(entry.hash)) >= (this.served[0] as Observations).level)
          this.#totals.put(`${writer}.${index}`, entry)
      } else sets[entry.set]?.add({ key: toSubjectKey(entry.hash), stratum: index, bucket: entry.bucket, at: entry.at })
    }
  }

  /** Returns the values to publish, by the rest of the register names. */
  flush(nowSeconds: number): { readonly name: string; readonly value: Uint8Array }[] {
    const early = this.#early.filter(({ at }) => nowSeconds - at < earlySecondsMax)
    this.#early = []
    for (const { stratum, subject, event, at } of early) this.track(stratum, subject, event, at)
    const level = (this.served[0] as Observations).level
    if (level > this.#totalsLevel) {
      this.#totalsLevel = level
      this.#totals.retain((key) => countLeadingZeros(key) >= level)
    }
    const levels = this.#levels()
    const named = (
      name: string | undefined,
      chunks: readonly { readonly place: number; readonly value: Uint8Array }[],
    ) => chunks.map(({ place, value }) => ({ name: `${name}.${place}`, value }))
    const chunks = this.#logs.flatMap((log, index) => named(this.#names[index], log.flush(levels)))
    return [...chunks, ...named(findingsName, this.findings.flush())]
  }

  #record(index: number, { hash, bucket }: SampledSubject, { place, value }: SampledEvent, at: number): void {
    const key = toSubjectKey(hash)
    if (value === undefined) {
      const observations = this.converted[place] as Observations
      for (const known of observations.of(key))
        if (known.stratum === index || this.strata[known.stratum]?.bucketing === anyBucketing) return
      if (observations.add({ key, stratum: index, bucket, at }))
        this.#log(index, { set: this.served.length + place, hash, bucket, at })
      return
    }
    const writer = `${ownWriter}.${index}`
    const held = this.#totals.get(writer, key, place)
    const totals = {
      event: place,
      hash,
      revision: (held?.revision ?? 0) + 1,
      total: (held?.total ?? 0) + value,
      first: held?.first ?? at,
      last: at,
    }
    this.#totals.put(writer, totals)
    this.#log(index, totals)
  }

  #noteLast(entry: Entry): void {
    const [set, at] = 'event' in entry ? [this.served.length + entry.event, entry.last] : [entry.set, entry.at]
    this.#lastAt[set] = Math.max(this.#lastAt[set] ?? 0, at)
  }

  #log(index: number, entry: Entry): void {
    this.#noteLast(entry)
    this.#logs[index]?.put(entry)
  }

  #wait(early: EarlyEvent): void {
    this.#early.push(early)
    if (this.#early.length >= 2 * earlyMax) this.#early = this.#early.slice(-earlyMax)
  }

  #resolveIndex(stratum: Stratum): number | undefined {
    const known = this.#indexes.get(stratum)
    if (known !== undefined) return known
    const name = formatStratumName(stratum)
    let index = this.#names.indexOf(name)
    if (index < 0) {
      if (this.strata.length === strataMax) return undefined
      index = this.strata.push(stratum) - 1
      this.#names.push(name)
      this.#logs.push(new SampleLog(stratum, this.#levels()))
    }
    this.#indexes.set(stratum, index)
    return index
  }

  #levels(): number[] {
    return [...this.served, ...this.converted].map(({ level }) => level)
  }
}

function ratioOfLevel(level: number): string {
  return `ratio of level ${level}`
}
