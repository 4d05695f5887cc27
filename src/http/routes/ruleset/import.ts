import { z } from 'zod'
import type { Warning } from '../../../authoring/warnings/warning.ts'
import { type DocumentFormat, documentFormats } from '../../../base/document-formats.ts'
import { createDocumentError, FlagsError } from '../../../base/errors.ts'
import { importBytesMax } from '../../../base/limits.ts'
import { nodeTime } from '../../../base/node-time.ts'
import { yieldEvery } from '../../../base/pauses/yield-every.ts'
import { abbreviateList } from '../../../base/text/list-text.ts'
import type { Permissions } from '../../../catalog/audit-log/permissions.ts'
import { prepareImport } from '../../../catalog/imports/prepare-import.ts'
import { checkReadOnlyParts, omitReadOnlyParts } from '../../../catalog/imports/read-only-parts.ts'
import type { ImportOptions } from '../../../catalog/ports.ts'
import {
  declaredEnvironments,
  isInitialized,
  requireEnvironment,
  resolveEnvironment,
} from '../../../catalog/writes/declared-environments.ts'
import type { WriteOptions } from '../../../catalog/writes/write-options.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { FileCoverage } from '../../../evaluation/model/flag-properties.ts'
import { findLongNumber } from '../../../evaluation/model/values/whole-numbers.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import { keepStoredForms } from '../../../formats/ambiguous-numbers.ts'
import { isCollection, withoutEmpty, wrapInDocument } from '../../../formats/combine-documents.ts'
import { detectFormat } from '../../../formats/detect-format.ts'
import { lacksSegmentsError, lacksSegmentsWarning } from '../../../formats/export-marks.ts'
import { writing } from '../../access/access.ts'
import { findReadPermissions } from '../../access/select-grants.ts'
import * as examples from '../../openapi/examples.ts'
import { ifMatch, invalid } from '../../openapi/operation.ts'
import { editQuery, key, trueOrFalse } from '../../schemas.ts'
import { acceptYaml, createYamlParser, getYamlNotes } from '../../server/yaml-body.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { sendChanges } from '../../writes/writing.ts'

const importQuery = editQuery.extend({
  mode: z.enum(['merge', 'replace']).default('merge').describe('replace also deletes what the document leaves out'),
  format: z.enum(documentFormats).optional().describe('Default: recognized by the content'),
  environment: key.optional().describe('Write only this environment. Default: those that the document names'),
  threeWay: trueOrFalse.describe('Write only what has changed in the document since the last three-way import'),
  prefer: z
    .enum(['file', 'cluster'])
    .optional()
    .describe('With threeWay: the side that wins if both changed a setting'),
  dryRun: trueOrFalse.describe('Write nothing, and tell what would change. Needs only the role read'),
  keepUnset: trueOrFalse.describe('Keep the switch, rules and environments of flags that the document does not set'),
  keepEnvironments: trueOrFalse.describe(
    'With mode=replace, after init: do not reset inheriting environments that a flag omits',
  ),
  turnOn: trueOrFalse.describe('Turn flags on as the document says, even after their kill switch was used'),
  skipInvalid: trueOrFalse.describe('Leave out what is not valid, and list it in `skipped`'),
})
const importBody = z.looseObject({}).describe('{"flags": […], "segments": […]}, or the document of another format')
/** Adds `POST /import`, which stores everything or nothing. */
export function importRoute(app: App, { catalog, budgets, warningCollector }: RouteServices): void {
  app.register(async (scope: App) => {
    const parseYaml = createYamlParser()
    acceptYaml(scope, budgets.bodies, parseYaml)
    scope.route({
      method: 'POST',
      url: '/import',
      config: {
        access: { ...writing, dryRunRole: 'read' },
        operation: {
          tag: 'Flags',
          summary: 'Import a document atomically',
          body: importBody,
          example: { flags: [examples.newFlag], segments: [examples.newSegment] },
          headers: ifMatch,
          errorResponses: {
            409: 'With threeWay: the document and the cluster changed the same setting',
            412: 'It would not change what the dry run said whose `plan` If-Match names',
            ...invalid,
          },
          responses: { 200: 'importReport' },
        },
      },
      schema: { querystring: importQuery, body: z.unknown() },
      bodyLimit: importBytesMax,
      async handler(request, reply) {
        checkCombination(request.query)
        const body = isCollection(request.body) ? await parseYaml(jsonBytes(request.body)) : request.body
        const { mode, namespace, keepUnset, turnOn, skipInvalid, format = detectFormat(body) } = request.query
        const { ambiguous, lacksSegments, ignored } = getYamlNotes(body)
        const warnings = keepStoredForms(body, ambiguous, (one) =>
          catalog.ruleset.flag(one.namespace ?? namespace, one.key),
        )
        for (const message of ignored) warnings.push({ code: 'PROPERTY_IGNORED', path: '', message })
        if (lacksSegments) warnings.push({ code: 'DOCUMENT_INCOMPLETE', path: '', message: lacksSegmentsWarning })
        const { document: file, coverage, ...read } = await readDocument(body, { format, namespace, skipInvalid })
        const environment = findTarget(catalog.ruleset, request.query, request.permissions, coverage)
        if (environment === undefined) warnings.push(...warnOfMissingTarget(catalog.ruleset, coverage))
        const readable = findReadPermissions(request)?.within(namespace)
        const writablePart = readable && !coverage ? omitReadOnlyParts(file, namespace, request.permissions) : undefined
        const prepare = (document: unknown, permissions: Permissions) =>
          yieldEvery(
            prepareImport(catalog, document, {
              ...request.query,
              environment,
              coverage,
              permissions,
              nowMs: nodeTime.wallMs(),
            }),
          )
        const ahead = await prepare(writablePart ?? file, request.permissions)
        const parsed = await catalog.parseImport(ahead.document, namespace, {
          permissions: request.permissions,
          keepUnset,
          skipInvalid,
        })
        const settings = {
          ...read,
          keepUnset,
          turnOn,
          skipInvalid,
          warnings: [...warnings, ...(read.warnings ?? [])],
        }
        async function importFile(document: unknown, options: WriteOptions & ImportOptions) {
          const prepared = await prepare(document, options.permissions)
          const run = (kind = options.kind) =>
            catalog.importDocument(prepared.document, mode, namespace, {
              ...options,
              ...settings,
              ...prepared.options,
              warnings: [...settings.warnings, ...(prepared.warnings ?? [])],
              kind,
            })
          if (lacksSegments && mode === 'replace' && (await run('preview')).value.segments.deleted > 0)
            throw new FlagsError('MALFORMED', lacksSegmentsError)
          const result = await run()
          const changedNamespaces = [...new Set(result.changes.map((change) => change.namespace))].sort()
          const isElsewhere = changedNamespaces.some((name) => name !== namespace)
          return {
            ...result,
            value: { format, ...result.value, ...prepared.report, ...(isElsewhere && { changedNamespaces }) },
          }
        }
        const written = await reply.runWrite(async (options) => {
          if (!readable || !writablePart) return importFile(file, { ...options, parsed })
          const whole = await importFile(file, { ...options, permissions: readable, kind: 'preview' })
          checkReadOnlyParts(whole.changes, options.permissions)
          const result = await importFile(writablePart, { ...options, parsed })
          // Skipped definitions are identified by their position in the whole file.
          return { ...result, value: { ...result.value, skipped: whole.value.skipped } }
        })
        return sendChanges(reply, written, warningCollector)
      },
    })
  })
}

type ImportQuery = z.infer<typeof importQuery>

function checkCombination({ environment, threeWay, prefer, mode, keepUnset, skipInvalid }: ImportQuery): void {
  const reject = (reason: string) => new FlagsError('MALFORMED', `${reason}. Nothing was imported.`)
  if (prefer && !threeWay) throw reject('Only a three-way import can prefer a side')
  if (threeWay && (environment !== undefined || keepUnset || skipInvalid))
    throw reject('threeWay cannot be combined with environment, keepUnset or skipInvalid')
  if (environment !== undefined && keepUnset) throw reject('keepUnset cannot be combined with environment')
  if (environment !== undefined && mode === 'replace')
    throw reject('Replace mode deletes flags from every environment, so you cannot limit it to one')
}

/** Returns the only environment to write, if any. A key for one environment implies it for a file that names none. */
function findTarget(
  ruleset: Ruleset,
  query: ImportQuery,
  permissions: Permissions,
  coverage?: FileCoverage,
): string | undefined {
  const place = { ...query, permissions }
  const environment = namesNoEnvironment(coverage) ? resolveEnvironment(ruleset, place) : query.environment
  if (environment === undefined) return undefined
  permissions.checkEnvironments([environment])
  requireEnvironment(ruleset, { ...place, environment })
  return environment
}

function namesNoEnvironment(coverage: FileCoverage | undefined): boolean {
  return coverage?.environments.join() === defaultEnvironment
}

function warnOfMissingTarget(ruleset: Ruleset, coverage: FileCoverage | undefined): readonly Warning[] {
  if (!namesNoEnvironment(coverage) || !isInitialized(ruleset)) return []
  const names = abbreviateList(declaredEnvironments(ruleset), 10)
  const message = `the file names no environment, so it has no effect in ${names}. Choose one with -e or ?environment=`
  return [{ code: 'STARTS_OFF', path: '', message }]
}

/** Returns a resource as text for the YAML parser, which also reads the documents in it. */
function jsonBytes(resource: unknown): Buffer {
  const issue = findLongNumber(resource)
  if (issue) throw createDocumentError([issue])
  return Buffer.from(JSON.stringify(resource))
}

interface Reading {
  readonly format: DocumentFormat
  readonly namespace: string
  readonly skipInvalid: boolean
}

/**
 * Returns a document in our format, and the position of its parts in the request. Throws MALFORMED or INVALID with the
 * path of each fault.
 */
async function readDocument(
  body: unknown,
  { format, namespace, skipInvalid }: Reading,
): Promise<
  Pick<ImportOptions, 'origins' | 'skipped' | 'skippedKeys' | 'warnings'> & {
    readonly document: unknown
    readonly coverage?: FileCoverage
  }
> {
  if (format === 'flags') return { document: await yieldEvery(withoutEmpty(wrapInDocument(body))) }
  // Loaded on demand, because few nodes need it and it takes 2 MB.
  const { importVendorDocument } = await import('../../../formats/vendor-import.ts')
  const { importers } = await import('../../../features/importers.ts')
  return yieldEvery(importVendorDocument(importers, format, body, namespace, { skipInvalid }))
}
