import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { findFalseVariation } from '../../evaluation/model/served.ts'

/**
 * Completes a boolean flag from a format that has no off variation. The kill switch would otherwise leave
 * applications with the default in their code, which is often `true`. A flag that the file disables keeps that meaning.
 */
export function withOffVariation(flag: FlagDefinition): FlagDefinition {
  const offVariation = flag.enabled ? findFalseVariation(flag) : undefined
  return offVariation === undefined ? flag : { ...flag, offVariation }
}
