/**
 * Concatenates strings into a flat one, for use in larger JSON documents. V8 stores a long result of `+` as a rope, and
 * that of `slice` as a reference. `JSON.stringify` restarts when it meets either, and takes up to three times as long.
 */
export function joinFlat(...texts: readonly string[]): string {
  return texts.join('')
}
