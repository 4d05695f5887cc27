import { readdirSync, statSync } from 'node:fs'
import { join } from 'node:path'
import { FlagsError, type InputIssue } from '../../base/errors.ts'
import { runAtOnce } from '../../base/pauses/steps.ts'
import { findLongNumber, parseDefinition } from '../../evaluation/model/values/whole-numbers.ts'
import type { AmbiguousNumber } from '../../formats/ambiguous-numbers.ts'
import { isCollection, withoutOtherResources, wrapInDocument } from '../../formats/combine-documents.ts'
import { detectFormat } from '../../formats/detect-format.ts'
import { lacksSegments, lacksSegmentsWarning } from '../../formats/export-marks.ts'
import { CommandError, RejectedError } from '../command-error.ts'
import { readText, sourceName } from './text-file.ts'

type Section = 'flags' | 'segments'

/** Flags and segments from files, with their origins. */
export interface DefinitionFiles {
  readonly document: Readonly<Record<Section, readonly unknown[]>>
  /** Probable mistakes in the files, one sentence each. */
  readonly warnings: readonly string[]
  readonly ambiguous: readonly AmbiguousNumber[]
  /** True if one file is an export that ends before its segments. */
  readonly lacksSegments: boolean
  /** The flags in `document` whose format has no off variation. */
  readonly lackingOffVariation: ReadonlySet<unknown>
  /** Adds the file to a fault that a node reported. */
  placed(issue: InputIssue): InputIssue
}

const extension = /\.(json|ya?ml)$/i
/** Extensions that resemble these, but are not read. Editors of Windows append `.txt`, and its folders hide it. */
const otherExtension = /\.(json5|jsonc|jsonl|ndjson|toml|json\.txt|ya?ml\.txt)$/i

/**
 * Reads a file, or all JSON and YAML files in a folder: documents, lists of flags, single flags and segments, documents
 * of other servers, and YAML files with several documents. Throws CommandError.
 */
export async function readDefinitions(
  path: string,
  namespace = 'default',
  { prune = false } = {},
): Promise<DefinitionFiles> {
  const { files, ignored } = filesBelow(path)
  const document: Record<Section, unknown[]> = { flags: [], segments: [] }
  const origins: Record<Section, string[]> = { flags: [], segments: [] }
  const warnings = ignored.map((file) => `${file} was ignored: only .json, .yaml and .yml are read`)
  const ambiguous: AmbiguousNumber[] = []
  const lackingOffVariation = new Set<unknown>()
  let isPartial = false
  for (const file of files) {
    const content = await readText(file, { mayBeEmpty: files.length > 1 })
    // A failed step of a pipeline leaves such a file.
    if (prune && content.trim() === '') {
      const advice = 'Restore the file, or write {"flags": []} into it'
      throw new CommandError(
        `${sourceName(file)} is empty, so --prune would delete its flags. Nothing was changed. ${advice}.`,
      )
    }
    const warn = (warning: string) => warnings.push(`${sourceName(file)}: ${warning}`)
    const { documents, ambiguous: numbers } = await parseText(content, file, warn)
    const { documents: parts, warnings: ofResources } = withoutOtherResources(documents)
    ofResources.forEach(warn)
    for (const number of numbers) ambiguous.push(number)
    if (lacksSegments(content)) {
      isPartial = true
      warn(lacksSegmentsWarning)
    }
    const known = await Promise.all(
      parts.map((part) => translated(part, { file, namespace, warn, lackingOffVariation })),
    )
    for (const [section, definition] of known.flatMap((part) => withSections(part, file))) {
      document[section].push(definition)
      origins[section].push(file)
    }
  }
  if (document.flags.length + document.segments.length === 0) {
    throw new CommandError(
      `${sourceName(path)} contains no flags and no segments. Create a file with flags-mesh export FILE.`,
    )
  }
  return {
    document,
    warnings,
    ambiguous,
    lacksSegments: isPartial,
    lackingOffVariation,
    placed({ path: place, message }) {
      const [, section, index, rest = ''] = /^(flags|segments)\[(\d+)\](.*)$/s.exec(place) ?? []
      const file = origins[section as Section]?.[Number(index)]
      if (file === undefined) return { path: place, message }
      const { key = '' } = (document[section as Section][Number(index)] ?? {}) as { key?: string }
      return { path: `${sourceName(file)}: ${[key, rest.replace(/^\./, '')].filter(Boolean).join(': ')}`, message }
    },
  }
}

function filesBelow(path: string): { readonly files: string[]; readonly ignored: string[] } {
  if (path === '-') return { files: [path], ignored: [] }
  try {
    if (!statSync(path).isDirectory()) return { files: [path], ignored: [] }
    // Kubernetes mounts the files of a ConfigMap as links to a folder like `..data`.
    const names = readdirSync(path, { recursive: true, encoding: 'utf8' }).filter((name) => !/(^|\/)\.\./.test(name))
    const paths = names.sort().map((name) => join(path, name))
    const matching = (pattern: RegExp) => paths.filter((one) => pattern.test(one))
    return { files: matching(extension), ignored: matching(otherExtension) }
  } catch (error) {
    throw new CommandError(`${sourceName(path)} cannot be read (${error instanceof Error ? error.message : error}).`)
  }
}

interface ParsedText {
  readonly documents: readonly unknown[]
  readonly ambiguous: readonly AmbiguousNumber[]
}

/** Parses the documents in a file. Throws CommandError. */
export async function parseText(content: string, file: string, warn?: (warning: string) => void): Promise<ParsedText> {
  if (content.trim() === '') return { documents: [], ambiguous: [] }
  try {
    const json = /\.json$/i.test(file) ? parseDefinition(content, warn) : undefined
    if (json !== undefined && !isCollection(json)) return { documents: [checked(json)], ambiguous: [] }
    const { findAmbiguousNumbers, readDocuments } = await import('../../formats/read-documents.ts')
    const documents = readDocuments(content).map(checked)
    return { documents, ambiguous: findAmbiguousNumbers(content, documents) }
  } catch (error) {
    throw new CommandError(`${sourceName(file)} cannot be parsed (${error instanceof Error ? error.message : error}).`)
  }
}

function checked(part: unknown): unknown {
  const issue = findLongNumber(part)
  if (issue) throw new Error(`${issue.path} ${issue.message}`)
  return part
}

interface Origin {
  readonly lackingOffVariation: Set<unknown>
  readonly file: string
  readonly namespace: string
  readonly warn: (warning: string) => void
}

/** Returns a document of another server in the format of Flags. */
async function translated(part: unknown, { file, namespace, warn, lackingOffVariation }: Origin): Promise<unknown> {
  const format = detectFormat(part)
  if (format === 'flags') return part
  const { importers } = await import('../../features/importers.ts')
  const { importVendorDocument } = await import('../../formats/vendor-import.ts')
  try {
    const { document, coverage, warnings } = runAtOnce(importVendorDocument(importers, format, part, namespace))
    for (const { path, message } of warnings) warn(`${path} ${message}`.trimStart())
    if (coverage.lacksOffVariation) for (const flag of document.flags) lackingOffVariation.add(flag)
    return document
  } catch (error) {
    if (!(error instanceof FlagsError)) throw error
    throw new RejectedError(400, `${sourceName(file)}: ${error.summary}`, error.faults)
  }
}

/** Returns the definitions in a document, each with its section. Throws CommandError for other formats. */
function withSections(part: unknown, file: string): [Section, unknown][] {
  if (part === null) return []
  const document = (Array.isArray(part) ? { flags: part } : wrapInDocument(part)) as Record<Section, unknown>
  const sections = (['flags', 'segments'] as const).filter((section) => Array.isArray(document[section]))
  if (sections.length === 0) {
    const advice = 'other formats are for flags-mesh import'
    throw new CommandError(`${sourceName(file)} does not contain flags or segments; ${advice}.`)
  }
  return sections.flatMap((section) =>
    (document[section] as unknown[]).map((definition): [Section, unknown] => [section, definition]),
  )
}
