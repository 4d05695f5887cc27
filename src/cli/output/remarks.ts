import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'

const exemptions = {
  emergency: 'emergency, not approved',
  reviewed: 'reviewed elsewhere',
  automatic: 'automatic',
  unprotected: 'not approved, no longer protected',
}

/** Returns the reason of a change, who approved it, and whether a concurrent change replaced it. */
export function formatRemarks({
  reason = '',
  approval,
  conflict,
}: Pick<LogEntry, 'reason' | 'approval'> & Conflict): string {
  const approved = approval && ('by' in approval ? approvedBy(approval.by, reason) : exemptions[approval.because])
  const remarks = approved && reason ? `${reason} (${approved})` : (approved ?? reason)
  return conflict ? `overwritten by a concurrent change ${remarks}` : remarks
}

interface Conflict {
  readonly conflict?: boolean
}

/** The reason of a decision is the comment of its author. */
function approvedBy(
  people: readonly { readonly name: string; readonly comment?: string | undefined }[],
  reason: string,
): string {
  // The key sees no names, or an earlier release applied a proposal without approvals.
  if (people.length === 0) return 'from a proposal'
  const names = people.map(({ name, comment }) => (comment && comment !== reason ? `${name}: "${comment}"` : name))
  return `approved by ${names.join(' and ')}`
}
