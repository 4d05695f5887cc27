import { withRenamedReferences } from '../../authoring/edits/renamed.ts'
import { FlagsError } from '../../base/errors.ts'
import type { YieldEvery } from '../../base/pauses/steps.ts'
import { createForwardingFlag, findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { formatRenameReason } from '../../evaluation/model/rename-reason.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { withNewKey } from '../model/former-definition.ts'
import { type Revision, withoutProvenance } from '../model/resource-change.ts'
import { checkPreconditions, withoutPreconditions } from '../writes/preconditions.ts'
import { notThere } from '../writes/resource-writer.ts'
import type { ApplyBatch, BatchWritten } from '../writes/types.ts'
import type { WriteOptions } from '../writes/write-options.ts'

export interface Renaming {
  readonly namespace: string
  readonly key: string
  readonly to: string
}

export interface RenameDeps {
  readonly ruleset: Ruleset
  readonly applyBatch: ApplyBatch
  readonly yieldEvery: YieldEvery
}

/**
 * Renames a flag in one write. Users keep their variation, references and stops move along, and the old key becomes an
 * alias. Throws FLAG_NOT_FOUND, ALREADY_EXISTS and whatever `applyBatch` throws.
 */
export async function renameFlag(
  { ruleset, applyBatch, yieldEvery }: RenameDeps,
  { namespace, key, to }: Renaming,
  options: WriteOptions,
): Promise<BatchWritten> {
  options.permissions.checkWrite(namespace, ['definition'])

  const flag = ruleset.flag(namespace, key)
  if (!flag) throw notThere('flag', key)
  checkPreconditions({ kind: 'flag', key, before: flag }, options)
  const current = findRenameTarget(flag)
  if (current !== undefined)
    throw new FlagsError('INVALID', `"${key}" is a former key of "${current}". Nothing was changed. Rename that flag.`)
  // A flag can get its former key back.
  if (ruleset.flag(namespace, to) && findRenameTarget(ruleset.flag(namespace, to)) !== key)
    throw new FlagsError('ALREADY_EXISTS', `There is already a flag "${to}". Nothing was changed.`)
  const renamed = withNewKey(withoutProvenance(flag), key, to) as FlagDefinition

  const forward = (stored: object | undefined) =>
    stored && createForwardingFlag(stored as FlagDefinition, renamed, ruleset.startingOff(namespace))
  const follow = (stored: object | undefined) =>
    findRenameTarget(stored as FlagDefinition) === key
      ? forward(stored)
      : stored && withRenamedReferences(stored, key, to)
  const revisions: Revision[] = [
    { kind: 'flag', namespace, key: to, revise: () => renamed },
    { kind: 'flag', namespace, key, revise: forward },
  ]
  // A dependent from a concurrent write at another node still works, through the former key.
  function* findDependents(): Iterable<undefined> {
    for (const kind of ['flag', 'segment'] as const) {
      for (const other of kind === 'flag' ? ruleset.flags(namespace) : ruleset.segments(namespace)) {
        const isRenamed = kind === 'flag' && (other.key === key || other.key === to)
        if (!isRenamed && !sameJson(other, withRenamedReferences(other, key, to)))
          revisions.push({ kind, namespace, key: other.key, revise: follow })
        yield
      }
    }
  }
  await yieldEvery(findDependents())
  return applyBatch(revisions, {
    ...withoutPreconditions(options),
    change: 'updated',
    reason: formatRenameReason(key, options.reason),
    getIntent: (changed) => ({
      named: 'new-key',
      ...(changed.key === to && { takesStopsOf: [key], decide: () => 'keep' }),
    }),
  })
}
