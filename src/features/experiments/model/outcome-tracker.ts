import { sampledVariationsMax } from '../../../base/limits.ts'
import { mapInSteps, type Steps } from '../../../base/pauses/steps.ts'
import type { OutcomeObserver, Tracked, TrackedOutcome, Trust } from '../../../counters/outcome-observer.ts'
import { type Assignment, findAssignment, type Weights } from '../../../evaluation/compile/serve/split.ts'
import type { Evaluation, Flag, FlagDefinition } from '../../../evaluation/model/model.ts'
import { exposureEvent } from '../../../evaluation/model/names.ts'
import type { CompiledFlag, Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import { mayCompare } from './active-comparisons.ts'
import { ArrivedEvents } from './arrived-events.ts'
import { groupByFirstVariation, type Subjects, summarizeArm } from './compare.ts'
import type { ComparisonDeps, StepComparison } from './comparison.ts'
import {
  type Comparison,
  findBanditComparison,
  findExperimentComparison,
  findGuardComparison,
  findGuardDeadlineMs,
  findStepComparison,
  hasEnded,
  listFlagComparisons,
  type Sha256,
  storedOrigin,
} from './comparison.ts'
import { ComparisonSample } from './comparison-sample.ts'
import type { ExperimentReport } from './experiment-report.ts'
import { type GuardReport, reportGuards } from './guard-report.ts'
import { type LeftOutCause, LeftOutSubjects } from './left-out-subjects.ts'
import { type ReceivedData, summarizeReceived } from './received-data.ts'
import { reportExperiment } from './report-experiment.ts'
import type { Samples, ServedSubject } from './samples.ts'
import { splitBatch } from './split-batch.ts'
import type { Outcomes } from './statistics/difference.ts'
import { createStratum, partOfRamp, pooled, type Stratum } from './stratum.ts'
import { hashSubject } from './subject-hash.ts'

type Watchers = ReadonlyMap<string, readonly CompiledFlag[]>

interface BatchItem {
  readonly outcome: TrackedOutcome & Trust
  result: Tracked
}

export interface UnmatchedFilter {
  readonly countMin?: number
  /** Only counts events from these API keys, by name. Default: all. */
  readonly services?: readonly string[] | undefined
}

/** Connects evaluations with later events of the same subjects. */
export class OutcomeTracker implements OutcomeObserver {
  readonly #ruleset: Ruleset
  readonly #samples: Samples
  readonly #deps: ComparisonDeps
  readonly #arrived: ArrivedEvents
  readonly #leftOut: LeftOutSubjects
  /** Cached by compiled flag, which is replaced with each change. */
  readonly #comparisons = new WeakMap<CompiledFlag, readonly Comparison[]>()
  /** By the flags of a namespace, and then by environment. A change of a segment shows only in the version. */
  readonly #watchers = new WeakMap<readonly Flag[], Map<string, { version: string; watchers: Watchers }>>()
  readonly #strata = new WeakMap<Weights, Stratum>()
  /** Gives each unmatched event an identity, since it may have no user. */
  #unmatchedCount = 0

  constructor(
    ruleset: Ruleset,
    samples: Samples,
    sha256: Sha256,
    { arrived = new ArrivedEvents(''), leftOut = new LeftOutSubjects(''), findOrigin = storedOrigin(ruleset) } = {},
  ) {
    this.#ruleset = ruleset
    this.#samples = samples
    this.#deps = { findOrigin, sha256 }
    this.#arrived = arrived
    this.#leftOut = leftOut
  }

  served(flag: CompiledFlag, assignment: Assignment, nowMs: number, trust: Trust = {}): void {
    for (const served of this.#servedBy(flag, assignment, nowMs, trust)) this.#samples.expose(served, nowMs)
    if (trust.decides !== false) return
    const deciding = this.#getComparisons(flag).filter(({ kind }) => kind !== 'experiment')
    this.#leaveOut(deciding, 'address', assignment.subject, nowMs)
  }

  *track(batch: readonly (TrackedOutcome & Trust)[], nowMs: number): Steps<Tracked[]> {
    const [first] = batch
    if (!first) return []
    const { namespace, environment } = first
    const watchers = this.#getWatchers(namespace, environment)
    const itemsByFlag = new Map<CompiledFlag, BatchItem[]>()
    const items = yield* mapInSteps(batch, (outcome) => {
      const { event, exposure } = outcome
      const flags = watchers.get(event) ?? []
      if (event !== exposureEvent) this.#arrived.note(namespace, environment, event, nowMs, flags.length > 0)
      const item: BatchItem = { outcome, result: exposure || flags.length > 0 ? 'notSplit' : 'unknownEvent' }
      for (const flag of flags) itemsByFlag.getOrInsertComputed(flag, () => []).push(item)
      return item
    })
    for (const part of splitBatch(items.filter(({ outcome }) => outcome.exposure)))
      yield* mapInSteps(part, (item) => {
        if (this.#trackExposure(item.outcome, nowMs)) item.result = 'taken'
      })
    for (const [flag, watched] of itemsByFlag)
      for (const part of splitBatch(watched)) yield* this.#trackEvents(flag, part, nowMs)
    return items.map(({ result }) => result)
  }

  /** Returns the maximum steps of `track`, which evaluates the compared flags. */
  countSteps({ namespace, environment, event, exposure }: Omit<TrackedOutcome, 'context'>): number {
    const seen = exposure && this.#ruleset.find(namespace, environment, exposure.flag)
    const flags = this.#getWatchers(namespace, environment).get(event) ?? []
    return flags.reduce((steps, flag) => steps + flag.steps, seen?.steps ?? 0)
  }

  /** Returns the results of a flag's experiment, or undefined without one. */
  experiment(flag: Flag, environment: string, nowMs: number): ExperimentReport | undefined {
    const { experiment } = flag
    const comparison = findExperimentComparison(flag, environment, this.#deps.sha256)
    if (!experiment || !comparison) return undefined
    const sample = this.#samples.of(comparison)
    const about = { flag, experiment, environment }
    const report = reportExperiment(about, comparison, sample ?? new ComparisonSample(comparison), nowMs)
    if (sample) return report
    const verdict = `Not counted: the cluster already compares the maximum of ${sampledVariationsMax} variations. End another experiment.`
    return { ...report, verdict }
  }

  /** Returns the results of a flag's guards for each variation. */
  guards(flag: Flag, environment: string, nowMs: number): GuardReport[] {
    const comparison = findGuardComparison(flag, environment, this.#deps)
    if (!comparison) return []
    const sample = nowMs < findGuardDeadlineMs(comparison) ? this.#samples.of(comparison) : undefined
    return reportGuards(flag, environment, comparison, sample ?? new ComparisonSample(comparison))
  }

  /** Returns the present step of a release, with the users who have had its variation until a time. */
  step(flag: Flag, environment: string, untilMs: number): (StepComparison & { readonly users: number }) | undefined {
    const step = findStepComparison(flag, environment, this.#deps)
    if (!step) return undefined
    const variation = step.variations.indexOf(step.steps.variation)
    return { ...step, users: this.#samples.of(step)?.subjectsUntil(variation, untilMs / 1_000) ?? 0 }
  }

  /** Returns what the guards of a rollout have counted, even shortly after they have ended. */
  guardSample(flag: Flag, environment: string, nowMs: number): ComparisonSample | undefined {
    const comparison = findGuardComparison(flag, environment, this.#deps)
    return comparison && nowMs < findGuardDeadlineMs(comparison) ? this.#samples.of(comparison) : undefined
  }

  /** Returns the guarded events that have arrived during a release, but for none of the flag's users. */
  unmatchedEvents(
    flag: Flag,
    environment: string,
    nowMs: number,
    { countMin = 1, services = [] }: UnmatchedFilter = {},
  ): readonly string[] {
    const comparison = findGuardComparison(flag, environment, this.#deps)
    const sample = comparison && this.#samples.of(comparison)
    if (!sample) return []
    const reporters = services.length > 0 ? services : [undefined]
    return comparison.events
      .map(({ name }) => name)
      .filter(
        (name, place) =>
          reporters.some(
            (service) => this.#leftOut.of(comparison.id, unmatchedCause(name, service), nowMs) >= countMin,
          ) && !sample.hasMatchedEvent(place),
      )
  }

  /** True if the rollout has guards, and their comparison has ended. */
  haveGuardsEnded(flag: Flag, environment: string, nowMs: number): boolean {
    const comparison = findGuardComparison(flag, environment, this.#deps)
    return comparison !== undefined && hasEnded(comparison, nowMs)
  }

  /** Returns the names of the events that programs report in an environment, at any node. */
  events(namespace: string, environment: string): readonly string[] {
    return this.#arrived.listNames(namespace, environment)
  }

  /** Returns the subjects of a bandit by variation, and how many of them had its event. */
  bandit(flag: Flag, environment: string, nowMs: number): ReadonlyMap<string, Outcomes> {
    const comparison = findBanditComparison(flag, environment, this.#deps.sha256)
    const sample = comparison && this.#samples.of(comparison)
    const [event] = comparison?.events ?? []
    if (!sample || !event) return new Map()
    const subjects = groupByFirstVariation(sample)
    return new Map(
      comparison.variations.map((name, index) => {
        const { n, x } = summarizeArm(sample, subjects[index] as Subjects, { ...event, place: 0 }, nowMs)
        return [name, { n, x }]
      }),
    )
  }

  /** Returns the data of each active comparison of a flag. */
  received(flag: Flag, environment: string, nowMs: number): ReceivedData[] {
    const all = listFlagComparisons(flag, environment, this.#deps)
    const active = all.filter((comparison) => comparison.kind !== 'step' && !hasEnded(comparison, nowMs))
    return active.map((comparison) => ({
      ...summarizeReceived({ flag, environment }, comparison, this.#samples.of(comparison), this.#arrived),
      leftOut: (cause: LeftOutCause) => this.#leftOut.of(comparison.id, cause, nowMs),
    }))
  }

  /** Returns the number of subjects that no longer count after a change, because it restarts the experiment. */
  endedBy(before: FlagDefinition, after: FlagDefinition, environment: string): number {
    const { createdAt } = this.#ruleset.flag(before.namespace, before.key) ?? {}
    const [held, next] = [before, after].map((flag) =>
      findExperimentComparison({ ...flag, createdAt } as Flag, environment, this.#deps.sha256),
    )
    return held && next && held.id !== next.id ? (this.#samples.of(held)?.subjects ?? 0) : 0
  }

  /** Counts a client's exposure, and returns true, if this node would serve the same variation. */
  #trackExposure(outcome: TrackedOutcome & Trust, nowMs: number): boolean {
    const { namespace, environment, context, exposure, decides } = outcome
    const flag = exposure && this.#ruleset.find(namespace, environment, exposure.flag)
    if (!flag) return false
    const evaluation = this.#reconstructEvaluation(flag, outcome, exposure.variation, nowMs)
    if (evaluation.reason !== 'SPLIT' || evaluation.variation !== exposure.variation) return false
    const assignment = findAssignment(evaluation, context, nowMs)
    if (assignment) this.served(flag, assignment, nowMs, { decides })
    return true
  }

  /**
   * Counts events for their subjects' current variations. Evaluation is deterministic, so with the same weights, each
   * subject had that variation before.
   */
  *#trackEvents(flag: CompiledFlag, items: readonly BatchItem[], nowMs: number): Steps {
    const guards = this.#getComparisons(flag).find(({ kind }) => kind === 'guards')
    const isUnmatched = (one: ServedSubject) => one.comparison === guards && this.#samples.of(guards)?.isUnserved(one)
    const matches = yield* mapInSteps(items, (item) => {
      const { event, value, context, decides } = item.outcome
      const evaluation = this.#reconstructEvaluation(flag, item.outcome, undefined, nowMs)
      const assignment = findAssignment(evaluation, context, nowMs)
      const served = assignment ? this.#servedBy(flag, assignment, nowMs, { decides }) : []
      if (served.length > 0) item.result = 'taken'
      if (guards && decides !== false && (evaluation.subjectMissing || served.some(isUnmatched)))
        for (const service of new Set([undefined, item.outcome.service]))
          this.#leftOut.note(guards.id, unmatchedCause(event, service), String(this.#unmatchedCount++), nowMs)
      return { served, event, value }
    })
    // No pauses here: half of a batch can be one-sided, and a guard keeps the strongest evidence it has ever seen.
    for (const { served, event, value } of matches)
      for (const one of served) this.#trackServed(one, event, value, nowMs)
  }

  #trackServed(served: ServedSubject, name: string, value: number | undefined, nowMs: number): void {
    for (const [place, event] of served.comparison.events.entries()) {
      if (event.name !== name) continue
      const windowSeconds = (event.windowMs ?? Number.POSITIVE_INFINITY) / 1_000
      // Without a value, the subject still has the event.
      const added = { conversion: undefined, count: 1, value: value ?? 0 }[event.kind]
      this.#samples.track(served, { place, value: added, windowSeconds }, nowMs)
    }
  }

  /**
   * Returns the result that the subject of an outcome had at its client. If attributes are missing, rules cannot be
   * evaluated again, but a rollout needs only the subject. An event then still counts only for a subject with an
   * exposure, and clients mark the exposures of rollouts.
   */
  #reconstructEvaluation(
    flag: CompiledFlag,
    outcome: TrackedOutcome,
    variation: string | undefined,
    nowMs: number,
  ): Evaluation {
    const { context, isPartial } = outcome
    const isSplit = (result: Evaluation | undefined) => result?.reason === 'SPLIT'
    const isReported = (result: Evaluation | undefined) => variation === undefined || result?.variation === variation
    const evaluation = flag.evaluate(context, nowMs)
    if (!isPartial || (isSplit(evaluation) && isReported(evaluation))) return evaluation
    if (!flag.isOn(nowMs) || flag.fault !== '') return evaluation
    const assigned = flag.exposing.map(({ serve }) => serve(context, nowMs, undefined)).filter(isSplit)
    const [only, ...others] = assigned.filter(isReported)
    if (only && others.length === 0) return only
    // Otherwise, the weights have changed since the client evaluated.
    if (only || assigned.length === 0)
      this.#leaveOut(this.#getComparisons(flag), 'attributes', JSON.stringify(context), nowMs)
    return evaluation
  }

  #leaveOut(comparisons: readonly Comparison[], cause: LeftOutCause, subject: string, nowMs: number): void {
    for (const { id } of comparisons) this.#leftOut.note(id, cause, this.#deps.sha256(subject).slice(0, 12), nowMs)
  }

  /** Returns the comparisons that count the subject, and the assignment by the rollout. */
  #servedBy(
    flag: CompiledFlag,
    { variation, weights, subject, bucket }: Assignment,
    nowMs: number,
    { decides = true }: Trust,
  ): ServedSubject[] {
    return this.#getComparisons(flag)
      .filter(({ kind }) => decides || kind === 'experiment')
      .map((comparison) => {
        const { id, kind, variations } = comparison
        const stratum = kind === 'bandit' ? pooled : this.#resolveStratum(weights, variations, nowMs)
        const hash = hashSubject(this.#deps.sha256(`${id}\n${subject}`))
        return { comparison, stratum, variation: variations.indexOf(variation), hash, bucket }
      })
  }

  #resolveStratum(weights: Weights, variations: readonly string[], nowMs: number): Stratum {
    const held = this.#strata.get(weights)
    if (held?.part === partOfRamp(weights.ramp, nowMs)) return held
    const stratum = createStratum(weights, variations, nowMs)
    this.#strata.set(weights, stratum)
    return stratum
  }

  #getComparisons(flag: CompiledFlag): readonly Comparison[] {
    const held = this.#comparisons.get(flag)
    if (held) return held
    const definition = this.#ruleset.flag(flag.namespace, flag.key)
    const comparisons = definition ? listFlagComparisons(definition, flag.environment, this.#deps) : []
    this.#comparisons.set(flag, comparisons)
    return comparisons
  }

  /** Returns the flags of an environment with comparisons, by event. Compiles no other flag. */
  #getWatchers(namespace: string, asked: string): Watchers {
    const ruleset = this.#ruleset
    const environment = ruleset.environment(namespace, asked)
    const flags = ruleset.flags(namespace)
    const version = ruleset.version(namespace, environment)
    const known = this.#watchers.getOrInsertComputed(flags, () => new Map())
    const held = known.get(environment)
    if (held?.version === version) return held.watchers
    const watchers = new Map<string, CompiledFlag[]>()
    for (const { key } of flags.filter(mayCompare)) {
      const flag = ruleset.find(namespace, environment, key)
      if (!flag?.recordsExposure) continue
      const events = this.#getComparisons(flag).flatMap((comparison) => comparison.events)
      for (const name of new Set(events.map((event) => event.name)))
        watchers.set(name, [...(watchers.get(name) ?? []), flag])
    }
    known.set(environment, { version, watchers })
    return watchers
  }
}

function unmatchedCause(event: string, service: string | undefined): LeftOutCause {
  return service === undefined ? `unmatched ${event}` : `unmatched ${event}|${service}`
}
