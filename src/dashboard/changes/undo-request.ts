import type { AuditEntry } from '../api/types.ts'

/** Returns the available action: undo the change, reapply it if a concurrent change overwrote it, or none. */
export function findUndoAction(entry: AuditEntry): 'undo' | 'redo' | undefined {
  const { kind, conflict, before, after, beforeVersion } = entry
  if ((kind !== 'flag' && kind !== 'segment') || isScheduled(entry) || entry.explains) return undefined
  // The log no longer has the earlier version.
  if (before === null && beforeVersion !== null) return undefined
  if (conflict && after !== null) return 'redo'
  // The undo of a creation would delete without the question of Delete.
  return before === null ? undefined : 'undo'
}

/** True for a step of a schedule, which has the version of the write that scheduled it. */
export function isScheduled({ version, beforeVersion }: AuditEntry): boolean {
  return version === beforeVersion
}
