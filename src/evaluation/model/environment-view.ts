import type { EnvironmentSettings, Flag } from './model.ts'

/** A flag as one environment sees it: that environment's settings are at the top level, and the others are omitted. */
export type EnvironmentView<T> = Omit<T, 'environments'> & { readonly environment: string }

export function viewInEnvironment<T extends Pick<Flag, 'environments'>>(
  flag: T,
  environment: string,
): EnvironmentView<T> {
  const { environments, ...base } = flag
  const own = readOwnSettings(environments, environment)
  const hasSwitch = own.enabled !== undefined || own.switchSchedule !== undefined
  return { ...base, ...(hasSwitch && { switchSchedule: undefined }), ...own, environment }
}

/**
 * Returns the settings that an environment overrides. Empty for `default`, whose settings are those of the flag itself.
 */
export function readOwnSettings(environments: Flag['environments'], environment: string): EnvironmentSettings {
  return environments && Object.hasOwn(environments, environment) ? (environments[environment] ?? {}) : {}
}
