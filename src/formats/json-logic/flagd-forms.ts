import { isObject } from '../../base/is-object.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import { splitPath } from '../leave-out.ts'

/** The flags of a flagd document in any accepted form, with their original paths. */
export interface FlagdForm {
  /** The document in the standard form of flagd. */
  readonly document: unknown
  /** Translates a path in `document` to the path in the original. */
  readonly toOriginalPath: (path: string) => string
}

/**
 * Accepts flags as a map, as a list with keys, and in the Kubernetes resource `FeatureFlag` of the OpenFeature
 * operator. Ignores YAML keys without a value (`description:`).
 */
export function readFlagdForm(body: unknown): FlagdForm {
  const { document, prefix } = unwrapped(body)
  const listed = isObject(document) && Array.isArray(document.flags) ? document.flags : undefined
  if (!listed) return { document, toOriginalPath: (path) => prefix + path }
  const places = new Map<string, number>()
  const flags: Record<string, unknown> = Object.create(null)
  for (const [index, flag] of listed.entries()) {
    const { key, ...rest } = isObject(flag) ? flag : { key: undefined }
    const name = typeof key === 'string' && !places.has(key) ? key : `[${index}]`
    places.set(name, index)
    flags[name] = isObject(flag) ? rest : flag
  }
  const toOriginalPath = (path: string) => {
    const [, name] = splitPath(path)
    const index = typeof name === 'string' ? places.get(name) : undefined
    if (index === undefined) return prefix + path
    return `${prefix}flags[${index}]${path.slice(joinPath('flags', String(name)).length)}`
  }
  return { document: { ...(document as object), flags }, toOriginalPath }
}

function unwrapped(body: unknown): { readonly document: unknown; readonly prefix: string } {
  if (!isObject(body) || body.kind !== 'FeatureFlag' || !isObject(body.spec)) return { document: body, prefix: '' }
  return { document: body.spec.flagSpec, prefix: 'spec.flagSpec.' }
}
