import type { Steps } from '../../base/pauses/steps.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import { namespaceOf } from '../batch/definition-parser.ts'
import type { Sections } from '../batch/document-sections.ts'
import { documentSections } from '../batch/document-sections.ts'
import type { ImportOptions } from '../batch/import-types.ts'
import type { Catalog } from '../ports.ts'
import type { ImportScope } from './merge-environments.ts'
import { mergeEnvironments } from './merge-environments.ts'
import type { Drift, ThreeWayOptions } from './merge-three-way.ts'
import { mergeThreeWay } from './merge-three-way.ts'

/** Its `segments` must return long segments whole. */
export type ImportCatalog = Pick<Catalog, 'ruleset' | 'segments' | 'registers' | 'exportDocument'>

export interface ImportRequest extends ImportScope, ThreeWayOptions {
  readonly namespace: string
  readonly mode: 'merge' | 'replace'
  readonly view: Permissions
  readonly threeWay?: boolean
}

export interface PreparedImport {
  /** Complete definitions, at the positions that they had in the file. */
  readonly document: Sections
  readonly options?: Pick<ImportOptions, 'excluded' | 'sentFlags' | 'also'>
  readonly report?: { readonly environments?: readonly string[]; readonly drift?: readonly Drift[] }
}

/**
 * An import stores complete definitions. If a file decides only a part of them, this fills in the rest from the stored
 * flags, so that the usual checks see exactly what will be served. Only a result from inside the write may be stored.
 */
export function* prepareImport(catalog: ImportCatalog, file: unknown, request: ImportRequest): Steps<PreparedImport> {
  const document = documentSections(file)
  if (!request.threeWay && !request.coverage && request.environment === undefined) return { document }
  // Both merges reveal stored definitions.
  for (const body of [...document.flags, ...document.segments])
    request.view.checkWrite(namespaceOf(body) ?? request.namespace)
  return yield* (request.threeWay ? mergeThreeWay : mergeEnvironments)(catalog, document, request)
}
