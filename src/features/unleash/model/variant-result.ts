import type { Evaluation, Json } from '../../../evaluation/model/model.ts'

export interface Variant {
  readonly name: string
  readonly payload?: { type: string; value: string } | undefined
}

/** What an Unleash SDK returns: off, on, or on with a variant. */
export type VariantResult = { readonly enabled: false } | { readonly enabled: true; readonly variant?: Variant }

/**
 * Translates a variation. `false` and a missing value are off, `true` is on, and every other value is on with a variant
 * that has the name of the variation and the value as payload. Features from Unleash store the original result as value
 * (see `UnleashVariations`).
 */
export function resultOfVariation(name: string, value: Json | undefined): VariantResult {
  if (value === undefined || value === null || value === false) return { enabled: false }
  if (value === true) return { enabled: true }
  if (typeof value === 'object' && !Array.isArray(value) && value.feature_enabled === true) {
    if (value.enabled !== true) return { enabled: true }
    return {
      enabled: true,
      variant: { name: String(value.name), ...(value.payload ? { payload: value.payload as never } : {}) },
    }
  }
  const type = typeof value === 'string' ? 'string' : typeof value === 'number' ? 'number' : 'json'
  return {
    enabled: true,
    variant: { name, payload: { type, value: typeof value === 'string' ? value : JSON.stringify(value) } },
  }
}

/** A disabled flag is off in Unleash, even if it serves a variant. The exception is the value `true`. */
export function resultOfEvaluation({ variation = '', value, reason }: Evaluation): VariantResult {
  return reason === 'DISABLED' ? { enabled: value === true } : resultOfVariation(variation, value)
}
