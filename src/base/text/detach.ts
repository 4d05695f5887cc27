/**
 * Copies a string that will be kept for long. V8 stores a substring as a reference to its parent, so a 15-character
 * header value would otherwise keep its whole request in memory.
 */
export function detach(text: string): string {
  return ` ${text}`.slice(1)
}
