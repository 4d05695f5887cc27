import { parseJson } from '../../base/json/parse-json.ts'
import type { CompiledFlag } from '../../evaluation/compile/compiled-flag.ts'
import type { Evaluation } from '../../evaluation/model/model.ts'
import { toFlagsError } from '../server/problem.ts'
import type { Bulk } from './all-flags.ts'
import type { BulkFormat } from './bulk-evaluation.ts'
import { findOfrepFailure, serializeOfrepSuccess } from './ofrep-content.ts'

/** A format that omits no flag. */
interface OfrepFormat extends BulkFormat {
  serializeFlag(flag: CompiledFlag, evaluation: Evaluation): string
}

export function ofrepFormat(bulk: Bulk): OfrepFormat {
  const { stale } = bulk.audience
  if (!isKotlin(bulk))
    return {
      name: stale ? 'stale ofrep' : 'ofrep',
      serializeError,
      serializeFlag: (flag, evaluation) => serializeFlag(flag, evaluation, stale),
    }
  return {
    name: stale ? 'stale kotlin' : 'kotlin',
    serializeError,
    serializeFlag: (flag, evaluation) => withoutFractions(serializeFlag(flag, evaluation, stale)),
  }
}

/**
 * Detects the Kotlin OFREP provider (0.1.0), which rejects any member but `flags`, and fractions in flag metadata.
 * Other programs that use the same HTTP client look identical.
 */
export function isKotlin({ userAgent }: Bulk): boolean {
  return userAgent?.startsWith('ktor-client') ?? false
}

function withoutFractions(item: string): string {
  const flag = parseJson(item) as { readonly metadata?: object }
  const known = Object.entries(flag.metadata ?? {}).filter(
    ([, value]) => typeof value !== 'number' || Number.isInteger(value),
  )
  return JSON.stringify({ ...flag, ...(flag.metadata && { metadata: Object.fromEntries(known) }) })
}

/** An item that exceeds the budget carries an error, while the status stays 200 as the protocol requires. */
function serializeError({ key }: CompiledFlag, error: unknown): string {
  return JSON.stringify({ key, errorCode: 'GENERAL', errorDetails: toFlagsError(error).message })
}

/** Returns the JSON of one flag. */
function serializeFlag(flag: CompiledFlag, evaluation: Evaluation, stale: boolean): string {
  const failure = findOfrepFailure(flag, evaluation)
  return failure ? JSON.stringify(failure) : serializeOfrepSuccess(flag, evaluation, stale)
}
