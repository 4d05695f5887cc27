import { createMergePatch } from '../../authoring/edits/merge-edits.ts'
import { findRenamedVariations, withRenamed } from '../../authoring/warnings/renamed-variations.ts'
import { isObject } from '../../base/is-object.ts'
import type { Flag, FlagDefinition, Json } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { readPages } from '../connection/read-pages.ts'
import type { Session } from '../connection/session.ts'

/**
 * Returns patches for the flags that require a variation which these patches rename. Without them, such flags would
 * serve their off variation to all users.
 */
export async function buildDependentPatches(
  { api, namespace }: Session,
  patches: ReadonlyMap<string, object>,
): Promise<ReadonlyMap<string, object>> {
  const found = new Map<string, object>()
  const removing = [...patches].filter(([, { variations }]: readonly [string, { variations?: unknown }]) => {
    return isObject(variations) && Object.values(variations).includes(null)
  })
  if (removing.length === 0) return found
  const flags = await readPages<Flag>(api, 'flags', { namespace })
  for (const [key, patch] of removing) {
    const flag = flags.find((one) => one.key === key)
    const names = flag ? findRenamedVariations(flag, { variations: patched(flag, patch) }) : new Map<string, string>()
    for (const other of names.size === 0 ? [] : flags) {
      const renamed = withRenamed(other, key, names)
      if (patches.has(other.key) || sameJson(renamed, other)) continue
      found.set(other.key, createMergePatch(other, renamed) as object)
    }
  }
  return found
}

function patched(flag: Flag, patch: { readonly variations?: Readonly<Record<string, Json | null>> }) {
  const merged = Object.entries({ ...flag.variations, ...patch.variations }).filter(([, value]) => value !== null)
  return Object.fromEntries(merged) as FlagDefinition['variations']
}
