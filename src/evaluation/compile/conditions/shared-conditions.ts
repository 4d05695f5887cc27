import { BoundedCache } from '../../../base/cache/bounded-cache.ts'
import { conditionsMax } from '../../../base/limits.ts'
import type { Condition } from '../../model/model.ts'
import { walkConditions } from '../../model/walk-conditions.ts'
import { type Compilation, createCompilation, noteClock, permissiveResolver, type Test } from '../compilation.ts'
import { cacheOutcome } from '../deciding.ts'
import { compileCondition } from './conditions.ts'
import { findGate, type Gate } from './rule-index.ts'

/** The compiled condition of a rule. */
export interface CompiledCondition {
  /** Reports the path of each part to a trace. */
  readonly test: Test
  /**
   * The shared test of all equal conditions, without traces. A request evaluates "beta testers in France" once for all
   * flags.
   */
  readonly shared: Test
  /** Undefined for invalid conditions. */
  readonly gate: Gate | undefined
}

/** A condition that several flags can share. */
interface KnownCondition extends CompiledCondition {
  /** The number of conditions in it. */
  readonly conditions: number
  readonly changesAnytime: boolean
}

/** Cached conditions, and their maximum length. Shared conditions are short. At most 4 MB. */
const knownMax = 2_000
const charactersMax = 500

/** By the JSON of the condition. */
const sharedTests = new BoundedCache<string, Test>(knownMax)
/** By the path of the condition and its JSON. */
const known = new BoundedCache<string, KnownCondition>(knownMax)

/** Compiles the condition of a rule once for all flags with the same condition at the same path. Never throws. */
export function compileSharedCondition(condition: Condition, at: string, compilation: Compilation): CompiledCondition {
  const held = findKnown(condition, at)
  if (held && compilation.conditions + held.conditions <= conditionsMax) {
    compilation.conditions += held.conditions
    noteClock(compilation, held)
    return held
  }
  const issuesBefore = compilation.faults.length
  const test = compileCondition(condition, at, compilation)
  const isValid = compilation.faults.length === issuesBefore
  return { test, shared: test, gate: isValid ? findGate(condition) : undefined }
}

/** Returns undefined for conditions that are long or invalid, or that need more than the context. */
function findKnown(condition: Condition, at: string): KnownCondition | undefined {
  for (const one of walkConditions({ if: condition })) {
    if ('segment' in one || 'flag' in one || 'bucket' in one || 'jsonLogic' in one) return undefined
  }
  const text = JSON.stringify(condition)
  if (text.length > charactersMax) return undefined
  const place = `${at} ${text}`
  const held = known.get(place)
  if (held) return held
  const alone = createCompilation(permissiveResolver)
  const test = compileCondition(condition, at, alone)
  if (alone.faults.length > 0) return undefined
  const shared = sharedTests.get(text) ?? cacheOutcome(test)
  const { conditions, changesAnytime } = alone
  const compiled = { test, shared, gate: findGate(condition), conditions, changesAnytime }
  sharedTests.set(text, shared)
  known.set(place, compiled)
  return compiled
}
