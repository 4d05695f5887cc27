import type { Confinement } from '../../../base/confinement.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'

/** Returns the namespaces without flags and the environments that no flag has, which are probably misspelled. */
export function findUnusedNames(ruleset: Catalog['ruleset'], { namespaces, environments = [] }: Confinement) {
  const known = ruleset.namespaces()
  // `default` can have created environments before its first flag.
  const used = new Set(
    (namespaces ?? ['default', ...known]).flatMap((name) => [...ruleset.others(name).environments.keys()]),
  )
  return {
    namespaces: (namespaces ?? []).filter((name) => name !== 'default' && !known.includes(name)),
    environments: environments.filter((name) => name !== defaultEnvironment && !used.has(name)),
  }
}
