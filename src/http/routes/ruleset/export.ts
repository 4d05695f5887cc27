import { z } from 'zod'
import { type DocumentFormat, documentFormats } from '../../../base/document-formats.ts'
import { FlagsError, rejectionOfDocument } from '../../../base/errors.ts'
import { importBytesMax } from '../../../base/limits.ts'
import { yieldEvery } from '../../../base/pauses/yield-every.ts'
import { withNamedAlgorithms } from '../../../catalog/model/named-algorithms.ts'
import type { ImportOptions } from '../../../catalog/ports.ts'
import { findLongNumber } from '../../../evaluation/model/values/whole-numbers.ts'
import { keepStoredForms } from '../../../formats/ambiguous-numbers.ts'
import { isCollection, wholeDocument, withoutEmpty } from '../../../formats/combine-documents.ts'
import { detectFormat } from '../../../formats/detect-format.ts'
import { lacksSegmentsError, lacksSegmentsWarning } from '../../../formats/export-marks.ts'
import { overviewing, writing } from '../../access/access.ts'
import { requireRole } from '../../access/guard.ts'
import * as examples from '../../openapi/examples.ts'
import { ifMatch, invalid } from '../../openapi/operation.ts'
import { instant, key, trueOrFalse, writeQuery } from '../../schemas.ts'
import { bytesOf, jsonParts } from '../../server/response-cache.ts'
import { acceptYaml, createYamlParser, yamlNotesOf } from '../../server/yaml-body.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { sendChanges } from '../../writes/writing.ts'
import { warnOfExport } from './export-warnings.ts'

const importQuery = writeQuery.extend({
  mode: z.enum(['merge', 'replace']).default('merge').describe('replace also deletes what the document leaves out'),
  format: z.enum(documentFormats).optional().describe('Default: recognized by the content'),
  dryRun: trueOrFalse.describe('Write nothing, and tell what would change'),
  keepUnset: trueOrFalse.describe('Keep the switch, rules and environments of flags that the document does not set'),
  turnOn: trueOrFalse.describe('Turn flags on as the document says, even if they have a held stop'),
  skipInvalid: trueOrFalse.describe('Leave out what is not valid, and list it in `skipped`'),
})
const importBody = z.looseObject({}).describe('{"flags": […], "segments": […]}, or the document of another format')
const exportQuery = z
  .strictObject({
    namespace: key.optional().describe('Only this one; all of them when left out. For flagd: default'),
    environment: key.optional().describe('For flagd'),
    format: z
      .enum(['flags', 'flagd'])
      .default('flags')
      .describe('flagd: for its in-process providers. Needs only the role evaluate'),
    at: instant.optional().describe('The state at this time, from the audit log'),
  })
  .refine(({ format, at }) => format === 'flags' || at === undefined, {
    path: ['at'],
    message: 'is not available for format=flagd',
  })
  .refine(({ format, environment }) => format === 'flagd' || environment === undefined, {
    path: ['environment'],
    message: 'is only for format=flagd. Other exports contain all environments',
  })

/** Adds `POST /import`, which stores everything or nothing, and `GET /export`, which returns a document for import. */
export function importExportRoutes(app: App, deps: RouteServices): void {
  const { catalog, documents, budgets, features, warningCollector, node } = deps
  const sendFlagd = features.find(({ sdkFormat }) => sdkFormat?.name === 'flagd')?.sdkExport?.(deps)
  app.register(importRoute)

  async function importRoute(scope: App): Promise<void> {
    const parseYaml = createYamlParser()
    acceptYaml(scope, budgets.bodies, parseYaml)
    scope.route({
      method: 'POST',
      url: '/import',
      config: {
        access: writing,
        operation: {
          tag: 'Flags',
          summary: 'Import a document, all or nothing',
          body: importBody,
          example: { flags: [examples.newFlag], segments: [examples.newSegment] },
          headers: ifMatch,
          errorResponses: { 412: 'It would not change what the dry run said whose `plan` If-Match names', ...invalid },
          responses: { 200: 'importReport' },
        },
      },
      schema: { querystring: importQuery, body: z.unknown() },
      bodyLimit: importBytesMax,
      async handler(request, reply) {
        const body = isCollection(request.body) ? await parseYaml(jsonBytes(request.body)) : request.body
        const { mode, namespace, keepUnset, turnOn, skipInvalid, format = detectFormat(body) } = request.query
        const { ambiguous, lacksSegments, ignored } = yamlNotesOf(body)
        const warnings = keepStoredForms(body, ambiguous, (one) =>
          catalog.ruleset.flag(one.namespace ?? namespace, one.key),
        )
        for (const message of ignored) warnings.push({ code: 'PROPERTY_IGNORED', path: '', message })
        if (lacksSegments) warnings.push({ code: 'DOCUMENT_INCOMPLETE', path: '', message: lacksSegmentsWarning })
        const { document, ...read } = await readDocument(body, { format, namespace, skipInvalid })
        const parsed = await catalog.parseImport(document, namespace, { view: request.view, keepUnset, skipInvalid })
        const settings = {
          ...read,
          parsed,
          keepUnset,
          turnOn,
          skipInvalid,
          warnings: [...warnings, ...(read.warnings ?? [])],
        }
        const written = await reply.runWrite(async (options) => {
          if (lacksSegments && mode === 'replace') {
            const plan = await catalog.importDocument(document, mode, namespace, {
              ...options,
              ...settings,
              kind: 'preview',
            })
            if (plan.value.segments.deleted > 0) throw new FlagsError('MALFORMED', lacksSegmentsError)
          }
          return catalog.importDocument(document, mode, namespace, { ...options, ...settings })
        })
        return sendChanges(reply, { ...written, value: { format, ...written.value } }, warningCollector)
      },
    })
  }

  app.route({
    method: 'GET',
    url: '/export',
    config: {
      // The handler checks the role for the format `flags`.
      access: { ...overviewing, role: 'evaluate' },
      operation: {
        tag: 'Flags',
        summary: 'Export flags and segments as a document',
        responses: { 200: 'exported' },
      },
    },
    schema: { querystring: exportQuery },
    async handler(request, reply) {
      if (request.query.format === 'flagd') {
        if (sendFlagd) return sendFlagd(request, reply)
        throw new FlagsError('NOT_FOUND', 'This node cannot export the format flagd.')
      }
      requireRole(request, 'read', 'This export')
      const { view } = request
      const namespaces = view.namespacesAsked(request.query.namespace)
      const { at } = request.query
      const warn = (newer: readonly string[] = []) => warnOfExport(reply, { ...request.query, newer, node, catalog })
      if (at !== undefined) {
        const { flags, segments } = await catalog.exportAt(at, namespaces)
        const then = new Set([...flags, ...segments].map(({ namespace }) => namespace))
        // An empty document replaces the namespace of the request.
        if (then.size === 0) then.add(request.query.namespace ?? 'default')
        const { ruleset } = catalog
        warn((namespaces ?? ruleset.namespaces()).filter((name) => !then.has(name) && ruleset.isUsed(name)))
        const bytes = await bytesOf(
          jsonParts({}, { flags: flags.values().map((flag) => withNamedAlgorithms(view.flag(flag))), segments }),
        )
        return reply.type('application/json; charset=utf-8').send(bytes)
      }
      warn()
      const parts = () => {
        const { flags, segments } = catalog.exportDocument(namespaces)
        // A long segment has its version and author.
        const shown = segments.map((segment) => view.authored(segment))
        return jsonParts(
          {},
          { flags: flags.values().map((flag) => withNamedAlgorithms(view.flag(flag))), segments: shown },
        )
      }
      const name = `export ${JSON.stringify([namespaces, view.environments])}`
      return documents.send(request, reply, { name, version: catalog.root(), parts })
    },
  })
}

/** Returns a resource as text for the YAML parser, which also reads the documents in it. */
function jsonBytes(resource: unknown): Buffer {
  const issue = findLongNumber(resource)
  if (issue) throw rejectionOfDocument([issue])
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
): Promise<Pick<ImportOptions, 'origins' | 'skipped' | 'skippedKeys' | 'warnings'> & { readonly document: unknown }> {
  if (format === 'flags') return { document: withoutEmpty(wholeDocument(body)) }
  // Loaded on demand, because few nodes need it and it takes 2 MB.
  const { vendorSteps } = await import('../../../formats/vendor-import.ts')
  const { importers } = await import('../../../features/importers.ts')
  return yieldEvery(vendorSteps(importers, format, body, namespace, { skipInvalid }))
}
