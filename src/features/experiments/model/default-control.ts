import type { FlagDefinition } from '../../../evaluation/model/model.ts'

/** Returns the variation that experiments and guards compare with by default: the off variation, or else the first. */
export function defaultControl({
  variations,
  offVariation,
}: Pick<FlagDefinition, 'variations' | 'offVariation'>): string {
  const names = Object.keys(variations)
  return offVariation ?? (names.includes('off') ? 'off' : (names[0] ?? ''))
}
