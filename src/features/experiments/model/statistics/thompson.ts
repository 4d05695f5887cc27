import { type Random, randomFraction, seededRandom } from '../../../../base/random.ts'
import type { Outcomes } from './difference.ts'

/** Sum of the weights of a rollout. */
const weightSum = 10_000
/** One draw equals one basis point. */
const draws = 10_000
/** All nodes use the same seed, so they calculate the same weights. */
const seed = 1

/**
 * Returns the probability that each arm has the highest rate, from random draws. Each rate has the distribution Beta(1
 * + x, 1 + n - x).
 */
export function probabilityBest(arms: readonly Outcomes[]): number[] {
  const random = seededRandom(seed)
  const wins = arms.map(() => 0)
  for (let draw = 0; draw < draws; draw++) {
    const rates = arms.map(({ n, x }) => betaDraw(1 + x, 1 + n - x, random))
    const best = rates.indexOf(Math.max(...rates))
    wins[best] = (wins[best] as number) + 1
  }
  return wins.map((count) => count / draws)
}

/**
 * Returns the weights for a time slice in basis points, according to the probability that each arm is the best
 * (Thompson sampling). The minimum is `floor`, a number from 0 to 1.
 */
export function thompsonWeights(arms: readonly Outcomes[], floor: number): number[] {
  const shares = probabilityBest(arms).map((best) => weightSum * (floor + (1 - arms.length * floor) * best))
  const weights = shares.map(Math.floor)
  const left = weightSum - weights.reduce((sum, weight) => sum + weight, 0)
  const getRemainder = (index: number) => (shares[index] as number) % 1
  const byRemainder = [...weights.keys()].sort((a, b) => getRemainder(b) - getRemainder(a) || a - b)
  for (const index of byRemainder.slice(0, left)) weights[index] = (weights[index] as number) + 1
  return weights
}

function betaDraw(a: number, b: number, random: Random): number {
  const first = gammaDraw(a, random)
  return first / (first + gammaDraw(b, random))
}

/** Marsaglia and Tsang, "A simple method for generating gamma variables" (2000), for shapes from 1 on. */
function gammaDraw(shape: number, random: Random): number {
  const d = shape - 1 / 3
  const c = 1 / Math.sqrt(9 * d)
  for (;;) {
    const normal = Math.sqrt(-2 * Math.log(1 - randomFraction(random))) * Math.cos(2 * Math.PI * randomFraction(random))
    const v = (1 + c * normal) ** 3
    if (v > 0 && Math.log(1 - randomFraction(random)) < 0.5 * normal * normal + d - d * v + d * Math.log(v))
      return d * v
  }
}
