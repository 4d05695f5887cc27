import { isProduction } from '../../base/production.ts'
import type { Flag } from '../../evaluation/model/model.ts'
import { type Session, scopeOptions } from '../connection/session.ts'

/** Warns that flags were also turned on in a production environment that the command does not name. */
export function warnOfProduction(
  { warn, namespace }: Session,
  flags: readonly Pick<Flag, 'key' | 'enabled' | 'environments'>[],
  inheriting: readonly string[],
): void {
  for (const environment of inheriting.filter(isProduction)) {
    const keys = flags
      .filter(({ enabled, environments }) => !enabled && environments?.[environment]?.enabled === undefined)
      .map(({ key }) => (/^[\w.-]+$/.test(key) ? key : JSON.stringify(key)))
    if (keys.length === 0) continue
    const command = `flags-mesh off ${keys.join(' ')}${scopeOptions({ namespace, environment })}`
    warn(`this also turns ${keys.join(', ')} on in ${environment}, which inherits from default. To revert: ${command}`)
  }
}
