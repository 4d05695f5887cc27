import type { Warning } from '../authoring/warnings/warning.ts'
import { isObject } from '../base/is-object.ts'
import { joinPath } from '../evaluation/model/values/well-formed.ts'

/** Properties that a server adds to identify and date its records. They hold no setting of a user. */
const bookkeeping = new Set(
  '$schema id key kind version generation eventId meta query weightType createdAt creationDate lastModified lastSeenAt'.split(
    ' ',
  ),
)
/** Maximum names in the warning. The formats have fewer. */
const namesMax = 100

/**
 * Returns a warning that names the properties of `sent` that its schema has removed from `read`, each with its first
 * path. Omits empty ones, which servers write for settings that are not in use.
 */
export function describeDroppedProperties(
  sent: unknown,
  read: unknown,
  toOriginalPath: (path: string) => string,
): Warning[] {
  const dropped = new Map<string, { readonly path: string; times: number }>()

  function compare(whole: unknown, kept: unknown, at: () => string): void {
    if (whole === kept) return
    if (Array.isArray(whole) && Array.isArray(kept))
      for (const [index, item] of whole.entries()) compare(item, kept[index], () => `${at()}[${index}]`)
    if (!isObject(whole) || !isObject(kept)) return
    for (const [name, value] of Object.entries(whole)) {
      const path = () => joinPath(at(), name)
      if (Object.hasOwn(kept, name)) compare(value, kept[name], path)
      // LaunchDarkly begins the names of computed properties with an underscore.
      else if (!isEmpty(value) && !bookkeeping.has(name) && !name.startsWith('_')) note(name, path)
    }
  }

  function note(name: string, path: () => string): void {
    const known = dropped.get(name)
    if (known) known.times++
    else if (dropped.size < namesMax) dropped.set(name, { path: toOriginalPath(path()), times: 1 })
  }

  compare(sent, read, () => '')
  if (dropped.size === 0) return []
  const list = [...dropped.values()].map(({ path, times }) => (times > 1 ? `${path} (${times} times)` : path))
  const message = `the import drops properties that have no equivalent: ${list.join(', ')}`
  return [{ code: 'PROPERTY_IGNORED', path: '', message }]
}

function isEmpty(value: unknown): boolean {
  return !value || (typeof value === 'object' && Object.values(value).every(isEmpty))
}
