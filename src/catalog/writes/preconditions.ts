import { FlagsError } from '../../base/errors.ts'
import { extractStamp } from '../../evaluation/model/version-order.ts'
import type { ChangeLog } from '../audit-log/change-log.ts'
import type { WriteOptions } from './write-options.ts'

type Preconditions = Pick<WriteOptions, 'ifMatch' | 'ifNoneMatch'>

/** A resource that a write changes. `before` is undefined if it does not exist. */
interface Target {
  readonly kind: string
  readonly key: string
  readonly before: { readonly version: string } | undefined
}

/** Throws VERSION_MISMATCH if the stored resource does not have the expected version. */
export function checkPreconditions(
  { kind, key, before }: Target,
  expected: Preconditions,
  isExpected = (version: string) => version === expected.ifMatch,
): void {
  const { ifMatch, ifNoneMatch } = expected
  const mismatch = (state: string, apiAdvice: string) =>
    new FlagsError('VERSION_MISMATCH', `The ${kind} "${key}" ${state}`, { apiAdvice })
  if (ifNoneMatch !== undefined && before) throw mismatch('already exists.', 'If-None-Match allows only a new one.')
  if (ifMatch === undefined) return
  if (!before) throw mismatch('does not exist.', 'If-Match requires an existing one.')
  if (ifMatch === '*' || isExpected(before.version)) return
  const apiAdvice = `Its version is ${before.version}, not that of If-Match.`
  throw mismatch('has changed in the meantime. Read it again and retry.', apiAdvice)
}

/**
 * Throws VERSION_MISMATCH if one of several resources has changed after the expected version. This version can belong
 * to any of them, or to another write.
 */
export function checkAllPreconditions(
  targets: readonly Target[],
  expected: Preconditions,
  log: Pick<ChangeLog, 'hasWrite'>,
): void {
  const { ifMatch } = expected
  for (const target of targets) checkPreconditions(target, expected, (version) => version <= (ifMatch ?? ''))
  if (ifMatch === undefined || ifMatch === '*' || targets.some(({ before }) => before?.version === ifMatch)) return
  // The client may have seen changes that have not reached this node.
  if (log.hasWrite(extractStamp(ifMatch))) return
  const message = `This node does not have the version ${ifMatch}. Nothing was changed. Read the flags again.`
  throw new FlagsError('VERSION_MISMATCH', message)
}

/** Returns the options for the parts of a write whose preconditions were checked. */
export function withoutPreconditions<Options extends Preconditions>(options: Options): Options {
  return { ...options, ifMatch: undefined, ifNoneMatch: undefined }
}
