import type { UnleashContext } from '../../../scripts/unleash/sdk.ts'
import type { EvaluationContext } from '../../../src/evaluation/model/model.ts'
import type { Ruleset } from '../../../src/evaluation/ruleset/ruleset.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'
import { vendorToDocument } from '../../support/vendor-to-document.ts'

/** The result of Unleash's `getVariant`. */
export interface VariantResult {
  readonly name: string
  readonly payload?: { readonly type: string; readonly value: string }
  readonly enabled: boolean
  readonly feature_enabled: boolean
}

/** Imports an Unleash state and returns its ruleset. */
export function importUnleash(state: unknown): Ruleset {
  const { flags, segments } = vendorToDocument('unleash', state, 'default').document
  return rulesetOf(flags as object[], segments as object[])
}

/** Translates an Unleash context into ours, according to the table at translateUnleash. */
export function contextOf({ userId, properties, ...fields }: UnleashContext): EvaluationContext {
  const known = Object.fromEntries(Object.entries(fields).filter(([, value]) => value !== undefined && value !== null))
  return { ...properties, ...known, ...(userId === undefined ? {} : { targetingKey: userId }) }
}

export function isEnabled(rules: Ruleset, feature: string, context: UnleashContext, nowMs: number): boolean {
  return Boolean(resultOf(rules, feature, context, nowMs))
}

export function getVariant(rules: Ruleset, feature: string, context: UnleashContext, nowMs: number): VariantResult {
  const result = resultOf(rules, feature, context, nowMs)
  if (typeof result === 'object') return result as unknown as VariantResult
  return { name: 'disabled', enabled: false, feature_enabled: result }
}

function resultOf(rules: Ruleset, feature: string, context: UnleashContext, nowMs: number): boolean | object {
  const flag = rules.find('default', 'default', feature)
  if (!flag) return false
  const { value, errorCode } = flag.evaluate(contextOf(context), nowMs)
  if (errorCode !== undefined || value === undefined || (typeof value !== 'boolean' && typeof value !== 'object'))
    throw new Error(`${feature} answers ${errorCode} ${JSON.stringify(value)}`)
  return value ?? false
}
