/** Hex digits of a stamp. Every version starts with the stamp of its newest write. */
export const stampDigits = 32

export function extractStamp(version: string): string {
  return version.slice(0, stampDigits)
}

/** True if a version lacks the newest write of another. If both have the same newest write, their order is unknown. */
export function isOlder(version: string, than: string): boolean {
  return extractStamp(version) < extractStamp(than)
}
