import { findRollout } from '../../authoring/edits/keep-hashes.ts'
import { isObject } from '../../base/is-object.ts'
import type { Targeting } from '../../evaluation/model/model.ts'

/** A fallthrough has exactly one of these properties. */
const serveKinds = ['variation', 'rollout', 'jsonLogic']
/** Properties of which a condition has exactly one. */
const conditionKinds = ['attribute', 'all', 'any', 'not', 'some', 'every', 'segment', 'flag', 'bucket', 'jsonLogic']

/** Extends a merge patch of a flag: another kind of fallthrough replaces the stored one. */
export function replaceFallthroughs(patch: object, stored: object): object {
  const { environments } = patch as { readonly environments?: unknown }
  const replaced = replaceFallthrough(patch, stored)
  if (!isObject(environments)) return replaced
  const heldIn = (stored as { readonly environments?: Readonly<Record<string, object>> }).environments ?? {}
  const named = Object.entries(environments).map(([name, settings]) => {
    const own = Object.hasOwn(heldIn, name) ? heldIn[name] : undefined
    return [name, isObject(settings) && own ? replaceFallthrough(settings, own) : settings]
  })
  return { ...replaced, environments: Object.fromEntries(named) }
}

/** A release is replaced as a whole. Canceling the schedule also cancels the steps of a suspended one. */
function replaceFallthrough(settings: object, stored: Targeting): object {
  const patch: { readonly fallthrough?: unknown } = replaceKind(settings, stored, 'fallthrough', serveKinds)
  const { fallthrough } = patch
  const former = findRollout(stored.fallthrough)?.release
  if (!former || !isObject(fallthrough) || !isObject(fallthrough.rollout)) return patch
  const { schedule, release: sent } = fallthrough.rollout
  if (schedule !== null && !isObject(sent)) return patch
  const removed = Object.fromEntries(Object.keys(former).map((name) => [name, null]))
  const release = schedule === null ? null : { ...removed, ...(sent as object) }
  return { ...patch, fallthrough: { ...fallthrough, rollout: { ...fallthrough.rollout, release } } }
}

/** Extends a merge patch of a segment: another kind of condition replaces the stored one. */
export function replaceCondition(patch: object, stored: object): object {
  return replaceKind(patch, stored, 'if', conditionKinds)
}

/** Removes the stored properties of `name` if the patch sets a kind that the stored value does not have. */
function replaceKind(patch: object, stored: object, name: string, kinds: readonly string[]): object {
  const next = (patch as Record<string, unknown>)[name]
  const before = (stored as Record<string, unknown>)[name]
  if (!isObject(next) || !isObject(before)) return patch
  const isNew = kinds.some((kind) => Object.hasOwn(next, kind) && next[kind] !== null && !Object.hasOwn(before, kind))
  if (!isNew) return patch
  const removed = Object.fromEntries(Object.keys(before).map((key) => [key, null]))
  return { ...patch, [name]: { ...removed, ...next } }
}
