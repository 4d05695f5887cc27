import { isObject } from '../../base/is-object.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { type ChangedPart, diffParts, parsePartPath, readEnvironmentSettings, splitIntoParts } from './parts.ts'

/** A part that two users changed in different ways. */
export interface EditConflict extends ChangedPart {
  /** The other user's value. `after` is our value. */
  readonly theirs: unknown
}

/** Returns the parts that both users have changed differently since `base`. The user has to pick a side for each. */
export function findEditConflicts(base: object, mine: object, theirs: object): readonly EditConflict[] {
  const parts = splitIntoParts(theirs)
  return diffParts(base, mine)
    .map((changed) => ({ ...changed, theirs: parts.get(changed.path) }))
    .filter(({ before, after, theirs }) => !sameJson(before, theirs) && !sameJson(after, theirs))
}

/** Applies our changes to their document, except for the parts in `chosenTheirs`. */
export function mergeEdits<T extends object>(base: T, mine: T, theirs: T, chosenTheirs: ReadonlySet<string>): T {
  const ours = diffParts(base, mine).filter(({ path }) => !chosenTheirs.has(path))
  const document = ours.reduce((made, { path, after }) => withPart(made, path, after), theirs)
  return withoutLeftovers(document, base, mine)
}

/** Removes environments that `mine` no longer has, unless another user changed them. */
function withoutLeftovers<T extends object>(document: T, base: T, mine: T): T {
  if (!('environments' in document)) return document
  const before = readEnvironmentSettings(base)
  const after = readEnvironmentSettings(mine)
  const kept = Object.entries(readEnvironmentSettings(document)).filter(
    ([name, settings]) => Object.keys(settings).length > 0 || name in after || !(name in before),
  )
  return { ...document, environments: Object.fromEntries(kept) }
}

/** Returns the document with one part set, or removed if `value` is undefined. */
export function withPart<T extends object>(document: T, path: string, value: unknown): T {
  const { environment, name } = parsePartPath(path)
  if (environment === undefined) return withProperty(document, name, value)
  const all = readEnvironmentSettings(document)
  const settings = withProperty(all[environment] ?? {}, name, value)
  return { ...document, environments: { ...all, [environment]: settings } }
}

function withProperty<T extends object>(holder: T, name: string, value: unknown): T {
  const changed = { ...holder, [name]: value }
  if (value === undefined) delete changed[name]
  return changed
}

/**
 * Returns the JSON merge patch (RFC 7396) from `before` to `after`. Contains only the differences, so that it does not
 * overwrite other changes.
 */
export function createMergePatch(before: unknown, after: unknown): unknown {
  if (!isObject(before) || !isObject(after)) return after
  const patch: Record<string, unknown> = {}
  for (const name of Object.keys(before)) if (after[name] === undefined) patch[name] = null
  for (const [name, value] of Object.entries(after))
    if (value !== undefined && !sameJson(before[name], value)) patch[name] = createMergePatch(before[name], value)
  return patch
}
