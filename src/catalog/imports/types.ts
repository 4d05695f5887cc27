import type { Warning } from '../../authoring/warnings/warning.ts'
import type { FileCoverage } from '../../evaluation/model/flag-properties.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { Sections } from '../batch/document-sections.ts'
import type { ImportOptions } from '../batch/import-types.ts'
import type { Catalog } from '../ports.ts'

/** Its `segments` must return long segments whole. */
export type ImportCatalog = Pick<Catalog, 'ruleset' | 'segments' | 'registers' | 'exportDocument'>

export interface ImportRequest extends ImportScope, ThreeWayOptions {
  readonly namespace: string
  readonly mode: 'merge' | 'replace'
  readonly permissions: Permissions
  readonly threeWay?: boolean
  readonly keepEnvironments?: boolean
}

export interface PreparedImport {
  /** Complete definitions, at the positions that they had in the file. */
  readonly document: Sections
  readonly options?: Pick<ImportOptions, 'excluded' | 'sentFlags' | 'listResetEnvironments' | 'also'>
  readonly warnings?: readonly Warning[]
  readonly report?: { readonly environments?: readonly string[]; readonly drift?: readonly Drift[] }
}

export interface MergedImport extends PreparedImport {
  /** The environments that each flag's file had at the last three-way apply, by `resourceKey`. */
  readonly appliedEnvironments?: ReadonlyMap<string, ReadonlySet<string>>
}

export interface ImportScope {
  /** The only environment to write. */
  readonly environment?: string | undefined
  /** Missing for our own format, which describes whole flags. */
  readonly coverage?: FileCoverage | undefined
}

export interface ThreeWayOptions {
  /** The side that wins a conflict. Without it, a conflict fails the import. */
  readonly prefer?: 'file' | 'cluster' | undefined
  readonly turnOn?: boolean
  readonly nowMs: number
}

export interface Resource {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
}

/** A change in the cluster that the import keeps. */
export type Drift = Resource & Divergence

/** A setting that has one value in the file and another in the cluster. The path '' is the whole definition. */
export interface Divergence {
  readonly path: string
  readonly file?: unknown
  readonly cluster?: unknown
}
