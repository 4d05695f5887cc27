/** Returns the 32-bit FNV-1a hash of a string. */
export function checksum(text: string): number {
  return [...text].reduce((hash, one) => Math.imul(hash ^ one.charCodeAt(0), 0x01000193), 0x811c9dc5)
}
