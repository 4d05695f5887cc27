import { isObject } from '../../base/is-object.ts'

/**
 * JSON merge patch (RFC 7396): null removes a member, an object merges, anything else replaces. Returns a new value;
 * inherited names such as `__proto__` are ordinary members.
 */
export function applyMergePatch(target: unknown, patch: unknown): unknown {
  if (!isObject(patch)) return patch
  const merged: Record<string, unknown> = isObject(target) ? { ...target } : {}
  for (const [name, change] of Object.entries(patch)) {
    const stored = Object.hasOwn(merged, name) ? merged[name] : undefined
    if (change === null) delete merged[name]
    // A plain assignment to `__proto__` would change the prototype.
    else if (name === '__proto__')
      Object.defineProperty(merged, name, { ...ordinary, value: applyMergePatch(stored, change) })
    else merged[name] = applyMergePatch(stored, change)
  }
  return merged
}

const ordinary = { configurable: true, enumerable: true, writable: true }
