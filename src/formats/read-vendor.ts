import type { z } from 'zod'
import type { Warning } from '../authoring/warnings/warning.ts'
import type { DocumentFormat } from '../base/document-formats.ts'
import { createDocumentError, FlagsError, type InputIssue } from '../base/errors.ts'
import { jsonDepthMax } from '../base/limits.ts'
import type { FileCoverage } from '../evaluation/model/flag-properties.ts'
import { toShapeIssues } from '../evaluation/model/values/to-shape-issues.ts'
import { listIllFormedParts } from '../evaluation/model/values/well-formed.ts'
import { describeDroppedProperties } from './describe-dropped-properties.ts'

/** A translated flag or segment, not yet validated. */
export interface Translated {
  /** Its path in the original document. */
  readonly origin: string
  readonly definition: Readonly<Record<string, unknown>>
}

/** The translation of a vendor document. */
export interface TranslatedDocument {
  readonly flags: readonly Translated[]
  readonly segments: readonly Translated[]
  readonly coverage: FileCoverage
  /** Parts without an equivalent. Flags and segments with an issue cannot be imported. */
  readonly faults: readonly InputIssue[]
  /** Parts that the import changes or lacks. */
  readonly warnings?: readonly Warning[]
}

/** The translators for vendor documents, by format name. */
export type Importers = { readonly [Name in DocumentFormat]?: (body: unknown) => TranslatedDocument }

/** A description of the expected structure, and the mapping of paths to the original document. */
export interface Expected {
  readonly kind: string
  readonly toOriginalPath?: (path: string) => string
  /** Receives a warning about the properties that the schema does not have. */
  readonly warnings: Warning[]
}

/** Validates the structure of a vendor document. Throws FlagsError MALFORMED with the path of each issue. */
export function readVendor<Schema extends z.ZodType>(
  schema: Schema,
  body: unknown,
  { kind, toOriginalPath = (path) => path, warnings }: Expected,
): z.infer<Schema> {
  // All of them, so that an import can skip the flags that have one.
  const illFormed = [...listIllFormedParts(body, jsonDepthMax)]
  const result = illFormed.length > 0 ? undefined : schema.safeParse(body)
  if (result?.success) {
    warnings.push(...describeDroppedProperties(body, result.data, toOriginalPath))
    return result.data
  }
  const found = result ? toShapeIssues(result.error) : illFormed
  const faults = found.map(({ path, message }) => ({ path: toOriginalPath(path), message }))
  throw new FlagsError('MALFORMED', `This is not ${kind}; nothing was imported. Correct it, and import it again.`, {
    faults,
  })
}

/** Throws FlagsError INVALID if there are issues. */
export function rejectIssues(issues: readonly InputIssue[]): void {
  if (issues.length === 0) return
  throw createDocumentError(issues)
}
