import { detach } from '../text/detach.ts'
import { BoundedCache } from './bounded-cache.ts'

/** Caches up to `max` results of `make`, which must be deterministic. */
export function memoize<T extends NonNullable<unknown> | null>(
  max: number,
  make: (text: string) => T,
): (text: string) => T {
  const remembered = new BoundedCache<string, T>(max)
  return (text) => {
    const held = remembered.get(text)
    if (held !== undefined) return held
    const made = make(text)
    remembered.set(detach(text), made)
    return made
  }
}
