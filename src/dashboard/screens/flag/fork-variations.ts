import { listServable } from '../../../authoring/edits/variations-in-effect.ts'
import { withEnvironmentSettings } from '../../../authoring/edits/with-settings.ts'
import { withOwnRenamed } from '../../../authoring/warnings/renamed-variations.ts'
import { isObject } from '../../../base/is-object.ts'
import { getEffectiveSettings, pickTargeting } from '../../../evaluation/model/effective-settings.ts'
import { pickProperties, targetingProperties } from '../../../evaluation/model/flag-properties.ts'
import type { FlagDefinition, Json } from '../../../evaluation/model/model.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
/** Returns the variations whose value an edit changes, of those that an environment serves. */
export function listEditedVariations(
  before: FlagDefinition,
  after: FlagDefinition,
  environment: string,
): readonly string[] {
  if (before.type !== after.type || !isObject(after.variations) || sameJson(before.variations, after.variations))
    return []
  return listServable(after, environment).filter(
    (name) => Object.hasOwn(before.variations, name) && !sameJson(before.variations[name], after.variations[name]),
  )
}

/** Moves the edited values to new variations that only `environment` serves, and restores the original ones. */
export function forkVariations(
  before: FlagDefinition,
  after: FlagDefinition,
  environment: string,
  names: readonly string[],
): FlagDefinition {
  const variations = { ...after.variations, ...pickProperties(before.variations, names) }
  const newNames = new Map<string, string>()
  for (const name of names) {
    // The name leaves out the environment, because the variation is meant to be promoted.
    const stem = name.replace(/-v\d{1,6}$/, '')
    let version = 2
    while (Object.hasOwn(variations, `${stem}-v${version}`)) version++
    newNames.set(name, `${stem}-v${version}`)
    variations[`${stem}-v${version}`] = after.variations[name] as Json
  }
  const targeting = pickTargeting(getEffectiveSettings(after, environment).targeting)
  const renamed = withOwnRenamed(targeting, newNames)
  const changed = targetingProperties.filter((property) => !sameJson(renamed[property], targeting[property]))
  return withEnvironmentSettings({ ...after, variations }, environment, pickProperties(renamed, changed))
}
