import { isObject } from '../../base/is-object.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'

/**
 * Converts a LaunchDarkly context. The `user` kind becomes the subject and its attributes. Every other kind becomes an
 * object, so a condition can test `organization.plan`. Also accepts the user objects of older SDKs, which have no kind.
 */
export function convertContext(sent: Readonly<Record<string, unknown>>): EvaluationContext {
  const { kind, ...rest } = sent
  if (kind !== 'multi') return typeof kind === 'string' ? ofKind(kind, rest) : ofUser(rest)
  return Object.fromEntries(
    Object.entries(rest).flatMap(([name, one]) => (isObject(one) ? Object.entries(ofKind(name, one)) : [])),
  )
}

function ofKind(kind: string, context: Readonly<Record<string, unknown>>): EvaluationContext {
  const { key, _meta, ...attributes } = context
  // LaunchDarkly treats a missing `anonymous` as false.
  const known = { anonymous: false, ...withoutNull(attributes) }
  if (kind !== 'user') return { [kind]: { ...known, key } }
  return key === undefined || key === null ? known : { ...known, targetingKey: String(key) }
}

function ofUser({ custom, privateAttributeNames, ...user }: Readonly<Record<string, unknown>>): EvaluationContext {
  return ofKind('user', { ...(isObject(custom) ? custom : {}), ...user })
}

/** An attribute with the value null is missing there. */
function withoutNull(attributes: Readonly<Record<string, unknown>>): object {
  return Object.fromEntries(Object.entries(attributes).filter(([, value]) => value !== null))
}
