import { isProduction } from '../../base/production.ts'
import type { CompiledFlag } from '../../evaluation/compile/compiled-flag.ts'
import { createConstantFlag, type Evaluable } from '../evaluable.ts'
import type { Settings } from '../options.ts'
import type { VersionedFlag } from './ruleset-document.ts'

/** Returns the overrides that apply: none in production, where a link could otherwise change what a visitor sees. */
export function filterOverrides({ overrides, environment }: Settings): ReadonlyMap<string, string> | undefined {
  return overrides && !isProduction(environment) ? new Map(Object.entries(overrides)) : undefined
}

/** Returns a flag that serves one variation to every context, even when another flag depends on it. */
export function forceVariation(definition: VersionedFlag, variation: string): VersionedFlag {
  const { environments, experiment, overrides, prerequisites, rules, switchSchedule, ...shared } = definition
  return { ...shared, enabled: true, fallthrough: { variation } }
}

/** Marks the result of a flag from `forceVariation`. */
export function markForced(flag: CompiledFlag): Evaluable {
  const { value, variation } = flag.evaluate({}, 0)
  const result = { value, variation, reason: 'STATIC', forced: true } as const
  const { version, metadata, isForPages } = flag
  return { ...createConstantFlag(result, version, metadata), isForPages }
}
