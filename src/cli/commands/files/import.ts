import { type Command, Option } from 'commander'
import { documentFormats } from '../../../base/document-formats.ts'
import { parseJson } from '../../../base/json/parse-json.ts'
import { importBytesMax } from '../../../base/limits.ts'
import { UsageError } from '../../../config/option-parser.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import { parseDefinition } from '../../../evaluation/model/values/whole-numbers.ts'
import {
  detectTruncation,
  lacksSegments,
  lacksSegmentsError,
  lacksSegmentsWarning,
} from '../../../formats/export-marks.ts'
import { CommandError, RejectedError } from '../../command-error.ts'
import { readDeclaredEnvironments } from '../../connection/read-environments.ts'
import { addConnectionOptions, reasonOption, type Session, type Start } from '../../connection/session.ts'
import type { Document, ImportSource } from '../../connection/vendor-server.ts'
import { createPrompt, requireConfirmation } from '../../input/confirm.ts'
import { parseText } from '../../input/definition-files.ts'
import { type ImportDocument, type ImportPart, splitImport } from '../../input/split-import.ts'
import { useStoredForms } from '../../input/stored-forms.ts'
import { readText, sourceName } from '../../input/text-file.ts'
import { describeReport, type ImportReport } from '../../output/import-report.ts'
import { startProgress } from '../../output/progress.ts'
import { type Imported, planParts, writeParts } from './bulk-imports.ts'

interface ImportOptions {
  readonly from?: string
  readonly token?: string
  readonly mode?: 'merge' | 'replace'
  readonly format?: string
  readonly environment?: string | undefined
  readonly dryRun?: boolean
  readonly skipInvalid?: boolean
  readonly yes?: boolean
  readonly reason?: string
}

/** Returns the server to read from, or undefined for a file. Throws UsageError unless exactly one of them is given. */
function selectSource(
  file: string | undefined,
  options: ImportOptions,
  sources: readonly ImportSource[],
): ImportSource | undefined {
  const { from } = options
  if ((file === undefined) === (from === undefined))
    throw new UsageError('Name a file to import, or a server with --from.')
  const named = (name: string | undefined) => sources.find((source) => source.name === name)
  const chosen = from === undefined ? undefined : (named(from) ?? named(undefined))
  if (from !== undefined && !chosen) throw new UsageError(`Cannot import from ${from}; see --help.`)
  for (const source of sources) if (source !== chosen) source.rejectOptions?.(options)
  return chosen
}

function addSourceOptions(command: Command, sources: readonly ImportSource[]): void {
  if (sources.length === 0) return
  command
    .option('--from <url>', `instead of a file: ${sources.map(({ help }) => help.from).join(', or ')}`)
    .option(
      '--token <token>',
      sources.map(({ help, tokenVariable }) => `${help.token}; or ${tokenVariable}`).join('. '),
    )
  for (const option of sources.flatMap((source) => source.options?.() ?? [])) command.addOption(option)
}

/** `import FILE`. Asks in a terminal before `--mode replace` deletes flags. */
export function addImportCommand(
  program: Command,
  start: Start,
  env: NodeJS.ProcessEnv,
  sources: readonly ImportSource[],
): void {
  const command = program
    .command('import')
    .argument('[file]', 'JSON or YAML file, or - for stdin')
    .description('import flags and segments atomically, up to 20,000 at a time')
    .addOption(
      new Option(
        '--mode <mode>',
        'replace also deletes flags and segments that are not in the document (default: merge)',
      ).choices(['merge', 'replace']),
    )
    .addOption(
      new Option('--format <format>', 'file format (default: detected automatically)').choices(documentFormats),
    )
  addSourceOptions(command, sources)
  command
    .option('-e, --environment <name>', 'write only this environment (default: those that the file names)')
    .option('--dry-run', 'show the changes without writing them')
    .option('--skip-invalid', 'skip invalid flags and segments, and list them')
    .option('--yes', 'skip the confirmation before deleting flags')
    .addOption(reasonOption())
  addConnectionOptions(command, 'namespace').action(
    start(async (session, file: string | undefined, given: ImportOptions) => {
      const source = selectSource(file, given, sources)
      const document = source
        ? await source.fetch(
            { ...given, from: given.from as string, token: given.token ?? env[source.tokenVariable] },
            session,
          )
        : await readDocument(session, file as string, given)
      const options = await withImpliedEnvironment(
        session,
        document,
        source?.format ? { ...given, format: source.format } : given,
      )
      if (options.dryRun) {
        // Shows what the project loses together with what it keeps.
        const report = await importAll(
          session,
          document,
          source?.previewsInvalid ? { ...options, skipInvalid: true } : options,
        )
        await tell(session, report)
        if (report.skipped?.length && !options.skipInvalid)
          session.terminal.err('The real import will fail on the parts listed as skipped. Add --skip-invalid.\n')
        return
      }
      // Only deletions need a confirmation, so that scripts in a terminal do not wait.
      if (options.mode === 'replace' && !options.yes && createPrompt(session.terminal)) {
        const plan = await importAll(session, document, { ...options, dryRun: true })
        if (plan.flags.deleted + plan.segments.deleted > 0) {
          await tell(session, plan)
          await requireConfirmation('Import it, and delete what the document leaves out?', session.terminal)
        }
      }
      await tell(session, await importAll(session, document, options))
    }),
  )
}

/** After `init`, FLAGS_ENVIRONMENT or the profile chooses the target, but only for a file that names no environment. */
async function withImpliedEnvironment(
  session: Session,
  document: Document,
  options: ImportOptions,
): Promise<ImportOptions> {
  const { environment } = session
  if (environment === options.environment || options.mode === 'replace') return options
  if ((await readDeclaredEnvironments(session)).length === 0) return options
  const { environments } = await importAll(session, document, { ...options, dryRun: true, skipInvalid: true })
  return environments?.join() === defaultEnvironment ? { ...options, environment } : options
}

/** Returns the parts of a document that is too large for one import, or nothing. */
function splitIfOversized(
  { content, contentType }: Document,
  { format = 'flags' }: ImportOptions,
): readonly ImportPart[] {
  if (contentType !== 'application/json' || format !== 'flags') return []
  const parts = splitImport(parseJson(content))
  return parts.length > 1 || Buffer.byteLength(content) > importBytesMax ? parts : []
}

/** Imports a document, or returns what would change. */
async function importAll(session: Session, document: Document, options: ImportOptions): Promise<ImportReport> {
  const parts = splitIfOversized(document, options)
  if (parts.length === 0) return (await postImport(session, document, options)).report
  if (parts.length > 1 && options.mode === 'replace')
    throw new CommandError(
      'The document is too large for --mode replace. Import it into an empty cluster without that option.',
    )
  const post = (part: ImportDocument, dryRun: boolean) =>
    postImport(session, { content: JSON.stringify(part), contentType: 'application/json' }, { ...options, dryRun })
  return options.dryRun ? planParts(parts, post, session.terminal) : writeParts(parts, post, session.terminal)
}

async function postImport(
  { api, namespace, terminal }: Session,
  { content, contentType }: Document,
  { mode, format, environment, dryRun, skipInvalid, reason }: ImportOptions,
): Promise<Imported> {
  const query = {
    mode,
    format,
    namespace,
    environment,
    reason,
    dryRun: dryRun ? 'true' : undefined,
    skipInvalid: skipInvalid ? 'true' : undefined,
  }
  const progress = startProgress(terminal, Buffer.byteLength(content))
  try {
    const onSent = (bytes: number) => progress.sent(bytes)
    const request = { method: 'POST', path: '/import', query, body: content, contentType, onSent } as const
    let version: string | null = null
    const onHeaders = (headers: Headers) => {
      version = headers.get('flags-write')
    }
    const report = (await api.request({ ...request, onHeaders })) as ImportReport
    return { report, version }
  } catch (error) {
    if (skipInvalid || !(error instanceof RejectedError) || error.code !== 'INVALID') throw error
    // Without faults, the request as a whole is wrong, and there is nothing to skip.
    if (error.faults.length === 0) throw error
    const advice = 'To leave out invalid flags and segments, add --skip-invalid.'
    throw new RejectedError(error.status, `${error.detail} ${advice}`, error.faults, error.code)
  } finally {
    progress.stop()
  }
}

/** Larger YAML is converted to JSON: nodes read it a hundred times faster, and it may need several imports. */
const largeYamlBytes = 1024 * 1024

/** Reads a document and detects JSON or YAML by its content. Reports syntax errors without a request. */
async function readDocument(session: Session, file: string, { mode }: ImportOptions): Promise<Document> {
  const content = await readText(file)
  const issue = jsonIssue(content)
  const json = { content, contentType: 'application/json' }
  if (issue === undefined) return json
  if (!/\.ya?ml$/i.test(file) && (/\.json$/i.test(file) || /^\s*[[{]/.test(content)))
    throw new CommandError(`${sourceName(file)} is not JSON (${issue}): nothing was imported.`)
  // Nodes of earlier releases do not check it.
  const cut = detectTruncation(content)
  if (cut) throw new CommandError(`${sourceName(file)} ${cut}.`)
  const yaml = { content, contentType: 'application/yaml' }
  if (Buffer.byteLength(content) < largeYamlBytes) return yaml
  const { documents, ambiguous } = await parseText(content, file)
  if (documents.length > 1) return yaml
  // The node does not see the text, so the command does its checks.
  if (lacksSegments(content)) {
    if (mode === 'replace') throw new CommandError(lacksSegmentsError)
    session.warn(lacksSegmentsWarning)
  }
  await useStoredForms(session, documents[0], ambiguous)
  return { ...json, content: JSON.stringify(documents[0]) }
}

function jsonIssue(text: string): string | undefined {
  try {
    parseDefinition(text)
    return undefined
  } catch (error) {
    return error instanceof Error ? error.message : String(error)
  }
}

async function tell({ print, terminal, warn }: Session, report: ImportReport): Promise<void> {
  await print(report, () => describeReport(report, terminal))
  const { flags, segments, skipped = [] } = report
  const found = [flags, segments].flatMap(({ created, updated, unchanged }) => [created, updated, unchanged])
  if (found.some((count) => count > 0)) return
  warn(
    skipped.length > 0 ? 'nothing to import: everything was skipped' : 'the document contains no flags and no segments',
  )
}
