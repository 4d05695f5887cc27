/** The namespaces and environments that a key can access. Undefined for all. */
export interface Confinement {
  readonly namespaces?: readonly string[]
  readonly environments?: readonly string[]
}

type Names = readonly string[] | undefined

export function includesAll(wide: Names, narrow: Names): boolean {
  return wide === undefined || (narrow?.every((name) => wide.includes(name)) ?? false)
}

export function uniteNames(lists: readonly Names[]): Names {
  return lists.includes(undefined) ? undefined : [...new Set(lists.flatMap((names) => names ?? []))]
}

/** Returns the environments that any of the scopes allows in a namespace, or for undefined in every namespace. */
function allowedEnvironments(scopes: readonly Confinement[], namespace: string | undefined): Names {
  const asked = namespace === undefined ? undefined : [namespace]
  return uniteNames(
    scopes.filter(({ namespaces }) => includesAll(namespaces, asked)).map(({ environments }) => environments),
  )
}

/** True if the scopes together allow everything that `wanted` does. */
export function coverScope(scopes: readonly Confinement[], wanted: Confinement): boolean {
  return (wanted.namespaces ?? [undefined]).every((namespace) =>
    includesAll(allowedEnvironments(scopes, namespace), wanted.environments),
  )
}

/** Returns all that the scopes allow in one namespace, extended to every namespace where they allow as much. */
export function focusScopes(scopes: readonly Confinement[], namespace: string): Confinement {
  const environments = allowedEnvironments(scopes, namespace)
  if (coverScope(scopes, { environments })) return { namespaces: undefined, environments }
  const named = new Set(scopes.flatMap(({ namespaces = [] }) => namespaces))
  return {
    namespaces: [...named].filter((name) => coverScope(scopes, { namespaces: [name], environments })),
    environments,
  }
}

/** Returns all namespaces of the scopes, with the environments that they allow in each of them. */
export function spanScopes(scopes: readonly Confinement[]): Confinement {
  const namespaces = uniteNames(scopes.map((scope) => scope.namespaces))
  if (coverScope(scopes, { namespaces })) return { namespaces, environments: undefined }
  const named = new Set(scopes.flatMap(({ environments = [] }) => environments))
  return {
    namespaces,
    environments: [...named].filter((name) => coverScope(scopes, { namespaces, environments: [name] })),
  }
}
