import { isObject } from '../../base/is-object.ts'
import { resourceKey } from '../../base/register-keys.ts'
import type { Existing } from '../../evaluation/compile/check/check-references.ts'
import { findNewKey } from '../model/former-definition.ts'
import { readNamespace } from './definition-parser.ts'

export interface NewKey {
  readonly former: string
  /** With the new key. */
  readonly body: Readonly<Record<string, unknown>>
}

/** Finds the definitions with former keys, by their position, unless the document also has the new key. */
export function findNewKeys(
  ruleset: Pick<Existing, 'flag'>,
  bodies: readonly unknown[],
  namespace: string,
): Map<number, NewKey> {
  const toFlagId = (body: unknown, key: unknown) => resourceKey('flag', readNamespace(body) ?? namespace, String(key))
  const found = new Map<number, NewKey>()
  let taken: Set<string> | undefined
  for (const [index, body] of bodies.entries()) {
    if (!isObject(body)) continue
    const key = findNewKey(ruleset, readNamespace(body) ?? namespace, body.key, body)
    if (key === undefined) continue
    taken ??= new Set(bodies.filter(isObject).map((one) => toFlagId(one, one.key)))
    if (!taken.has(toFlagId(body, key))) found.set(index, { former: String(body.key), body: { ...body, key } })
    taken.add(toFlagId(body, key))
  }
  return found
}
