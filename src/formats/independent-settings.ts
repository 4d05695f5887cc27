import type { EnvironmentSettings } from '../evaluation/model/model.ts'

/** Overwrites what an environment would inherit from the top level. Other servers have no inheritance. */
export function withoutInheritance(own: EnvironmentSettings, top: EnvironmentSettings): EnvironmentSettings {
  return {
    ...(top.prerequisites && { prerequisites: [] }),
    ...(top.overrides && { overrides: {} }),
    ...(top.rules && { rules: [] }),
    ...own,
  }
}
