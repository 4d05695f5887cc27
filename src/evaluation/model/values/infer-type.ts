import type { FlagType, Json } from '../model.ts'

/** Goes by the values. A boolean among other values is probably a typo, which the type warning then points out. */
export function inferType(variations: Readonly<Record<string, Json>> = {}): FlagType {
  const types = new Set(Object.values(variations).map((value) => typeof value))
  if (types.size === 0 || types.has('boolean')) return 'boolean'
  const [only] = types
  return types.size === 1 && (only === 'string' || only === 'number') ? only : 'json'
}
