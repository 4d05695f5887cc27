import type { OutcomeEvent } from '../../../evaluation/model/model.ts'
import type { ComparisonSample } from './comparison-sample.ts'
import type { Observation, Observations } from './observations.ts'
import type { Outcomes, Totals } from './statistics/difference.ts'
import { anyBucketing, rangeAt, type Stratum } from './stratum.ts'
import { countLeadingZeros, type SubjectKey } from './subject-hash.ts'

/** The results of the subjects of one variation. */
export interface Arm extends Outcomes, Totals {
  /** Subjects whose total exceeded the cap, and counts as the cap. */
  readonly capped: number
}

/** Maps subjects to the time of their first evaluation. */
export type Subjects = ReadonlyMap<SubjectKey, number>

/** The subjects whose first evaluation used the same weights. */
export interface CountedStratum {
  readonly stratum: Stratum
  /** Per variation: the subjects whose bucket still has it. */
  readonly subjects: readonly Subjects[]
}

export interface SubjectCounts {
  readonly strata: readonly CountedStratum[]
  /** Distinct subjects of the sample. */
  readonly subjects: number
  /**
   * Subjects with several variations despite constant weights, for example because of rules with different hashes. They
   * count for the first one.
   */
  readonly switched: number
}

/**
 * Assigns each subject to the weights and the variation of the first evaluation. A later change of weights moves
 * buckets, regardless of whether their subjects return. The result excludes these buckets, so the variations stay
 * comparable, and all later events count.
 */
export function countSubjects(sample: ComparisonSample, variations: number): SubjectCounts {
  const { strata } = sample
  const observations = sample.served.flatMap((set) => set.inOrder())
  const lastAt = strata.map(() => 0)
  for (const { stratum, at } of [...observations, ...sample.converted.flatMap((set) => set.inOrder())])
    lastAt[stratum] = Math.max(lastAt[stratum] as number, at)
  const isSameHash = (a: Observation, stratum: number) => strata[a.stratum]?.bucketing === strata[stratum]?.bucketing
  const isMoved = (observation: Observation, variation: number) =>
    strata.some((other, index) => {
      const until = lastAt[index] as number
      if (until <= observation.at || !isSameHash(observation, index)) return false
      return rangeAt(other, observation.bucket, until).variation !== variation
    })
  const counted = strata.map((stratum) => ({
    stratum,
    subjects: Array.from({ length: variations }, () => new Map<SubjectKey, number>()),
  }))
  const first = new Map<SubjectKey, Observation>()
  const switched = new Set<SubjectKey>()
  for (const observation of observations) {
    const { key, stratum, at } = observation
    const variation = sample.findVariation(observation)
    const held = first.get(key)
    if (held) {
      const isKnown = [held.stratum, stratum].every((index) => strata[index]?.bucketing !== anyBucketing)
      if (isKnown && !isSameHash(held, stratum) && sample.findVariation(held) !== variation) switched.add(key)
      continue
    }
    first.set(key, observation)
    if (!isMoved(observation, variation)) counted[stratum]?.subjects[variation]?.set(key, at)
  }
  return { strata: counted, subjects: first.size, switched: switched.size }
}

/** Returns the subjects of a bandit by their first variation, because it changes the weights continuously. */
export function groupByFirstVariation({ served }: Pick<ComparisonSample, 'served'>): Subjects[] {
  const first = new Map<SubjectKey, { readonly at: number; readonly variation: number }>()
  for (const [variation, set] of served.entries())
    for (const { key, at } of set.inOrder())
      if (at < (first.get(key)?.at ?? Number.POSITIVE_INFINITY)) first.set(key, { at, variation })
  const subjects = served.map(() => new Map<SubjectKey, number>())
  for (const [key, { at, variation }] of first) subjects[variation]?.set(key, at)
  return subjects
}

/** Adds up the results of subjects. Excludes subjects whose window is still open. */
export function summarizeArm(
  sample: ComparisonSample,
  subjects: Subjects,
  event: { readonly place: number } & OutcomeEvent,
  nowMs: number,
): Arm {
  const windowSeconds = (event.windowMs ?? 0) / 1_000
  const { cap = Number.POSITIVE_INFINITY } = event
  const converted = sample.converted[event.place] as Observations
  const arm = { n: 0, x: 0, sum: 0, sumSquares: 0, capped: 0 }
  for (const [key, servedAt] of subjects) {
    if (servedAt + windowSeconds > nowMs / 1_000 || countLeadingZeros(key) < converted.level) continue
    arm.n++
    if (event.kind === 'conversion') {
      if (converted.has(key)) arm.x++
      continue
    }
    const totals = [...sample.listTotals(key)].filter((one) => one.event === event.place)
    if (totals.length > 0) arm.x++
    const total = totals.reduce((sum, one) => sum + one.total, 0)
    const counted = Math.max(-cap, Math.min(cap, total))
    if (counted !== total) arm.capped++
    arm.sum += counted
    arm.sumSquares += counted * counted
  }
  return arm
}
