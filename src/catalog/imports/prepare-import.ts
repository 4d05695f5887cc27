import type { Steps } from '../../base/pauses/steps.ts'
import { resourceKey } from '../../base/register-keys.ts'
import { readNamespace } from '../batch/definition-parser.ts'
import { documentSections, type Sections } from '../batch/document-sections.ts'
import { mergeEnvironments } from './merge-environments.ts'
import { mergeThreeWay } from './merge-three-way.ts'
import type { ImportCatalog, ImportRequest, MergedImport, PreparedImport, Resource } from './types.ts'

/**
 * An import stores complete definitions. If a file decides only a part of them, this fills in the rest from the stored
 * flags, so that the usual checks see exactly what will be served. Only a result from inside the write may be stored.
 */
export function* prepareImport(catalog: ImportCatalog, file: unknown, request: ImportRequest): Steps<PreparedImport> {
  const { appliedEnvironments, ...merged } = yield* merge(catalog, documentSections(file), request)
  const listResetEnvironments = decideOmittedEnvironments(catalog, request, appliedEnvironments)
  return { ...merged, options: { ...merged.options, listResetEnvironments } }
}

function* merge(catalog: ImportCatalog, document: Sections, request: ImportRequest): Steps<MergedImport> {
  if (!request.threeWay && !request.coverage && request.environment === undefined) return { document }
  // Both merges reveal stored definitions.
  for (const body of [...document.flags, ...document.segments])
    request.permissions.checkWrite(readNamespace(body) ?? request.namespace)
  return yield* (request.threeWay ? mergeThreeWay : mergeEnvironments)(catalog, document, request)
}

/** Decides what it means that a file omits an environment. Returns a function that lists those to reset in a flag. */
function decideOmittedEnvironments(
  { ruleset }: ImportCatalog,
  { coverage, threeWay, mode, keepEnvironments }: ImportRequest,
  appliedEnvironments: MergedImport['appliedEnvironments'],
) {
  function isReset(namespace: string, key: string, environment: string): boolean {
    // Other servers have one file per environment.
    if (coverage) return false
    // Someone has removed the environment from the file, for example with `git revert`.
    if (threeWay) return appliedEnvironments?.get(resourceKey('flag', namespace, key))?.has(environment) ?? false
    // An export omits an environment in which the flag only inherits, but never one in which flags start off.
    return mode === 'replace' && !keepEnvironments && !ruleset.startingOff(namespace).includes(environment)
  }
  return ({ namespace, key }: Omit<Resource, 'kind'>) =>
    Object.keys(ruleset.flag(namespace, key)?.environments ?? {}).filter((name) => isReset(namespace, key, name))
}
