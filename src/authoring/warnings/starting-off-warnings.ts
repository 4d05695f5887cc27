import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import type { FlagDocument } from '../../evaluation/model/schema.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { Warning } from './warning.ts'

/**
 * Warns that a new flag is on, except in environments where new flags start off. After an import from another vendor,
 * every application in those environments would get the off variation.
 */
export function startingOffWarnings(
  sent: unknown,
  flag: Pick<FlagDefinition, 'enabled' | 'metadata'>,
  startingOff: readonly string[],
): Warning[] {
  if (!flag.enabled || findRenameTarget(flag) !== undefined) return []
  const { environments } = sent as FlagDocument
  return startingOff
    .filter((name) => environments?.[name]?.enabled === undefined)
    .map((name) => ({
      code: 'STARTS_OFF',
      path: `${joinPath('environments', name)}.enabled`,
      message: 'must be true to turn the flag on there, because new flags start off',
    }))
}
