import { overlayChanges } from '../../src/authoring/warnings/warnings.ts'
import type { RegisterChange } from '../../src/base/register.ts'
import { parseFlag, parseSegment } from '../../src/evaluation/compile/check/parse.ts'
import type { OtherFlags } from '../../src/evaluation/model/dependents.ts'
import type {
  Evaluation,
  EvaluationContext,
  FlagDefinition,
  SegmentDefinition,
} from '../../src/evaluation/model/model.ts'
import { diffFlagRegisters, type Generation, splitFlag, splitSegment } from '../../src/evaluation/ruleset/registers.ts'
import { createRuleset, type RegisterValue, type Ruleset } from '../../src/evaluation/ruleset/ruleset.ts'

const startMs = Date.UTC(2026, 0, 1)

/** Returns a stamp that sorts by `number`. `writer` distinguishes nodes. */
export function stamp(number: number, writer = 'a'): string {
  return (startMs + number).toString(16).padStart(12, '0') + '0000' + writer.repeat(16)
}

/** Returns the same stamped change for every register, as other nodes receive it. */
export function stamped(writes: readonly RegisterChange[], at: string): RegisterValue[] {
  return writes.map(({ key, value }) => ({ key, value: value && new Uint8Array(value), stamp: at }))
}

/** Returns a namespace with these flags, for warnings. */
export function othersIn(flags: readonly FlagDefinition[]): OtherFlags {
  const none = { flag: () => undefined, environments: new Map() }
  return overlayChanges(none, new Map(flags.map((flag) => [flag.key, flag])))
}

/** Returns the registers of a new flag. */
export function created(definition: FlagDefinition, at = stamp(1)): RegisterValue[] {
  return stamped(splitFlag(definition, { birth: '', ended: '' }), at)
}

export function createdSegment(definition: SegmentDefinition, at = stamp(1)): RegisterValue[] {
  return stamped(splitSegment(definition, { birth: '', ended: '' }), at)
}

/** Returns the map to which replicas converge: the write with the newest stamp for each register. */
export function merged(...writes: readonly RegisterValue[][]): RegisterValue[] {
  const winners = new Map<string, RegisterValue>()
  for (const write of writes.flat()) {
    const held = winners.get(write.key)
    if (!held || write.stamp > held.stamp) winners.set(write.key, write)
  }
  return [...winners.values()]
}

/** Returns the ruleset of a node that has received all these writes. */
export function rulesetFrom(...writes: readonly RegisterValue[][]): Ruleset {
  const ruleset = createRuleset()
  ruleset.apply(merged(...writes))
  return ruleset
}

/** Returns the registers of an edit. */
export function edited(before: FlagDefinition, after: FlagDefinition, life: Generation, at: string): RegisterValue[] {
  return stamped(diffFlagRegisters(before, after, life), at)
}

/** Returns a ruleset with these flags and segments in the namespace `default`. */
export function rulesetOf(flags: readonly object[], segments: readonly object[] = []): Ruleset {
  const ruleset = createRuleset()
  ruleset.apply([
    ...flags.flatMap((flag) => created(parseFlag('default', flag))),
    ...segments.flatMap((segment) => createdSegment(parseSegment('default', segment))),
  ])
  return ruleset
}

/** Evaluates a flag in the environment `default`. */
export function evaluate(flag: object, context: EvaluationContext, nowMs = startMs): Evaluation {
  const { key } = flag as { key: string }
  const found = rulesetOf([flag]).find('default', 'default', key)
  if (!found) throw new Error(`the flag "${key}" is not there`)
  return found.evaluate(context, nowMs)
}
