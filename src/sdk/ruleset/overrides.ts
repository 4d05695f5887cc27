import { isProduction } from '../../base/production.ts'
import type { CompiledFlag } from '../../evaluation/compile/compiled-flag.ts'
import { type Answering, answering } from '../answering.ts'
import type { Settings } from '../options.ts'
import type { VersionedFlag } from './ruleset-document.ts'

/** Returns the overrides that apply: none in production, where a link could otherwise change what a visitor sees. */
export function allowedOverrides({ overrides, environment }: Settings): ReadonlyMap<string, string> | undefined {
  return overrides && !isProduction(environment) ? new Map(Object.entries(overrides)) : undefined
}

/** Returns a flag that serves one variation for every context, also to the flags that depend on it. */
export function servingOnly(definition: VersionedFlag, variation: string): VersionedFlag {
  const { environments, experiment, overrides, prerequisites, rules, switchSchedule, ...shared } = definition
  return { ...shared, enabled: true, fallthrough: { variation } }
}

/** Marks the answer of a flag from `servingOnly`. */
export function forced(flag: CompiledFlag): Answering {
  const { value, variation } = flag.evaluate({}, 0)
  const answer = { value, variation, reason: 'STATIC', forced: true } as const
  const { version, metadata, isForPages } = flag
  return { ...answering(answer, version, metadata), isForPages }
}
