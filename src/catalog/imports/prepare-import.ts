import type { Steps } from '../../base/pauses/steps.ts'
import { readNamespace } from '../batch/definition-parser.ts'
import { documentSections } from '../batch/document-sections.ts'
import { mergeEnvironments } from './merge-environments.ts'
import { mergeThreeWay } from './merge-three-way.ts'
import type { ImportCatalog, ImportRequest, PreparedImport } from './types.ts'

/**
 * An import stores complete definitions. If a file decides only a part of them, this fills in the rest from the stored
 * flags, so that the usual checks see exactly what will be served. Only a result from inside the write may be stored.
 */
export function* prepareImport(catalog: ImportCatalog, file: unknown, request: ImportRequest): Steps<PreparedImport> {
  const document = documentSections(file)
  if (!request.threeWay && !request.coverage && request.environment === undefined) return { document }
  // Both merges reveal stored definitions.
  for (const body of [...document.flags, ...document.segments])
    request.permissions.checkWrite(readNamespace(body) ?? request.namespace)
  return yield* (request.threeWay ? mergeThreeWay : mergeEnvironments)(catalog, document, request)
}
