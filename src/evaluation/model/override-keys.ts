import { defaultEnvironment } from './effective-settings.ts'
import { partMark } from './part-keys.ts'

/*
 * A segment's override for one environment is stored as an ordinary segment, `KEY:override:ENVIRONMENT`, which only that
 * environment's rules refer to. Evaluation, clients and older nodes therefore need to know nothing about overrides.
 */

const overrideMark = ':override:'

export interface Override {
  readonly sharedKey: string
  readonly environment: string
  /** True for a part of a long override. */
  readonly isPart: boolean
}

/** `default` has no overrides, because it always uses the shared segment. */
export function toOverrideKey(key: string, environment = defaultEnvironment): string {
  return environment === defaultEnvironment ? key : `${key}${overrideMark}${environment}`
}

/** Returns undefined for a shared segment. */
export function parseOverrideKey(key: string): Override | undefined {
  const at = key.indexOf(overrideMark)
  if (at <= 0) return undefined
  const [environment, part] = key.slice(at + overrideMark.length).split(partMark)
  if (!environment || environment === defaultEnvironment) return undefined
  return { sharedKey: key.slice(0, at), environment, isPart: part !== undefined }
}

/** Returns the key that people know a segment by. */
export function toSharedKey(key: string): string {
  return parseOverrideKey(key)?.sharedKey ?? key
}

/** Returns `beta in staging` for an override, for places that do not show the environment otherwise. */
export function describeSegmentKey(key: string): string {
  const override = parseOverrideKey(key)
  return override ? `${override.sharedKey} in ${override.environment}` : key
}
