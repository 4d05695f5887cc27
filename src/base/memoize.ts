/** Caches the results of `make`, up to `max`, then starts again. `make` must be deterministic. */
export function memoize<T extends NonNullable<unknown> | null>(
  max: number,
  make: (text: string) => T,
): (text: string) => T {
  const remembered = new Map<string, T>()
  return (text) => {
    const held = remembered.get(text)
    if (held !== undefined) return held
    const made = make(text)
    if (remembered.size >= max) remembered.clear()
    remembered.set(text, made)
    return made
  }
}
