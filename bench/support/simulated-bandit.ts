import { randomFraction, seededRandom } from '../../src/base/random.ts'
import { groupByFirstVariation, type Subjects, summarizeArm } from '../../src/features/experiments/model/compare.ts'
import { ComparisonSample } from '../../src/features/experiments/model/comparison-sample.ts'
import { thompsonWeights } from '../../src/features/experiments/model/statistics/thompson.ts'
import { pooled } from '../../src/features/experiments/model/stratum.ts'
import { hashSubject } from '../../src/features/experiments/model/subject-hash.ts'
import { sha256 } from '../../test/support/outcome-mesh.ts'

export interface BanditRun {
  readonly seed: number
  readonly rates: readonly number[]
  readonly users: number
  readonly floor: number
  /** The number of users after which the weights change. Infinity for a fixed split. */
  readonly sliceUsers: number
}

const event = { name: 'purchase', kind: 'conversion', better: 'up', place: 0 } as const
const never = { place: 0, value: undefined, windowSeconds: Number.POSITIVE_INFINITY }

/**
 * Returns the number of purchases that a bandit loses, compared with serving only the best variation. The bandit learns
 * from the samples that nodes store.
 */
export function lostBy({ seed, rates, users, floor, sliceUsers }: BanditRun): number {
  const random = seededRandom(seed)
  const variations = rates.map((_, index) => String(index))
  const sample = new ComparisonSample({ kind: 'bandit', variations, events: [event] })
  const best = Math.max(...rates)
  let weights = rates.map(() => 10_000 / rates.length)
  let lost = 0
  for (let user = 0; user < users; user++) {
    if (user > 0 && user % sliceUsers === 0) weights = learn(sample, floor, user)
    const variation = pick(weights, randomFraction(random) * 10_000)
    const rate = rates[variation] as number
    const subject = { variation, hash: hashSubject(sha256(`${seed}-${user}`)), bucket: 0 }
    lost += best - rate
    sample.expose(pooled, subject, user)
    if (randomFraction(random) < rate) sample.track(pooled, subject, never, user)
  }
  return lost
}

function learn(sample: ComparisonSample, floor: number, atSeconds: number): number[] {
  const arms = groupByFirstVariation(sample).map((subjects: Subjects) =>
    summarizeArm(sample, subjects, event, atSeconds * 1_000),
  )
  return thompsonWeights(arms, floor)
}

function pick(weights: readonly number[], point: number): number {
  let below = 0
  for (const [index, weight] of weights.entries()) {
    below += weight
    if (point < below) return index
  }
  return weights.length - 1
}
