import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import type { Permissions } from '../../catalog/audit-log/permissions.ts'
import type { Catalog } from '../../catalog/ports.ts'

/** Returns one line of a history. */
export function summarizeEntry(entry: LogEntry): object {
  const { version, at, actor, node, change, reason, requestId, approval, stops, explains, conflict } = entry
  const common = { version, at, actor, node, change, reason, requestId, approval, stops }
  return { ...common, explains: explains?.version, conflict: conflict || undefined }
}

/** Returns a change with the definitions before and after it, limited to what the caller may see. */
export async function readWholeEntry(permissions: Permissions, log: Catalog['log'], entry: LogEntry): Promise<object> {
  const { namespace, kind, key, registers } = entry
  const { before, after, usersLeftOut } = await yieldEvery(log.readDefinitions(entry))
  const shown = (definition: unknown) => {
    if (typeof definition !== 'object' || definition === null) return null
    return kind === 'hook' ? permissions.hook(definition) : permissions.flag(definition)
  }
  return {
    ...summarizeEntry(permissions.entry(entry)),
    ...(namespace !== '' && { namespace }),
    kind,
    key,
    registers: registers.filter((register) => permissions.within(namespace).seesRegister(register)),
    beforeVersion: entry.before,
    before: shown(before),
    after: shown(after),
    usersLeftOut,
  }
}
