import { isObject } from '../../base/is-object.ts'
import { pickTargeting } from '../../evaluation/model/effective-settings.ts'
import type { EnvironmentSettings, FlagDefinition } from '../../evaluation/model/model.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'

/**
 * Adds the switch, the rules and the environments of a stored flag to a document that does not set them, for teams that
 * keep definitions in files and change these settings elsewhere.
 */
export function keepUnset(document: object, stored: FlagDefinition): object {
  const sent = document as { readonly environments?: unknown }
  if (sent.environments !== undefined && !isObject(sent.environments)) return document
  const environments: Record<string, unknown> = { ...stored.environments, ...sent.environments }
  for (const [name, settings] of Object.entries(stored.environments ?? {})) {
    const own = sent.environments?.[name]
    if (isObject(own)) environments[name] = withSettings(own, settings)
  }
  return { ...withSettings(document, stored), ...(Object.keys(environments).length > 0 && { environments }) }
}

function withSettings(sent: object, stored: EnvironmentSettings): object {
  const { enabled, switchSchedule } = stored
  const { fallthrough, ...targeting } = pickTargeting(stored)
  // A percentage in the document replaces the fallthrough.
  const hasPercentage = 'rolloutPercentage' in sent || 'rollout_percentage' in sent
  const kept = { enabled, switchSchedule, ...targeting, fallthrough: hasPercentage ? undefined : fallthrough }
  return { ...withoutUndefined(kept), ...sent }
}
