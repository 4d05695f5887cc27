import { getEffectiveSettings } from '../evaluation/model/effective-settings.ts'
import { pickProperties } from '../evaluation/model/flag-properties.ts'
import type { FlagDefinition } from '../evaluation/model/model.ts'
import { findServable } from '../evaluation/model/served.ts'

/** For formats that allow only one type per flag. A second type can belong to another environment's variations. */
export function exportedVariations(flag: FlagDefinition, environment: string): FlagDefinition['variations'] {
  const { variations } = flag
  if (new Set(Object.values(variations).map((value) => typeof value)).size <= 1) return variations
  const names = findServable(Object.keys(variations), getEffectiveSettings(flag, environment).targeting)
  return names.length > 0 ? pickProperties(variations, names) : variations
}
