import { FlagdCore } from '@openfeature/flagd-core'
import type { EvaluationContext } from '../../../../src/evaluation/model/model.ts'
import type { Ruleset } from '../../../../src/evaluation/ruleset/ruleset.ts'
import { rulesetOf } from '../../../evaluation/testbed.ts'
import { vendorToDocument } from '../../../support/vendor-to-document.ts'

/** The result of an evaluation: a variation with its value, nothing (the caller's default applies), or an error. */
export type Outcome = { readonly variation: string; readonly value: unknown } | 'nothing' | 'error'

/** Evaluates a flag of a document. */
export type Asked = (flagKey: string, context: EvaluationContext, nowMs?: number) => Outcome

/** Imports a flagd document and returns its ruleset. */
export function importFlagd(document: unknown): Ruleset {
  return rulesetOf(vendorToDocument('flagd', document, 'default').document.flags as object[])
}

export function ours(document: unknown): Asked {
  const ruleset = importFlagd(document)
  return (flagKey, context, nowMs = 0) => {
    const flag = ruleset.find('default', 'default', flagKey)
    if (!flag) throw new Error(`there is no flag "${flagKey}"`)
    const { variation, value, errorCode } = flag.evaluate(context, nowMs)
    if (errorCode !== undefined) return 'error'
    return variation === undefined ? 'nothing' : { variation, value }
  }
}

const silence = { error: () => {}, warn: () => {}, info: () => {}, debug: () => {} }

/**
 * Evaluates with flagd's own JavaScript evaluator, in the mode without code generation. The other mode renders a null
 * operand of `cat` as "null". This mode, the flagd server and our evaluator omit it.
 */
export function flagds(document: unknown): Asked {
  const core = new FlagdCore(undefined, silence, { disableDynamicCodeGeneration: true })
  core.setConfigurations(JSON.stringify(document))
  return (flagKey, context) => {
    const flag = core.getFlag(flagKey)
    if (!flag) throw new Error(`there is no flag "${flagKey}"`)
    if (flag.state === 'DISABLED') return 'nothing'
    const { variant, value, errorCode } = flag.evaluate({ ...context } as Parameters<typeof flag.evaluate>[0])
    if (errorCode !== undefined) return 'error'
    return variant === undefined ? 'nothing' : { variation: variant, value }
  }
}
