import { trimText } from '../../../base/text/list-text.ts'
import { parseNumber } from '../../../base/text/number-text.ts'
import type { FlagDefinition, Rollout, Serve, Targeting, Weight } from '../model.ts'
import { bucketsCount } from '../names.ts'
import { withoutUndefined } from './well-formed.ts'

interface RolloutServe {
  readonly rollout: Rollout
}

/** True if the percentage has at most two decimals, apart from rounding errors. */
export function isInHundredths(percentage: number): boolean {
  return Math.abs(percentage * 100 - Math.round(percentage * 100)) < 1e-6
}

/** Converts basis points to a percentage without rounding errors: 0.7 is 0.007 %. */
export function toPercent(basisPoints: number): number {
  return Math.round(basisPoints * 10) / 1_000
}

/** Converts a percentage to basis points, the unit of weights: 7.5 % is 750. */
export function toBasisPoints(percentage: number): number {
  return Math.round(percentage * (bucketsCount / 100))
}

/** What `parsePercentage` accepts, for error messages. */
export const percentageForm = 'a number from 0 to 100 in steps of 0.01'

/** Parses a percentage that a user typed: `7.5`, `7,5`, `7.5 %` or `%7,5`. Returns undefined for everything else. */
export function parsePercentage(text: string): number | undefined {
  const [, number = ''] = /^%?([^%]*)%?$/.exec(trimText(text)) ?? []
  const percentage = parseNumber(number)
  return percentage !== undefined && isPercentage(percentage) ? percentage : undefined
}

function isPercentage(value: number): boolean {
  return value >= 0 && value <= 100 && isInHundredths(value)
}

/**
 * Returns a fallthrough that serves `variation` to a percentage of subjects (0 to 100, in steps of 0.01). The rest get
 * the off variation, or the only other one. An existing rollout keeps its guards, hash and order, so raising the
 * percentage drops nobody. If this is impossible, returns the reason as a string.
 */
export function createPercentageServe(
  percentage: number,
  variations: readonly string[],
  inForce: Targeting,
  variation = 'on',
): RolloutServe | string {
  if (!variations.includes(variation)) return `requires a variation "${variation}". Use a complete rollout instead`
  const others = variations.filter((name) => name !== variation)
  const { offVariation, fallthrough } = inForce
  const rest =
    others.find((name) => name === offVariation) ??
    others.find((name) => name === 'off') ??
    (others.length === 1 ? others[0] : undefined)
  if (rest === undefined) return 'requires an off variation for the other users. Use a complete rollout instead'
  const weight = toBasisPoints(percentage)
  const weights = [
    { variation, weight },
    { variation: rest, weight: bucketsCount - weight },
  ]
  const before = fallthrough && 'rollout' in fallthrough ? fallthrough.rollout.weights : []
  const order = before.map((one) => one.variation)
  const isTurned = order.length === 2 && order[0] === rest && order[1] === variation
  return createWeightedServe(isTurned ? weights.reverse() : weights, fallthrough)
}

/** Returns a fallthrough with these weights, keeping the previous one's hash and guards. */
export function createWeightedServe(weights: readonly Weight[], former: Serve | undefined): RolloutServe {
  const { algorithm, bucketBy, salt, buckets, guards } = former && 'rollout' in former ? former.rollout : {}
  return { rollout: { ...withoutUndefined({ algorithm, bucketBy, salt, buckets, guards }), weights } }
}

/**
 * Sets one variation's percentage. The others keep their order and proportions. Returns undefined if no other variation
 * has any weight.
 */
export function withPercentage(
  weights: readonly Weight[],
  variation: string,
  percentage: number,
): readonly Weight[] | undefined {
  const weight = toBasisPoints(percentage)
  const others = weights.filter((one) => one.variation !== variation)
  const total = others.reduce((sum, one) => sum + one.weight, 0)
  if (total === 0) return undefined
  let sum = 0
  let end = 0
  const scaled = new Map<string, number>()
  for (const one of others) {
    sum += one.weight
    const start = end
    end = Math.round((sum / total) * (bucketsCount - weight))
    scaled.set(one.variation, end - start)
  }
  const order = others.length < weights.length ? weights : [{ variation, weight }, ...weights]
  return order.map((one) => ({ variation: one.variation, weight: scaled.get(one.variation) ?? weight }))
}

/** Returns `on` if it exists, otherwise the first variation with the value true, if any. */
export function findMainVariation({ variations }: Pick<FlagDefinition, 'variations'>): string | undefined {
  return Object.hasOwn(variations, 'on') ? 'on' : Object.keys(variations).find((name) => variations[name] === true)
}

/** Converts a serve to a merge patch for `fallthrough` that also cancels all steps and any bandit. */
export function toFallthroughPatch(serve: Serve): object {
  const rollout = 'rollout' in serve ? serve.rollout : undefined
  const ended = { schedule: null, curve: null, bandit: null, waitingSteps: null, release: null }
  return { variation: null, rollout: { ...rollout, ...ended } }
}
