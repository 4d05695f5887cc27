import type { Flag, Guard } from '../../../evaluation/model/model.ts'
import { assignmentsAt, tallyAssignments } from './assignments.ts'
import { type Comparison, listActiveGuards } from './comparison.ts'
import type { ComparisonSample } from './comparison-sample.ts'
import type { Observations } from './observations.ts'
import type { Outcomes } from './statistics/difference.ts'
import { guardEvidence } from './statistics/guard-evidence.ts'
import { sampledShare } from './statistics/level-alpha.ts'
import { restartEvery } from './statistics/ratio-evidence.ts'
import type { SubjectKey } from './subject-hash.ts'

/** JSON cannot represent larger numbers. */
const lnEvidenceMax = 700

/** The result of a guard for one variation. */
export interface GuardReport extends Guard {
  readonly variation: string
  /** Subjects with the variation, and those of them with the event. Estimates if a sample is full. */
  readonly served: Outcomes
  readonly control: Outcomes
  /** Number of subjects with the event that the evidence is based on. */
  readonly affected: number
  /** The highest evidence so far: the likelihood ratio for a variation that is worse than tolerated. */
  readonly evidence: number
  /** The evidence that triggers the guard. */
  readonly needed: number
  readonly enough: boolean
  readonly fires: boolean
}

/** Returns the results of a flag's guards in one environment, for each variation. */
export function reportGuards(
  flag: Flag,
  environment: string,
  comparison: Comparison,
  sample: ComparisonSample,
): GuardReport[] {
  const size = comparison.variations.length
  const served = subjectsWith(sample, sample.served[0], size)
  const affected = sample.converted.map((set) => subjectsWith(sample, set, size))
  const assignments = comparison.events.map((_, place) => assignmentsAt(sample, place))
  return listActiveGuards(flag, environment).flatMap((guard) => {
    const { event, against, better = 'down', worseBy = { relative: 0 }, confidence = 0.99, minSubjects = 0 } = guard
    const place = comparison.events.findIndex(({ name }) => name === event)
    const control = comparison.variations.indexOf(against)
    if (control < 0) return []
    const alpha = (1 - confidence) / (comparison.variations.length - 1)
    return comparison.variations.flatMap((variation, index) => {
      if (index === control) return []
      const tallies = tallyAssignments(assignments[place] ?? [], { control, variation: index }, restartEvery)
      const toOutcomes = (arm: number): Outcomes => {
        const n = served[arm] ?? 0
        const x = affected[place]?.[arm] ?? 0
        // Both are estimates from different samples.
        return { n: Math.max(n, x), x }
      }
      const arms = { control: toOutcomes(control), variation: toOutcomes(index) }
      const { logE, enough } = guardEvidence(tallies, { worseBy, better, alpha, minSubjects, served: arms })
      const level = sample.converted[place]?.level ?? 0
      const name = JSON.stringify([event, better, against, variation, worseBy, confidence])
      const highest = sample.findings.raise(name, Math.max(0, logE + Math.log(sampledShare([level]))))
      const evidence = Math.exp(Math.min(highest, lnEvidenceMax))
      return {
        ...guard,
        variation,
        served: arms.variation,
        control: arms.control,
        affected: tallies.reduce((sum, one) => sum + one.control.x + one.variation.x, 0),
        evidence,
        needed: 1 / alpha,
        enough,
        fires: enough && evidence >= 1 / alpha,
      }
    })
  })
}

/**
 * Returns the number of subjects in a set per variation, including subjects that had another one before. Estimates if
 * the sample is full.
 */
function subjectsWith(sample: ComparisonSample, set: Observations | undefined, variations: number): number[] {
  const subjects = Array.from({ length: variations }, () => new Set<SubjectKey>())
  for (const observation of set?.all() ?? []) subjects[sample.findVariation(observation)]?.add(observation.key)
  return subjects.map(({ size }) => size * 2 ** (set?.level ?? 0))
}
