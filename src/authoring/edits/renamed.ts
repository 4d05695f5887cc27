import { isObject } from '../../base/is-object.ts'
import { assignedAttribute, formatAssignment } from '../../evaluation/model/existing-users.ts'

/** Pins the key as the salt of every rollout that has none, so that users keep their variation after a rename. */
export function withSalt<T>(value: T, key: string): T {
  if (Array.isArray(value)) return value.map((one) => withSalt(one, key)) as T
  if (!isObject(value)) return value
  const entries = Object.entries(value).map(([name, one]) => {
    if (name !== 'rollout' || !isObject(one)) return [name, name === 'variations' ? one : withSalt(one, key)]
    return [name, { salt: one.algorithm === 'launchdarkly' ? `${key}.${key}` : key, ...one }]
  })
  return Object.fromEntries(entries)
}

/** Replaces the key in prerequisites and conditions. Users' stored variations apply under both keys. */
export function withRenamedReferences(value: unknown, old: string, next: string): unknown {
  if (Array.isArray(value)) return value.map((one) => withRenamedReferences(one, old, next))
  if (!isObject(value)) return value
  if (value.attribute === assignedAttribute && Array.isArray(value.values)) {
    const added = value.values.filter((one) => String(one).startsWith(formatAssignment(old, '')))
    return { ...value, values: [...value.values, ...added.map((one) => next + String(one).slice(old.length))] }
  }
  const isReference = value.flag === old && Array.isArray(value.variations)
  const entries = Object.entries(isReference ? { ...value, flag: next } : value)
  // The values of variations and the metadata can contain anything.
  const isFree = (name: string, one: unknown) => name === 'metadata' || (name === 'variations' && isObject(one))
  return Object.fromEntries(
    entries.map(([name, one]) => [name, isFree(name, one) ? one : withRenamedReferences(one, old, next)]),
  )
}
