import { isObject } from '../../../base/is-object.ts'
import type { EvaluationContext } from '../../model/model.ts'
import { withoutCollection } from '../../model/values/without-collection.ts'

/** Reads an attribute of a context. Returns undefined if it is missing. */
export type Read = (context: EvaluationContext) => unknown

/**
 * Compiles an attribute lookup. A dotted name such as `device.os` is tried as a literal name first, and then as a path
 * through objects, but not through lists. Ignores inherited properties such as `constructor` and `__proto__`.
 */
export function compileAttribute(name: string): Read {
  if (name === 'targetingKey') return readTargetingKey
  if (name in Object.prototype) return (context) => (Object.hasOwn(context, name) ? context[name] : undefined)
  // A plain property read is several times faster, and safe for names that are not inherited.
  if (!name.includes('.')) return (context) => withoutCollection(context[name])
  const steps = name.split('.')
  return (context) => {
    const direct = context[name]
    if (direct !== undefined) return withoutCollection(direct)
    let value: unknown = context
    for (const step of steps) {
      if (!isObject(value) || !Object.hasOwn(value, step)) return undefined
      value = withoutCollection(value[step])
    }
    return value
  }
}

/** Nodes receive the key of a user as text, also if a program has it as a number or an object. */
function readTargetingKey({ targetingKey }: EvaluationContext): unknown {
  if (typeof targetingKey === 'string') return targetingKey
  return typeof targetingKey === 'number' ? String(targetingKey) : toWireValue(targetingKey)
}

/**
 * Converts a `bigint`, a String object or a value with `toJSON` to what a request would carry, so that local and remote
 * evaluation agree.
 */
export function toWireValue(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value)
  if (!isObject(value)) return value
  return typeof value.toJSON === 'function' ? value.toJSON() : value instanceof String ? String(value) : value
}

/** Compiles the lookup of a rollout's subject, which is the first of the attributes that has a value. */
export function compileSubject(
  bucketBy: string | readonly string[],
): (context: EvaluationContext) => string | undefined {
  if (typeof bucketBy === 'string') {
    const read = compileAttribute(bucketBy)
    return (context) => stringifySubject(read(context))
  }
  const reads = bucketBy.map(compileAttribute)
  return (context) => {
    for (const read of reads) {
      const subject = stringifySubject(read(context))
      if (subject !== undefined) return subject
    }
    return undefined
  }
}

/**
 * Converts a non-empty string, number or boolean to a subject ID. Rollouts, overrides and segments all use this, so
 * they agree on who a subject is.
 */
export function stringifySubject(value: unknown): string | undefined {
  if (typeof value === 'string') return value === '' ? undefined : value
  const sent = toWireValue(value)
  const isScalar = typeof sent === 'string' || typeof sent === 'number' || typeof sent === 'boolean'
  return isScalar && sent !== '' ? String(sent) : undefined
}
