const start = 'Renamed from '

/** Returns the reason of a rename, which links the histories of both keys. */
export function renameReason(formerKey: string, reason?: string): string {
  return [start + formerKey, reason].filter(Boolean).join(': ')
}

/** Returns the former key if this is the reason of a rename. */
export function formerKeyIn(reason = ''): string | undefined {
  return reason.startsWith(start) ? reason.slice(start.length).split(': ')[0] : undefined
}
