import { renamedTo } from '../../evaluation/model/former-key.ts'
import type { Flag, FlagDefinition } from '../../evaluation/model/model.ts'
import { withoutProvenance } from '../model/resource-change.ts'
import { type Finding, type PendingWrite, resultOf } from './pending-write.ts'

/** Keeps a former key a name of its flag, such as against a file from before the rename. */
export function* checkFormerKeys(write: PendingWrite): Iterable<Finding | undefined> {
  const separating = write.changes.filter(
    ({ kind, before, after }) => kind === 'flag' && after && renamedTo(before as Flag | null) && !renamedTo(after),
  )
  if (separating.length === 0) return
  const result = resultOf(write)
  for (const change of separating) {
    const before = change.before as Flag
    const key = renamedTo(before) as string
    const renamed = result.flag(change.namespace, key)
    // The write reverses the rename.
    if (!renamed || renamedTo(renamed)) continue
    const message = `was renamed to ${key}, so this definition has no effect. Use the new key, or delete the former one first`
    const warning = { code: 'FORMER_KEY', path: 'key', message } as const
    yield { change, faults: [], warning, adjust: (): FlagDefinition => withoutProvenance(before) }
  }
}
