import type { ChangeLog } from '../../catalog/audit-log/change-log.ts'

/**
 * Returns a warning for a time before the audit log begins. A flag shows when it was last written, but not that it has
 * lost the settings of an environment.
 */
export function pastWarning(log: Pick<ChangeLog, 'completeSinceMs'>, atMs: number | undefined): string | undefined {
  if (atMs === undefined) return undefined
  const sinceMs = log.completeSinceMs()
  if (atMs >= sinceMs) return undefined
  return `the audit log begins on ${new Date(sinceMs).toISOString()}, so environments that were deleted before are missing`
}
