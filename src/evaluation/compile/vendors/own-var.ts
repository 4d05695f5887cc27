import { type LogicEngine, splitPathMemoized } from 'json-logic-engine'

type VarMethod = (operand: unknown, data: unknown, above: unknown[], engine: LogicEngine) => unknown

/**
 * A `var` operator that ignores inherited properties. With the built-in one, `constructor.constructor.name` returns
 * `Function`. Ours is slower, so literal paths without inherited names still use `engineVar`.
 */
export function ownVar(engineVar: VarMethod): VarMethod {
  return (operand, data, above, engine) => {
    const [path, fallback = null] = Array.isArray(operand) ? operand : [operand]
    if (typeof path !== 'string') return engineVar(operand, data, above, engine)
    const inner = path.replace(/^(?:\.\.\/)+/, '')
    // The engine resolves paths that lead out of a loop.
    let value = engineVar(path.slice(0, path.length - inner.length), data, above, engine)
    for (const step of inner === '' ? [] : splitPathMemoized(inner)) {
      if (value === null || value === undefined || !Object.hasOwn(Object(value), step)) return fallback
      value = (value as Record<string, unknown>)[step]
    }
    return value === undefined || typeof value === 'function' ? fallback : value
  }
}

const prototypes = [Object, String, Array, Number, Boolean, Function].map((kind) => kind.prototype as object)

/** True if a path could name an inherited property, as any computed path could. */
export function mayInherit(operand: unknown): boolean {
  const path = Array.isArray(operand) ? operand[0] : operand
  if (typeof path === 'number') return false
  return typeof path !== 'string' || path.split('.').some((step) => prototypes.some((prototype) => step in prototype))
}
