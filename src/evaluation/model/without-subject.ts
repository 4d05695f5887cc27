import type { Evaluation, FlagDefinition, Weight } from './model.ts'

export type Variations = Pick<FlagDefinition, 'variations' | 'offVariation'>

/** True if a result means off. `false` does, unless the `other` variation is the flag's off variation. */
export function meansOff(
  other: string | undefined,
  { variation, value }: Pick<Evaluation, 'variation' | 'value'>,
  offVariation: string | undefined,
): boolean {
  return variation === offVariation || (value === false && other !== offVariation)
}

/** Returns the weight that our algorithm serves without a subject: the last one, unless the flag is at 0%. */
export function weightWithoutSubject(
  weights: readonly Weight[],
  { variations, offVariation }: Variations,
): Weight | undefined {
  const last = weights.at(-1)
  const [only, ...others] = weights.filter(({ weight }) => weight > 0)
  if (!only || others.length > 0) return last
  return meansOff(last?.variation, { ...only, value: variations[only.variation] }, offVariation) ? only : last
}
