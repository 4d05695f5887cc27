import { isObject } from '../../base/is-object.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'

/** The independent settings of a flag or segment by path: `rules`, or `environments.production.rules`. */
export type Parts = ReadonlyMap<string, unknown>

/** Properties that the server adds, and those that identify the resource. */
const fixed: ReadonlySet<string> = new Set([
  'key',
  'namespace',
  'version',
  'createdAt',
  'updatedAt',
  'updatedBy',
  'warnings',
  'environments',
])

/** Returns a flag's settings by environment, or `{}` for a segment. In an API key, this field is a list of names. */
export function readEnvironmentSettings(document: object): Readonly<Record<string, object>> {
  const { environments } = document as { readonly environments?: unknown }
  return isObject(environments) ? (environments as Record<string, object>) : {}
}

/** Splits a flag or segment into its parts, keyed by path. Null means that it does not exist. */
export function splitIntoParts(document: object | null): Parts {
  const parts = new Map<string, unknown>()
  for (const [name, value] of Object.entries(document ?? {}))
    if (!fixed.has(name) || Array.isArray(value)) parts.set(name, value)
  for (const [environment, settings] of Object.entries(readEnvironmentSettings(document ?? {})))
    for (const [name, value] of Object.entries(settings ?? {})) parts.set(`environments.${environment}.${name}`, value)
  return parts
}

/** A changed part. Undefined means that it is missing. */
export interface ChangedPart {
  readonly path: string
  readonly before: unknown
  readonly after: unknown
}

export function diffParts(before: object | null, after: object | null): readonly ChangedPart[] {
  const left = splitIntoParts(before)
  const right = splitIntoParts(after)
  const paths = [...new Set([...left.keys(), ...right.keys()])]
  return paths
    .map((path) => ({ path, before: left.get(path), after: right.get(path) }))
    .filter(({ before, after }) => !sameJson(before, after))
}

/** Returns the environment and the name of a part. The environment of top-level settings is `default`. */
export function parsePartPath(path: string): { readonly environment: string | undefined; readonly name: string } {
  const start = 'environments.'
  const end = path.lastIndexOf('.')
  if (!path.startsWith(start) || end < start.length) return { environment: undefined, name: path }
  // Names of environments can contain dots.
  return { environment: path.slice(start.length, end), name: path.slice(end + 1) }
}

/** Returns the path of a part in an environment. The settings of `default` are at the top level. */
export function toPartPath(environment: string, name: string): string {
  return environment === 'default' ? name : `environments.${environment}.${name}`
}
