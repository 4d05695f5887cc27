import { listScheduledInstants } from '../../evaluation/compile/time/scheduled-instants.ts'
import { getEffectiveSettings, pickTargeting } from '../../evaluation/model/effective-settings.ts'
import type { Condition, FlagDefinition, Rollout, SegmentDefinition, Serve } from '../../evaluation/model/model.ts'
import { toSharedKey } from '../../evaluation/model/override-keys.ts'
import { readPartKeys } from '../../evaluation/model/part-keys.ts'
import { collectFlagReferences, findReachable } from '../../evaluation/model/references.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import { isOpaque, listSubexpressions, returnsAttribute } from './expressions.ts'
import type { Sides, Snapshot } from './snapshot.ts'

/** Everything that decides a flag's result in one environment. */
export interface FlagInputs {
  /** The flag and those that it depends on, with the environment's settings at the top level. */
  readonly flags: readonly FlagDefinition[]
  /** Without the parts of long segments. */
  readonly segments: readonly SegmentDefinition[]
  /** All their conditions, including nested ones. An expression that selects a variation counts as one too. */
  readonly conditions: readonly NestedCondition[]
  /** The expressions whose results examples cannot cover. */
  readonly opaque: readonly Condition[]
  readonly rollouts: readonly { readonly flagKey: string; readonly rollout: Rollout }[]
  /** The times of all scheduled steps. */
  readonly stepsMs: readonly number[]
}

export interface NestedCondition {
  readonly condition: Condition
  /** 0 for a rule's whole condition. */
  readonly depth: number
}

/** A segment's condition counts as nested below any rule that refers to the segment. */
const segmentDepth = 10

export function collectInputs(snapshot: Snapshot, key: string, environment: string): FlagInputs {
  const flags: FlagDefinition[] = []
  findReachable([key], (name) => {
    const stored = snapshot.flags.get(name)
    if (!stored) return []
    const flag = flatten(stored, environment)
    flags.push(flag)
    return collectFlagReferences(flag).flags.keys()
  })
  const segmentKeys = snapshot.expandSegments(flags.flatMap((flag) => [...collectFlagReferences(flag).segments.keys()]))
  const withParts = [...segmentKeys].flatMap((name) => snapshot.segments.get(name) ?? [])
  const parts = new Set(withParts.flatMap(readPartKeys))
  const segments = withParts.filter((segment) => !parts.has(segment.key))
  const selectors = flags.flatMap(listServes).filter((serve) => 'jsonLogic' in serve)
  const conditions = [
    ...flags.flatMap(({ rules = [] }) => rules.flatMap((rule) => listNested(rule.if))),
    ...selectors.flatMap((selector) => listNested(selector)),
    ...segments.flatMap(listOwnConditions).flatMap((condition) => listNested(condition, segmentDepth)),
  ]
  return {
    flags,
    segments,
    conditions,
    opaque: [
      ...selectors.filter(({ jsonLogic }) => returnsAttribute(jsonLogic)),
      ...conditions.map(({ condition }) => condition).filter(isOpaque),
    ],
    rollouts: flags.flatMap((flag) =>
      listServes(flag).flatMap((serve) => ('rollout' in serve ? { flagKey: flag.key, rollout: serve.rollout } : [])),
    ),
    stepsMs: [...flags, ...segments]
      .flatMap((definition) => listScheduledInstants(definition))
      .flatMap(({ atMs, registers }) => (registers.length > 0 ? atMs : [])),
  }
}

/** Returns each segment's key before and after a change. They differ if it creates or removes an override. */
export function pairSegments(inputs: Sides<FlagInputs>): readonly Sides<string>[] {
  const listKeys = ({ segments }: FlagInputs) => new Set(segments.map(({ key }) => key))
  const [before, after] = [listKeys(inputs[0]), listKeys(inputs[1])]
  return [...Map.groupBy(before.union(after), toSharedKey).values()].flatMap((keys): readonly Sides<string>[] => {
    const [first = '', second = ''] = keys
    const isReplaced = keys.length === 2 && !after.has(first) && !before.has(second)
    return isReplaced ? [[first, second]] : keys.map((key) => [key, key])
  })
}

/** Keeps only what can affect a result, so that two flags that serve alike usually have the same JSON. */
function flatten(flag: FlagDefinition, environment: string): FlagDefinition {
  const { key, namespace, type, variations } = flag
  const { enabled, switchSchedule, targeting } = getEffectiveSettings(flag, environment)
  const off = { key, namespace, type, variations, enabled, offVariation: targeting.offVariation }
  return canBeOn({ enabled, switchSchedule }) ? { ...off, switchSchedule, ...pickTargeting(targeting) } : off
}

function listServes({ rules = [], fallthrough }: FlagDefinition): readonly Serve[] {
  const serves = [...rules.map(({ serve }) => serve), ...(fallthrough ? [fallthrough] : [])]
  return serves.filter((serve) => !('jsonLogic' in serve) || serve.jsonLogic !== null)
}

/** Leaves out the references to a long segment's parts. */
function listOwnConditions(segment: SegmentDefinition): readonly Condition[] {
  const parts = readPartKeys(segment).length
  if (!segment.if) return []
  return parts > 0 && 'any' in segment.if ? segment.if.any.slice(parts) : [segment.if]
}

/** Does not enter `some` and `every`, whose conditions test list items instead of the context. */
export function listNested(condition: Condition, depth = 0): readonly NestedCondition[] {
  return [{ condition, depth }, ...listOperands(condition).flatMap((operand) => listNested(operand, depth + 1))]
}

function listOperands(condition: Condition): readonly Condition[] {
  if ('all' in condition) return condition.all
  if ('any' in condition) return condition.any
  if ('jsonLogic' in condition) return listSubexpressions(condition.jsonLogic)
  return 'not' in condition ? [condition.not] : []
}
