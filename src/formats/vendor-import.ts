import type { Warning } from '../authoring/warnings/warning.ts'
import type { DocumentFormat } from '../base/document-formats.ts'
import { FlagsError, type InputIssue } from '../base/errors.ts'
import { translateIssue, withoutRepeated } from '../base/translated-issues.ts'
import { parseFlag, parseSegment } from '../evaluation/compile/check/parse.ts'
import type { FileCoverage } from '../evaluation/model/flag-properties.ts'
import { withoutMalformed } from './leave-out.ts'
import { moveLongLists } from './long-lists.ts'
import type { Importers } from './read-vendor.ts'
import { rejectIssues, type Translated, type TranslatedDocument } from './read-vendor.ts'

/** Formats of other servers that the import accepts. */
export type VendorFormat = Exclude<DocumentFormat, 'flags'>

/** A vendor document converted to our format. */
export interface ImportedDocument {
  readonly document: { readonly flags: readonly unknown[]; readonly segments: readonly unknown[] }
  readonly coverage: FileCoverage
  /** Paths of the flags and segments in the original document. */
  readonly origins: { readonly flags: readonly string[]; readonly segments: readonly string[] }
  /** Parts that were skipped because no equivalent exists. */
  readonly skipped: readonly InputIssue[]
  /** Keys of the flags and segments in them. */
  readonly skippedKeys: readonly string[]
  /** Parts that the import changes or lacks. */
  readonly warnings: readonly Warning[]
}

interface HowToImport {
  readonly skipInvalid?: boolean
}

/**
 * Translates a document of another server so that every user keeps their variation. Throws FlagsError MALFORMED or
 * INVALID with the original path of each issue. With `skipInvalid`, only a wrong overall structure is an error. Yields
 * after each flag, so that long imports can pause.
 */
export function* importVendorDocument(
  importers: Importers,
  format: VendorFormat,
  body: unknown,
  namespace: string,
  { skipInvalid = false }: HowToImport = {},
): Generator<void, ImportedDocument> {
  const translate = importers[format]
  if (!translate) throw new FlagsError('MALFORMED', `This program cannot import the format ${format}.`)
  const read = (document: unknown) => moveLongLists(translate(document))
  const {
    result: translated,
    skipped,
    keys: leftOut,
    toOriginalPath,
  } = skipInvalid
    ? withoutMalformed(body, read, format === 'goff')
    : { result: read(body), skipped: [], keys: [], toOriginalPath: (path: string) => path }
  const wellFormed = keepValid(translated, translated.faults)
  const found = [...translated.faults]
  for (const flag of wellFormed.flags) {
    found.push(...validateTranslated(flag, namespace, parseFlag))
    yield
  }
  for (const segment of wellFormed.segments) {
    found.push(...validateTranslated(segment, namespace, parseSegment))
    yield
  }
  const issues = withoutRepeated(found)
  if (!skipInvalid) rejectIssues(issues)
  const { flags, segments } = keepValid(wellFormed, issues)
  const inNamespace = ({ definition }: Translated) => ({ ...definition, namespace })
  const locateOrigin = ({ origin }: Translated) => toOriginalPath(origin)
  return {
    document: { flags: flags.map(inNamespace), segments: segments.map(inNamespace) },
    coverage: translated.coverage,
    origins: { flags: flags.map(locateOrigin), segments: segments.map(locateOrigin) },
    skipped: [...skipped, ...issues.map((issue) => ({ ...issue, path: toOriginalPath(issue.path) }))],
    skippedKeys: [...leftOut, ...collectKeys(translated).difference(collectKeys({ flags, segments }))],
    warnings: (translated.warnings ?? []).map((warning) => ({ ...warning, path: toOriginalPath(warning.path) })),
  }
}

function collectKeys({ flags, segments }: Pick<TranslatedDocument, 'flags' | 'segments'>): Set<string> {
  return new Set([...flags, ...segments].map(({ definition }) => String(definition.key)))
}

/** Returns the resources without issues. */
function keepValid(
  { flags, segments }: Pick<TranslatedDocument, 'flags' | 'segments'>,
  issues: readonly InputIssue[],
): Pick<TranslatedDocument, 'flags' | 'segments'> {
  if (issues.length === 0) return { flags, segments }
  const faulty = new Set(issues.flatMap(({ path }) => [...listPathPrefixes(path)]))
  const isSound = ({ origin }: Translated) => !faulty.has(origin)
  return { flags: flags.filter(isSound), segments: segments.filter(isSound) }
}

/** Yields the path and each of its parents. */
function* listPathPrefixes(path: string): Iterable<string> {
  yield path
  for (let at = 0; at < path.length; at++) if (path[at] === '.' || path[at] === '[') yield path.slice(0, at)
}

/** Checked here, because later errors would name paths in the translated document, which users have never seen. */
function validateTranslated(
  { origin, definition }: Translated,
  namespace: string,
  parse: (namespace: string, body: unknown) => unknown,
): InputIssue[] {
  try {
    parse(namespace, definition)
    return []
  } catch (error) {
    if (!(error instanceof FlagsError)) throw error
    return error.faults.map((issue) => translateIssue(origin, issue))
  }
}
