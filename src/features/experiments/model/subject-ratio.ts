import type { Observation } from './observations.ts'
import { sampleRatio } from './statistics/sample-ratio.ts'
import { rangeAt, type Stratum } from './stratum.ts'
import type { SubjectKey } from './subject-hash.ts'

/**
 * Returns the logarithm of the evidence that the numbers of subjects do not match the weights. `served` is in
 * chronological order, and only the first evaluation of a subject counts. The evidence multiplies over weights and
 * subjects. Excludes subjects of a ramp, which changes the weights continuously.
 */
export function subjectRatioEvidence(strata: readonly Stratum[], served: readonly Observation[]): number {
  const seen = new Set<SubjectKey>()
  const counts = strata.map(() => new Map<number, number>())
  for (const { key, stratum: index, bucket, at } of served) {
    if (seen.has(key)) continue
    seen.add(key)
    const { variation } = rangeAt(strata[index] as Stratum, bucket, at)
    const held = counts[index] as Map<number, number>
    held.set(variation, (held.get(variation) ?? 0) + 1)
  }
  let logE = 0
  for (const [index, { from, to, ranges }] of strata.entries()) {
    if (to > from) continue
    const weights = new Map<number, number>()
    let begin = 0
    for (const { variation, end } of ranges) {
      weights.set(variation, (weights.get(variation) ?? 0) + end - begin)
      begin = end
    }
    const variations = [...weights.keys()]
    const subjects = variations.map((variation) => counts[index]?.get(variation) ?? 0)
    logE += sampleRatio(subjects, [...weights.values()]).logE
  }
  return logE
}
