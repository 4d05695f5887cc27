/**
 * Concatenates texts that become part of larger JSON documents. V8 represents a long result of `+` as a tree, and one
 * of `slice` as a reference. `JSON.stringify` starts again when it finds one, and takes up to three times as long.
 */
export function joinFlat(...texts: readonly string[]): string {
  return texts.join('')
}
