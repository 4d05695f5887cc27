import { isCatchAll } from '../../evaluation/model/catch-all.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { withEnvironmentSettings } from './with-settings.ts'

/** Some imports have a catch-all in place of a default rule, to leave contexts without a user ID without a value. */
export function promoteCatchAll(flag: FlagDefinition, environment: string): FlagDefinition {
  const { rules = [], fallthrough } = getEffectiveSettings(flag, environment).targeting
  const last = rules.at(-1)
  if (fallthrough || !last || !isCatchAll(last) || 'jsonLogic' in last.serve) return flag
  return withEnvironmentSettings(flag, environment, { rules: rules.slice(0, -1), fallthrough: last.serve })
}
