import { evaluationStepsMax } from '../../../base/limits.ts'
import type { Condition, Json, Operator, SegmentDefinition, Serve, Targeting } from '../../model/model.ts'
import { collectFlagReferences, collectSegmentReferences, findReachable } from '../../model/references.ts'
import { findLibrary } from '../libraries.ts'

/**
 * Calculates the maximum duration of an evaluation in advance, in steps of about ten nanoseconds. The result depends
 * only on the ruleset, so all nodes and clients agree. Each segment and referenced flag is evaluated once (see
 * `deciding.ts`), so the sum over all reachable ones is the maximum.
 */

/** Operators that use an index, regardless of the number of values. */
const indexed: ReadonlySet<Operator> = new Set([
  'eq',
  'neq',
  'in',
  'notIn',
  'exists',
  'notExists',
  'flagd:in',
  'unleash:IN',
  'launchdarkly:in',
])
/** The cost of a substring search. Strings in a context can be 64 KiB long. */
export const searchSteps = 10
/** The cost of matching a regular expression. */
export const patternSteps = 100
/** Steps per value for operators that need more than a comparison. */
const stepsPerValue: Readonly<Partial<Record<Operator, number>>> = {
  contains: searchSteps,
  notContains: searchSteps,
  'unleash:STR_CONTAINS': searchSteps,
  matches: patternSteps,
  'unleash:REGEX': patternSteps,
}

/** Returns a condition's cost in steps, excluding the flags and segments that it refers to. */
export function countConditionSteps(condition: Condition): number {
  if ('all' in condition) return condition.all.reduce((sum, one) => sum + countConditionSteps(one), 1)
  if ('any' in condition) return condition.any.reduce((sum, one) => sum + countConditionSteps(one), 1)
  if ('not' in condition) return 1 + countConditionSteps(condition.not)
  // Counts one item. The evaluation counts further ones.
  if ('if' in condition) return 1 + countConditionSteps(condition.if)
  if ('jsonLogic' in condition) return jsonLogicSteps(condition.jsonLogic)
  if (!('attribute' in condition) || indexed.has(condition.op)) return 1
  const { values = [] } = condition
  if (condition.op === 'eqJson') return values.reduce((sum: number, value) => sum + jsonSteps(value), 1)
  return 1 + values.length * (stepsPerValue[condition.op] ?? 1)
}

/** An expression without its library fails before it runs. */
function jsonLogicSteps(expression: Json): number {
  return findLibrary('jsonLogic')?.check(expression, '').steps ?? 1
}

/** Returns the number of nested values, including the outer one. */
function jsonSteps(value: Json): number {
  if (typeof value !== 'object' || value === null) return 1
  return Object.values(value).reduce((sum: number, inner) => sum + jsonSteps(inner), 1)
}

/** Returns a flag's cost in steps in one environment. */
export function countTargetingSteps({
  prerequisites = [],
  overrides = {},
  rules = [],
  fallthrough,
}: Targeting): number {
  const ruleSteps = rules.reduce((sum, rule) => sum + countConditionSteps(rule.if) + serveSteps(rule.serve), 0)
  return (
    1 + prerequisites.length + Object.keys(overrides).length + ruleSteps + (fallthrough ? serveSteps(fallthrough) : 0)
  )
}

/** Returns a segment's cost in steps. Its user lists are indexed. */
export function countSegmentSteps(segment: SegmentDefinition): number {
  return 1 + (segment.if ? countConditionSteps(segment.if) : 0)
}

function serveSteps(serve: Serve): number {
  return 'jsonLogic' in serve ? jsonLogicSteps(serve.jsonLogic) : 1
}

/**
 * The step limit for stored flags, which fits the largest possible flag (about 200 ms). It keeps flags that predate
 * `evaluationStepsMax` working, and their exports importable.
 */
export const storedStepsMax = 20 * evaluationStepsMax

/** Returns '' if the steps are within the limit, otherwise a message. */
export function checkStepLimit(steps: number, most = evaluationStepsMax): string {
  if (steps <= most) return ''
  return `can take ${steps} steps to evaluate, including the flags and segments that it refers to. The limit is ${most}: use fewer conditions, patterns and values`
}

/** Finds the targeting of flags in one environment, and segments. */
export interface ReferenceSource {
  flag(key: string): Targeting | undefined
  segment(key: string): SegmentDefinition | undefined
}

/** Returns an evaluation's worst-case cost in steps, counting each referenced flag and segment once. */
export function countStepsWithReferences(targeting: Targeting, referenceSource: ReferenceSource): number {
  const { flags, segments } = collectFlagReferences(targeting)
  let steps = countTargetingSteps(targeting)
  if (flags.size === 0 && segments.size === 0) return steps
  const asked = new Set(segments.keys())
  const reached = findReachable(flags.keys(), (key) =>
    collectFlagReferences(referenceSource.flag(key) ?? {}).flags.keys(),
  )
  for (const key of reached) {
    const other = referenceSource.flag(key)
    if (!other) continue
    steps += countTargetingSteps(other)
    for (const segment of collectFlagReferences(other).segments.keys()) asked.add(segment)
  }
  return steps + countReachableSegmentSteps(asked, referenceSource)
}

/** Returns the cost in steps of these segments and those that they refer to. */
export function countReachableSegmentSteps(
  keys: Iterable<string>,
  { segment }: Pick<ReferenceSource, 'segment'>,
): number {
  const named = (key: string) => {
    const found = segment(key)
    return found ? collectSegmentReferences(found).segments.keys() : []
  }
  let steps = 0
  for (const key of findReachable(keys, named)) {
    const found = segment(key)
    if (found) steps += countSegmentSteps(found)
  }
  return steps
}
