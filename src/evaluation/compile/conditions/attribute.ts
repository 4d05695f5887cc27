import { isObject } from '../../../base/is-object.ts'
import type { EvaluationContext } from '../../model/model.ts'
import { withoutCollection } from '../../model/values/without-collection.ts'

/** Reads an attribute of a context. Returns undefined if it is missing. */
export type Read = (context: EvaluationContext) => unknown

/**
 * Compiles the name of an attribute. A name with dots first means the attribute of that exact name, then a path into
 * objects (`device.os`). Paths do not enter lists. Ignores inherited properties such as `constructor` and `__proto__`.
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
  return typeof targetingKey === 'number' ? String(targetingKey) : asSent(targetingKey)
}

/**
 * Returns what a request contains for a `bigint`, a String object, or a value with `toJSON`. Programs that evaluate
 * themselves get the same result.
 */
export function asSent(value: unknown): unknown {
  if (typeof value === 'bigint') return String(value)
  if (!isObject(value)) return value
  return typeof value.toJSON === 'function' ? value.toJSON() : value instanceof String ? String(value) : value
}

/** Compiles the subject of a rollout: the first of the attributes with a value. */
export function compileSubject(
  bucketBy: string | readonly string[],
): (context: EvaluationContext) => string | undefined {
  if (typeof bucketBy === 'string') {
    const read = compileAttribute(bucketBy)
    return (context) => subjectText(read(context))
  }
  const reads = bucketBy.map(compileAttribute)
  return (context) => {
    for (const read of reads) {
      const subject = subjectText(read(context))
      if (subject !== undefined) return subject
    }
    return undefined
  }
}

/**
 * Returns the subject as text: a non-empty string, a number or a boolean. Rollouts, overrides and segments share this
 * function, so that a subject is the same everywhere.
 */
export function subjectText(value: unknown): string | undefined {
  if (typeof value === 'string') return value === '' ? undefined : value
  const sent = asSent(value)
  const isScalar = typeof sent === 'string' || typeof sent === 'number' || typeof sent === 'boolean'
  return isScalar && sent !== '' ? String(sent) : undefined
}
