import type { FlagDefinition } from '../api/types.ts'

const looks = 8

/**
 * Returns a variation's style number (color, shape and pattern in `tokens.css`): 1 to 8 in the flag's order, and 0 from
 * the ninth on. Style 2, the gray ring, is reserved for the off variation.
 */
export function pickVariationStyle(
  flag: Pick<FlagDefinition, 'variations' | 'offVariation'>,
  variation: string,
): number {
  const names = Object.keys(flag.variations)
  const off = flag.offVariation ?? (names.includes('off') ? 'off' : undefined)
  if (variation === off) return 2
  const place = names.filter((name) => name !== off).indexOf(variation)
  const look = place === 0 ? 1 : place + 2
  return place < 0 || look > looks ? 0 : look
}
