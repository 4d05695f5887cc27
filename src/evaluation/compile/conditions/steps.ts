import { evaluationStepsMax } from '../../../base/limits.ts'
import type { Condition, Json, Operator, SegmentDefinition, Serve, Targeting } from '../../model/model.ts'
import { flagReferences, reachableFrom, segmentReferences } from '../../model/references.ts'
import { loadedLibrary } from '../libraries.ts'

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
/** A text search. A context can contain texts of 64 KiB. */
export const searchSteps = 10
/** A pattern match. */
export const patternSteps = 100
/** Steps per value for operators that need more than a comparison. */
const stepsAValue: Readonly<Partial<Record<Operator, number>>> = {
  contains: searchSteps,
  notContains: searchSteps,
  'unleash:STR_CONTAINS': searchSteps,
  matches: patternSteps,
  'unleash:REGEX': patternSteps,
}

/** Returns the steps of a condition without its references. */
export function conditionSteps(condition: Condition): number {
  if ('all' in condition) return condition.all.reduce((sum, one) => sum + conditionSteps(one), 1)
  if ('any' in condition) return condition.any.reduce((sum, one) => sum + conditionSteps(one), 1)
  if ('not' in condition) return 1 + conditionSteps(condition.not)
  // Counts one item. The evaluation counts further ones.
  if ('if' in condition) return 1 + conditionSteps(condition.if)
  if ('jsonLogic' in condition) return jsonLogicSteps(condition.jsonLogic)
  if (!('attribute' in condition) || indexed.has(condition.op)) return 1
  const { values = [] } = condition
  if (condition.op === 'eqJson') return values.reduce((sum: number, value) => sum + jsonSteps(value), 1)
  return 1 + values.length * (stepsAValue[condition.op] ?? 1)
}

/** An expression without its library fails before it runs. */
function jsonLogicSteps(expression: Json): number {
  return loadedLibrary('jsonLogic')?.check(expression, '').steps ?? 1
}

/** Returns the number of nested values, including the outer one. */
function jsonSteps(value: Json): number {
  if (typeof value !== 'object' || value === null) return 1
  return Object.values(value).reduce((sum: number, inner) => sum + jsonSteps(inner), 1)
}

/** Returns the steps of a flag in one environment. */
export function targetingSteps({ prerequisites = [], overrides = {}, rules = [], fallthrough }: Targeting): number {
  const ruleSteps = rules.reduce((sum, rule) => sum + conditionSteps(rule.if) + serveSteps(rule.serve), 0)
  return (
    1 + prerequisites.length + Object.keys(overrides).length + ruleSteps + (fallthrough ? serveSteps(fallthrough) : 0)
  )
}

/** Returns the steps of a segment. Its lists are indexed. */
export function segmentSteps(segment: SegmentDefinition): number {
  return 1 + (segment.if ? conditionSteps(segment.if) : 0)
}

function serveSteps(serve: Serve): number {
  return 'jsonLogic' in serve ? jsonLogicSteps(serve.jsonLogic) : 1
}

/**
 * Maximum steps of a stored flag: the content of the largest possible flag, about 200 ms. Flags from before
 * `evaluationStepsMax` existed keep working, and their exports can be imported.
 */
export const storedStepsMax = 20 * evaluationStepsMax

/** Returns '' if the steps are within the limit, otherwise a message. */
export function stepsIssue(steps: number, most = evaluationStepsMax): string {
  if (steps <= most) return ''
  return `can take ${steps} steps to evaluate, including the flags and segments that it refers to. The limit is ${most}: use fewer conditions, patterns and values`
}

/** Finds the targeting of flags in one environment, and segments. */
export interface ReferenceSource {
  flag(key: string): Targeting | undefined
  segment(key: string): SegmentDefinition | undefined
}

/** Returns the maximum steps of an evaluation, including all references, each once. */
export function stepsWithReferences(targeting: Targeting, referenceSource: ReferenceSource): number {
  const { flags, segments } = flagReferences(targeting)
  let steps = targetingSteps(targeting)
  if (flags.size === 0 && segments.size === 0) return steps
  const asked = new Set(segments.keys())
  const reached = reachableFrom(flags.keys(), (key) => flagReferences(referenceSource.flag(key) ?? {}).flags.keys())
  for (const key of reached) {
    const other = referenceSource.flag(key)
    if (!other) continue
    steps += targetingSteps(other)
    for (const segment of flagReferences(other).segments.keys()) asked.add(segment)
  }
  return steps + segmentsSteps(asked, referenceSource)
}

/** Returns the steps of segments, including those that they refer to. */
export function segmentsSteps(keys: Iterable<string>, { segment }: Pick<ReferenceSource, 'segment'>): number {
  const named = (key: string) => {
    const found = segment(key)
    return found ? segmentReferences(found).segments.keys() : []
  }
  let steps = 0
  for (const key of reachableFrom(keys, named)) {
    const found = segment(key)
    if (found) steps += segmentSteps(found)
  }
  return steps
}
