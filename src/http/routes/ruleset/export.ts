import { z } from 'zod'
import { FlagsError } from '../../../base/errors.ts'
import { yieldEvery } from '../../../base/pauses/yield-every.ts'
import { withNamedAlgorithms } from '../../../catalog/model/named-algorithms.ts'
import { overviewing } from '../../access/access.ts'
import { requireRole } from '../../access/guard.ts'
import { instant, key } from '../../schemas.ts'
import { encodeParts, jsonParts } from '../../server/response-cache.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { warnOfExport } from './export-warnings.ts'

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

/** Adds `GET /export`, which returns a document for import. */
export function exportRoute(app: App, deps: RouteServices): void {
  const { catalog, documents, features, node, reads } = deps
  const sendFlagd = features.find(({ sdkFormat }) => sdkFormat?.name === 'flagd')?.sdkExport?.(deps)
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
      const { permissions } = request
      const namespaces = permissions.namespacesAsked(request.query.namespace)
      const { at } = request.query
      const warn = (newer: readonly string[] = []) => warnOfExport(reply, { ...request.query, newer, node, catalog })
      const exportPast = async (atMs: number) => {
        const { flags, segments } = await catalog.exportAt(atMs, namespaces)
        const then = new Set([...flags, ...segments].map(({ namespace }) => namespace))
        // An empty document replaces the namespace of the request.
        if (then.size === 0) then.add(request.query.namespace ?? 'default')
        const { ruleset } = catalog
        warn((namespaces ?? ruleset.namespaces()).filter((name) => !then.has(name) && ruleset.isUsed(name)))
        return encodeParts(
          jsonParts({}, { flags: flags.values().map((flag) => withNamedAlgorithms(permissions.flag(flag))), segments }),
        )
      }
      if (at !== undefined) {
        const bytes = await reads.history.run(() => exportPast(at), request)
        return reply.type('application/json; charset=utf-8').send(bytes)
      }
      warn()
      const parts = async () => {
        const { flags, segments } = await yieldEvery(catalog.exportDocument(namespaces))
        // A long segment has its version and author.
        const shown = segments.map((segment) => permissions.authored(segment))
        return jsonParts(
          {},
          { flags: flags.values().map((flag) => withNamedAlgorithms(permissions.flag(flag))), segments: shown },
        )
      }
      const name = `export ${JSON.stringify([namespaces, permissions.environments, request.caller?.scopes])}`
      return documents.send(request, reply, { name, version: catalog.root(), parts })
    },
  })
}
