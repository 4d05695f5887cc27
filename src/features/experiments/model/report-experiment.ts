import { formatInstant } from '../../../evaluation/compile/time/instant.ts'
import type { Experiment, Flag, OutcomeEvent } from '../../../evaluation/model/model.ts'
import { assignmentsAt, tallyAssignments } from './assignments.ts'
import { type Arm, countSubjects, type SubjectCounts, summarizeArm } from './compare.ts'
import type { Comparison } from './comparison.ts'
import type { ComparisonSample } from './comparison-sample.ts'
import type { EventReport, ExperimentReport, VariationReport } from './experiment-report.ts'
import { describeVerdict } from './experiment-verdict.ts'
import type { Findings } from './findings.ts'
import type { Arms } from './statistics/difference.ts'
import { exactRate } from './statistics/exact-rate.ts'
import { compareMeans, compareShares, type ExperimentDifference } from './statistics/experiment-difference.ts'
import { mismatchAlpha } from './statistics/sample-ratio.ts'

/** The probability that any interval ever excludes the true difference. */
const alpha = 0.05

/**
 * Returns the current results of an experiment. They are valid at any time: repeated checks do not increase the
 * probability of an error.
 */
export function reportExperiment(
  { flag, experiment, environment }: { flag: Flag; experiment: Experiment; environment: string },
  { variations }: Comparison,
  sample: ComparisonSample,
  nowMs: number,
): ExperimentReport {
  const counted = countSubjects(sample, variations.length)
  const p = Math.min(1, Math.exp(-sample.findings.raise('ratio', sample.ratioEvidence())))
  const since = sample.served.flatMap((set) => set.all()).reduce((first, { at }) => Math.min(first, at), Infinity)
  const hasBegun = since < Infinity
  const sampledOneIn = 2 ** (sample.served[0]?.level ?? 0)
  const report = {
    key: flag.key,
    environment,
    control: experiment.control,
    subjects: counted.subjects * sampledOneIn,
    ...(sampledOneIn > 1 && { sampledOneIn }),
    since: hasBegun ? formatInstant(since * 1_000) : undefined,
    events: experiment.events.map((event, place) =>
      reportEvent(
        { event, place, variations, control: variations.indexOf(experiment.control) },
        sample,
        counted,
        nowMs,
      ),
    ),
    sampleRatio: { p, mismatch: p <= mismatchAlpha },
    switched: counted.switched / Math.max(1, counted.subjects),
  }
  return { ...report, verdict: describeVerdict(report, hasBegun ? nowMs - since * 1_000 : 0) }
}

interface ComparedEvent {
  readonly event: OutcomeEvent
  readonly place: number
  readonly variations: readonly string[]
  /** Index of the control, or -1 if the flag no longer has it. */
  readonly control: number
}

function reportEvent(
  { event, place, variations, control }: ComparedEvent,
  sample: ComparisonSample,
  { strata }: SubjectCounts,
  nowMs: number,
): EventReport {
  const arms = strata.map(({ subjects }) => subjects.map((of) => summarizeArm(sample, of, { ...event, place }, nowMs)))
  const assignments = event.kind === 'conversion' ? assignmentsAt(sample, place) : []
  const level = {
    alpha: alpha / (variations.length - 1),
    served: sample.served[0]?.level ?? 0,
    converted: sample.converted[place]?.level ?? 0,
  }
  return {
    ...event,
    variations: variations.map((variation, index) => {
      const report = summarize(
        variation,
        arms.map((of) => of[index] as Arm),
        event,
      )
      if (index === control || control < 0) return report
      const pairs = arms.map((of): Arms<Arm> => ({ control: of[control] as Arm, variation: of[index] as Arm }))
      const difference =
        event.kind === 'conversion'
          ? compareShares(pairs, tallyAssignments(assignments, { control, variation: index }), level)
          : compareMeans(pairs, level)
      return difference ? { ...report, ...lasting(difference, `${place} ${index}`, sample.findings) } : report
    }),
  }
}

function summarize(variation: string, arms: readonly Arm[], { kind, cap }: OutcomeEvent): VariationReport {
  const sum = (of: (arm: Arm) => number) => arms.reduce((total, arm) => total + of(arm), 0)
  const subjects = sum(({ n }) => n)
  const outcomes = sum(({ x }) => x)
  const isShare = kind === 'conversion'
  return {
    variation,
    subjects,
    outcomes,
    estimate: subjects === 0 ? 0 : (isShare ? outcomes : sum((arm) => arm.sum)) / subjects,
    interval: isShare ? exactRate({ n: subjects, x: outcomes }, alpha) : undefined,
    capped: cap === undefined ? undefined : sum(({ capped }) => capped),
  }
}

/**
 * Keeps proven results: the limit next to 0 never moves towards 0, and p never increases. The other limit can move,
 * because the difference grows while more subjects have the event.
 */
function lasting({ difference, lift }: ExperimentDifference, name: string, findings: Findings): ExperimentDifference {
  const { estimate, low, high, p } = difference
  const lowest = findings.raise(`${name} low`, low)
  const highest = -findings.raise(`${name} high`, -high)
  const kept = {
    estimate,
    low: lowest > 0 && lowest < high ? lowest : low,
    high: highest < 0 && highest > low ? highest : high,
    p: Math.exp(-findings.raise(`${name} p`, -Math.log(p))),
  }
  return lift ? { difference: kept, lift } : { difference: kept }
}
