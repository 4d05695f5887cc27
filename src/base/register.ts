/** The new value of a register, or null to delete it. */
export interface RegisterChange {
  readonly key: string
  readonly value: Uint8Array | null
}

/** Extracts the epoch milliseconds from a stamp's first 12 hex digits. Returns 0 for ''. */
export function stampToWallMs(stamp: string): number {
  return Number.parseInt(stamp.slice(0, 12), 16) || 0
}

/** Milliseconds for which a deletion can be concurrent with other writes. Version 0.4.0 and earlier then forget it. */
export const recentDeletionMs = 30 * 86_400_000
