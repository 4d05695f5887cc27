import { withRenamedReferences, withSalt } from '../../authoring/edits/renamed.ts'
import { isObject } from '../../base/is-object.ts'
import type { Existing } from '../../evaluation/compile/check/check-references.ts'
import { findRenameTarget, resolveCurrentKey } from '../../evaluation/model/former-key.ts'

/**
 * Returns the new key if an unvalidated definition has the former key of a flag, as in a file from before the rename.
 * It then defines the renamed flag.
 */
export function findNewKey(
  ruleset: Pick<Existing, 'flag'>,
  namespace: string,
  key: unknown,
  body: unknown,
): string | undefined {
  if (typeof key !== 'string' || !isObject(body) || findRenameTarget(body) !== undefined) return undefined
  const current = resolveCurrentKey(key, (name) => ruleset.flag(namespace, name))
  return current === key ? undefined : current
}

/** Returns a flag's definition as a rename leaves it: all users keep their variation. */
export function withNewKey<Definition extends object>(definition: Definition, key: string, to: string): Definition {
  return { ...(withRenamedReferences(withSalt(definition, key), key, to) as Definition), key: to }
}
