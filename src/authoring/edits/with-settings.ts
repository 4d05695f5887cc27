import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { EnvironmentSettings, FlagDefinition } from '../../evaluation/model/model.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'

/** Returns the flag with these settings in one environment. An undefined property removes that setting. */
export function withEnvironmentSettings(
  flag: FlagDefinition,
  environment: string,
  settings: EnvironmentSettings,
): FlagDefinition {
  if (environment === defaultEnvironment) return withoutUndefined({ ...flag, ...settings }) as FlagDefinition
  const { environments = {} } = flag
  const own = Object.hasOwn(environments, environment) ? environments[environment] : undefined
  return { ...flag, environments: { ...environments, [environment]: withoutUndefined({ ...own, ...settings }) } }
}
