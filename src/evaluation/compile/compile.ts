import { type EffectiveSettings, getEffectiveSettings } from '../model/effective-settings.ts'
import type { Condition, Evaluation, EvaluationContext, FlagDefinition, Prerequisite, Rule } from '../model/model.ts'
import { type Compilation, compilePart, type Evaluator, internPath, noteReference, type Test } from './compilation.ts'
import { compileHideId } from './conditions/hidden-ids.ts'
import { type FindRules, indexRules } from './conditions/rule-index.ts'
import { type CompiledCondition, compileSharedCondition } from './conditions/shared-conditions.ts'
import type { Trace } from './explain/trace.ts'
import { compileOverrides, type Override } from './serve/overrides.ts'
import {
  type CompiledServe,
  compileCoverage,
  compileServe,
  type FlagDeps,
  type ServeFrame,
  serveVariation,
} from './serve/serve.ts'
import { createConstantEvaluator, createConstantTable, type ServeTable } from './serve/serve-table.ts'
import { compileSwitch, type Switch } from './time/schedule.ts'

/**
 * A flag as data: conditions, and a variation or plain rollout for each. Bulk evaluations use it to share work between
 * flags (`bulk-table.ts`).
 */
export interface DecisionTable {
  /**
   * In order. The first match selects the entry of `serves` with the same index; the last entry applies if none
   * matches.
   */
  readonly rules: readonly CompiledRule[]
  readonly serves: readonly ServeTable[]
  /** The flags that are checked before the rules, and the result if one is not satisfied. */
  readonly prerequisites?: readonly Prerequisite[]
  readonly off?: ServeTable
}

/** The compiled form of a flag in one environment. */
export interface Decision {
  /** Returns whether the flag is on at a time. */
  readonly isOn: Switch
  readonly answer: Evaluator
  /** True if neither context nor time can change the result. */
  readonly constant: boolean
  /** The same as data, if possible. */
  readonly decisionTable: DecisionTable | undefined
}

/** Returns the off answer if the prerequisite is not satisfied, otherwise undefined. */
type Unmet = (context: EvaluationContext, nowMs: number, trace: Trace | undefined) => Evaluation | undefined

export interface CompiledRule extends CompiledCondition, CompiledServe {
  readonly id: string | undefined
  readonly at: string
  /** Undefined if the rule covers only some subjects. */
  readonly condition: Condition | undefined
}

/** A compiled serve that never refers to the fallthrough. */
interface CompiledResult extends CompiledServe {
  readonly serve: Evaluator
}

const alwaysOn: Switch = () => true
const alwaysOff: Switch = () => false

/**
 * Compiles a flag for one environment. Never throws. The result depends only on the flag and its references. An invalid
 * part returns PARSE_ERROR for the contexts that reach it.
 */
export function compileDecision(definition: FlagDefinition, environment: string, compilation: Compilation): Decision {
  const settings = getEffectiveSettings(definition, environment)
  const { targeting, enabled, switchSchedule, locate } = settings
  const flag: FlagDeps = {
    key: definition.key,
    experiment: definition.experiment,
    offVariation: targeting.offVariation,
    variations: new Map(Object.entries(definition.variations)),
    hideId: compileHideId(definition.idSalt),
  }
  const off = compileOff(settings, 'DISABLED', flag, compilation)
  const unmets = (targeting.prerequisites ?? []).map((prerequisite, index) =>
    compilePrerequisite(prerequisite, `${locate('prerequisites')}[${index}]`, off.serve, compilation),
  )
  const overrides = compileOverrides(
    targeting.overrides ?? {},
    targeting.offVariation,
    locate('overrides'),
    flag,
    compilation,
  )
  const rules = (targeting.rules ?? []).map((rule, index) =>
    compileRule(rule, `${locate('rules')}[${index}]`, flag, compilation),
  )
  const plain = unmets.length === 0 && !overrides && rules.length === 0
  const fallthrough = compileFallthrough(settings, plain, flag, compilation)
  const isAlways = plain && (!targeting.fallthrough || 'variation' in targeting.fallthrough)
  const find = indexRules(rules)
  const on = plain ? fallthrough.serve : decide(unmets, overrides, { rules, find }, fallthrough.serve)
  if (switchSchedule.length > 0) {
    const isOn = compileSwitch(enabled, switchSchedule, locate('switchSchedule'), compilation)
    const answer: Evaluator = (context, nowMs, trace) => (isOn(nowMs) ? on : off.serve)(context, nowMs, trace)
    return { isOn, answer, constant: false, decisionTable: undefined }
  }
  const recordsExposure = compilation.exposing.length > 0
  if (!enabled) {
    const decisionTable = recordsExposure ? undefined : buildDecisionTable([], off)
    return { isOn: alwaysOff, answer: off.serve, constant: true, decisionTable }
  }
  const hasMore = recordsExposure || overrides !== undefined || find !== undefined
  let decisionTable = hasMore ? undefined : buildDecisionTable(rules, fallthrough)
  if (unmets.length > 0)
    decisionTable &&= off.data && { ...decisionTable, prerequisites: targeting.prerequisites, off: off.data }
  return { isOn: alwaysOn, answer: on, constant: isAlways, decisionTable }
}

/** Returns undefined if a serve cannot be represented as a table. */
function buildDecisionTable(rules: readonly CompiledRule[], last: CompiledResult): DecisionTable | undefined {
  const serves = [...rules, last].map(({ data }) => data)
  if (!serves.every((data) => data !== undefined)) return undefined
  return { rules, serves }
}

/** Evaluates prerequisites, overrides, rules and fallthrough in this order. A trace includes every rule. */
function decide(
  unmets: readonly Unmet[],
  overrides: Override | undefined,
  { rules, find }: { readonly rules: readonly CompiledRule[]; readonly find: FindRules<CompiledRule> | undefined },
  fallthrough: Evaluator,
): Evaluator {
  return (context, nowMs, trace) => {
    for (let i = 0; i < unmets.length; i++) {
      const off = (unmets[i] as Unmet)(context, nowMs, trace)
      if (off) return off
    }
    const override = overrides?.(context, nowMs, trace)
    if (override) return override
    const mayHold = find && !trace ? find(context) : rules
    for (let i = 0; i < mayHold.length; i++) {
      const rule = mayHold[i] as CompiledRule
      const outcome = (trace ? rule.test : rule.shared)(context, nowMs, trace)
      if (trace) trace.push({ kind: 'rule', at: rule.at, subject: rule.id, outcome })
      if (outcome) return rule.serve(context, nowMs, trace) ?? fallthrough(context, nowMs, trace)
    }
    return fallthrough(context, nowMs, trace)
  }
}

function compileOff(
  { targeting, locate }: EffectiveSettings,
  reason: 'DISABLED' | 'DEFAULT',
  flag: FlagDeps,
  compilation: Compilation,
): CompiledResult {
  const { offVariation } = targeting
  if (offVariation === undefined) return { serve: noValue(reason), data: undefined }
  const evaluation = compilePart(compilation, locate('offVariation'), () =>
    serveVariation(flag, offVariation, reason, undefined, ''),
  )
  if (typeof evaluation === 'function') return { serve: evaluation, data: undefined }
  return { serve: createConstantEvaluator(evaluation), data: createConstantTable(evaluation) }
}

function compileFallthrough(
  settings: EffectiveSettings,
  plain: boolean,
  flag: FlagDeps,
  compilation: Compilation,
): CompiledResult {
  const { fallthrough } = settings.targeting
  if (!fallthrough) return { serve: noValue('DEFAULT'), data: undefined }
  const frame: ServeFrame = {
    at: internPath(settings.locate('fallthrough')),
    reason: plain ? 'STATIC' : 'DEFAULT',
  }
  const { serve: serving, data } = compileServe(fallthrough, frame, flag, compilation)
  const nothing = noValue('DEFAULT')
  const serve: Evaluator = (context, nowMs, trace) => serving(context, nowMs, trace) ?? nothing(context, nowMs, trace)
  const covers = compileCoverage(fallthrough, frame.at, flag)
  // A serve with data always returns a result.
  if (!covers) return { serve: data ? (serving as Evaluator) : serve, data }
  const off = compileOff(settings, 'DEFAULT', flag, compilation).serve
  return {
    serve: (context, nowMs, trace) => (covers(context, nowMs, trace) ? serve : off)(context, nowMs, trace),
    data: undefined,
  }
}

/** No value, so the caller's default applies. */
function noValue(reason: 'DISABLED' | 'DEFAULT'): Evaluator {
  return createConstantEvaluator({ value: undefined, variation: undefined, reason })
}

function compileRule(rule: Rule, at: string, flag: FlagDeps, compilation: Compilation): CompiledRule {
  const serveAt = internPath(`${at}.serve`)
  const { test, shared, gate } = compileSharedCondition(rule.if, `${at}.if`, compilation)
  const covers = compileCoverage(rule.serve, serveAt, flag)
  const frame: ServeFrame = { at: serveAt, reason: 'TARGETING_MATCH', ruleId: rule.id }
  const { serve, data } = compileServe(rule.serve, frame, flag, compilation)
  const covered = (holds: Test): Test => (covers ? (...asked) => holds(...asked) && covers(...asked) : holds)
  return {
    id: rule.id,
    at: internPath(at),
    condition: covers ? undefined : rule.if,
    gate,
    test: covered(test),
    shared: covered(shared),
    serve,
    data,
  }
}

/**
 * A prerequisite that is missing, circular or without a value also returns the off variation, with PARSE_ERROR, because
 * this is the safe value that the author selected.
 */
function compilePrerequisite(prerequisite: Prerequisite, at: string, off: Evaluator, compilation: Compilation): Unmet {
  const { flag: subject, variations, enabled = false } = prerequisite
  compilation.asksFlags = true
  const asked = compilation.resolver.flag(subject)
  if (typeof asked === 'string') {
    compilation.faults.push({ path: `${at}.flag`, message: asked })
    return offWithError(off, `${at}.flag ${asked}`)
  }
  noteReference(compilation, asked)
  const failed = offWithError(off, `${at} requires the flag "${subject}", which returns an error`)
  return (context, nowMs, trace) => {
    const { variation: actual, errorCode } = asked.evaluateOnce(context, nowMs)
    const isWanted = actual !== undefined && variations.includes(actual)
    const outcome = errorCode === undefined && isWanted && (!enabled || asked.isOn(nowMs))
    if (trace) {
      const details = isWanted && !outcome && errorCode === undefined ? { details: 'the flag is disabled' } : {}
      trace.push({ kind: 'prerequisite', at, subject, actual, expected: variations, outcome, ...details })
    }
    if (outcome) return undefined
    return errorCode === undefined ? off(context, nowMs, trace) : failed(context, nowMs, trace)
  }
}

function offWithError(off: Evaluator, errorDetails: string): Evaluator {
  return (context, nowMs, trace) => {
    if (trace) trace.push({ kind: 'error', at: 'prerequisites', outcome: null, details: errorDetails })
    return { ...off(context, nowMs, trace), reason: 'ERROR', errorCode: 'PARSE_ERROR', errorDetails }
  }
}
