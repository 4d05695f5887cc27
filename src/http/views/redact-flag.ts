import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import type { EnvironmentView } from '../../evaluation/model/environment-view.ts'
import { viewInEnvironment } from '../../evaluation/model/environment-view.ts'
import type { Flag } from '../../evaluation/model/model.ts'

/** Returns a flag, whole or in one environment, without anything that the caller may not see. */
export function redactFlag(
  permissions: Permissions,
  flag: Flag,
  environment: string | undefined,
): Flag | EnvironmentView<Flag> {
  const visible = permissions.flag(flag)
  return environment === undefined ? visible : viewInEnvironment(visible, environment)
}
