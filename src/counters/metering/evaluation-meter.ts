import { keyCharactersMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { CompiledFlag, Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { type Cell, missingReason } from '../evaluations/cells.ts'
import type { OutcomeObserver, Trust } from '../outcome-observer.ts'
import { BufferedCounts, type ResultCounts } from './buffered-counts.ts'
import {
  type CountedEvaluation,
  createEnrollment,
  type Enrollment,
  type EvaluationRequest,
  type Expose,
} from './enrollment.ts'
import type { EvaluationEvents } from './evaluation-events.ts'
import type { FlagEvaluations } from './flag-series.ts'
import type { Exists } from './flag-tallies.ts'
import { FlagTallies, toTallyKey } from './flag-tallies.ts'
import type { CountedFlag, Counts } from './flag-tally.ts'
import { FrequentNames } from './frequent-names.ts'
import { identifyVisitor, PageSubjects, type Visitor } from './page-subjects.ts'
import { UnnamedEnvironments } from './unnamed-environments.ts'

/** Counts evaluations by flag, environment, variation and reason, for the metrics and for the mesh. */
export interface EvaluationMeter extends Enrollment {
  /** Returns the weight of a subject in guards and bandits, or undefined for full weight. */
  weighSubject(request: EvaluationRequest): Trust | undefined
  /**
   * Counts an evaluation with one lookup and one addition. Also enrolls it. Does both for the flags that it depends
   * on.
   */
  count(flag: CompiledFlag, evaluation: CountedEvaluation, request: EvaluationRequest): void
  /** Counts evaluations of many flags that record no exposures. `numbers` are indexes into the results of `counts`. */
  countAll(counts: ResultCounts, numbers: Int32Array, request: EvaluationRequest): void
  /** Records an exposure, also of another thread. */
  readonly expose: Expose
  /** Adds counts of another thread, without exposures. */
  add(
    flag: CountedFlag,
    evaluation: CountedEvaluation,
    more: { readonly times: number; readonly userAgent: string | undefined },
  ): void
  /** Adds evaluations that a client made locally. */
  countReported(flag: CountedFlag, evaluation: CountedEvaluation, count: number, userAgent?: string): void
  /** Counts requests for a missing flag. */
  countMissing(flag: CountedFlag, times?: number): void
  /** Passes on the counts since the last call. Each is passed on once, even if calls overlap. */
  drain(nowMs: number, take: (cell: Cell, count: number) => void): Steps
  /** True if the flag or its environment no longer exists. An empty environment stands for any. */
  isDeleted(flag: CountedFlag): boolean
  totals(): Readonly<Counts>
  /** Returns the number of requests for missing flags. */
  missed(): number
  /** Returns the counts above 0. */
  byFlag(): readonly FlagEvaluations[]
  readonly unnamedEnvironments: UnnamedEnvironments
}

export interface MeterDeps {
  readonly outcomes: Pick<OutcomeObserver, 'served'>
  readonly events?: EvaluationEvents | undefined
  readonly exists: Exists
  readonly ruleset: Pick<Ruleset, 'environment'>
  /** A secret number that keeps visitors from choosing subjects with colliding hashes. */
  readonly hashSeed?: number
}

export function createEvaluationMeter({ outcomes, events, exists, ruleset, hashSeed }: MeterDeps): EvaluationMeter {
  const flags = new FlagTallies(exists)
  const missing = new FrequentNames()
  let missedCount = 0
  const isDeleted = ({ namespace, environment, key }: CountedFlag) =>
    !exists(namespace, key) || (environment !== '' && ruleset.environment(namespace, environment) !== environment)

  const add: EvaluationMeter['add'] = (flag, { variation = '', reason }, { times, userAgent }) => {
    const tally = flags.of(flag)
    tally.count(variation, reason, times)
    if (userAgent !== undefined && userAgent !== tally.userAgent) tally.noteClient(userAgent)
  }
  const buffered = new BufferedCounts(add)
  const pages = new PageSubjects(hashSeed)
  const assessVisitor = (visitor: Visitor | undefined, nowMs: number) =>
    visitor && { decides: pages.admit(...visitor, nowMs) }
  const expose: Expose = (flag, assignment, nowMs, visitor) =>
    outcomes.served(flag, assignment, nowMs, assessVisitor(visitor, nowMs))
  const { enroll, enrollAll } = createEnrollment(expose, events)

  return {
    add,
    isDeleted,
    weighSubject: ({ trust, context, nowMs }) => assessVisitor(identifyVisitor(trust, context), nowMs),
    expose,
    count: createEvaluationRecorder(add, enroll),
    enroll,
    enrollAll,

    countAll(counts, numbers, request) {
      buffered.count(counts, numbers, request.userAgent)
      enrollAll(counts, numbers, request)
    },

    countReported(flag, { variation = '', reason }, count, userAgent) {
      const tally = flags.of(flag)
      tally.addReported(variation, reason, count)
      if (userAgent !== undefined) tally.noteClient(userAgent)
    },

    countMissing({ namespace, environment, key }, times = 1) {
      missedCount += times
      const isName = [namespace, environment, key].every((name) => name.length <= keyCharactersMax)
      missing.add(isName ? toTallyKey({ namespace, environment, key }) : '', times)
    },

    *drain(nowMs, take) {
      buffered.flush()
      const tallies = flags.all()
      for (const tally of tallies) yield tally.drain(take)
      // Last, so that the frequent counters have consecutive numbers. This reduces the size of a slice to a third.
      for (const tally of tallies) yield tally.drainClients(nowMs, take)
      flags.drainMarks(take)
      missing.drain((name, count) => take(missingCell(name), count))
      flags.endDeleted(isDeleted, take)
    },

    unnamedEnvironments: new UnnamedEnvironments(ruleset),
    missed: () => missedCount,

    totals() {
      buffered.flush()
      return flags.totals()
    },

    byFlag() {
      buffered.flush()
      return flags.byFlag()
    },
  }
}

/** Returns a function that counts and enrolls an evaluation, and those of the flags that it depends on. */
export function createEvaluationRecorder(
  add: EvaluationMeter['add'],
  enroll: EvaluationMeter['enroll'],
): EvaluationMeter['count'] {
  return (flag, evaluation, request) => {
    const { context, nowMs, userAgent, isBulk } = request
    add(flag, evaluation, { times: 1, userAgent })
    enroll(flag, evaluation, request)
    if (!flag.asksFlags || isBulk) return
    for (const asked of flag.askedFlags(context, nowMs)) {
      add(asked.flag, asked.evaluation, { times: 1, userAgent })
      enroll(asked.flag, asked.evaluation, request)
    }
  }
}

function missingCell(name: string): Cell {
  const [namespace = '', environment = '', flag = ''] = name.split('|')
  return { namespace, environment, flag, variation: '', reason: missingReason }
}
