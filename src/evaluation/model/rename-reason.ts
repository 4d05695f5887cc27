const start = 'Renamed from '

/** Returns the audit log reason for a rename, which links the histories of the two keys. */
export function formatRenameReason(formerKey: string, reason?: string): string {
  return [start + formerKey, reason].filter(Boolean).join(': ')
}

/** Extracts the former key from an audit log reason. Returns undefined if the change was not a rename. */
export function parseFormerKey(reason = ''): string | undefined {
  return reason.startsWith(start) ? reason.slice(start.length).split(': ')[0] : undefined
}
