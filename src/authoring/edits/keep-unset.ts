import { isObject } from '../../base/is-object.ts'
import { parseInstant } from '../../evaluation/compile/time/instant.ts'
import { pickTargeting } from '../../evaluation/model/effective-settings.ts'
import type { EnvironmentSettings, FlagDefinition } from '../../evaluation/model/model.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'

/**
 * Fills in the switch, rules and environments that a document omits from the stored flag. This is for teams that keep
 * definitions in files but change these settings elsewhere.
 */
export function keepUnset(document: object, stored: FlagDefinition, nowMs: number): object {
  const sent = document as { readonly environments?: unknown }
  if (sent.environments !== undefined && !isObject(sent.environments)) return document
  const environments: Record<string, unknown> = { ...stored.environments, ...sent.environments }
  for (const [name, settings] of Object.entries(stored.environments ?? {})) {
    const own = sent.environments?.[name]
    if (isObject(own)) environments[name] = withSettings(own, settings, nowMs)
  }
  return { ...withSettings(document, stored, nowMs), ...(Object.keys(environments).length > 0 && { environments }) }
}

function withSettings(sent: object, stored: EnvironmentSettings, nowMs: number): object {
  const { enabled } = stored
  const switchSchedule = 'enabled' in sent ? scheduleFrom(sent.enabled, stored, nowMs) : stored.switchSchedule
  const { fallthrough, ...targeting } = pickTargeting(stored)
  // A percentage in the document replaces the fallthrough.
  const hasPercentage = 'rolloutPercentage' in sent || 'rollout_percentage' in sent
  const kept = { enabled, switchSchedule, ...targeting, fallthrough: hasPercentage ? undefined : fallthrough }
  return { ...withoutUndefined(kept), ...sent }
}

/** Returns the stored schedule, without its past steps if they would overrule the switch of the document. */
function scheduleFrom(enabled: unknown, { switchSchedule }: EnvironmentSettings, nowMs: number) {
  const { past, future } = Object.groupBy(switchSchedule ?? [], ({ at }) =>
    (parseInstant(at) ?? 0) <= nowMs ? 'past' : 'future',
  )
  return (past?.at(-1)?.enabled ?? enabled) === enabled ? switchSchedule : future
}
