import { z } from 'zod'
import { flagKeySchema } from '../../../evaluation/model/schema.ts'
import { type Access, overviewing } from '../../access/access.ts'
import { ifMatch, invalid } from '../../openapi/operation.ts'
import { ackFields, approvalFields, key, previewFields, reason } from '../../schemas.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'
import { sendChanges } from '../../writes/writing.ts'
import { bulkReport } from './bulk-flags.ts'

const undoQuery = z.strictObject({
  namespace: key.optional().describe('Only this one; all of them when left out'),
  ...ackFields,
  ...approvalFields,
  ...previewFields,
  reason,
})
const undoBody = z.strictObject({
  version: z.string().describe('The version that the write gave to its flags and segments'),
  kind: z.enum(['flag', 'segment']).optional().describe('Only the change to this kind of resource'),
  key: flagKeySchema.optional().describe('Only the change to this flag or segment'),
  again: z.boolean().optional().describe('Apply a change again that a concurrent one has overwritten'),
  dryRun: z.boolean().optional().describe('Return the report without writing'),
  reason,
})

const undoing: Access = { ...overviewing, role: 'write' }

/** Adds `POST /undo`, which reverts a write and keeps later ones. */
export function undoRoute(
  app: App,
  { catalog, warningCollector }: Pick<RouteServices, 'catalog' | 'warningCollector'>,
): void {
  app.route({
    method: 'POST',
    url: '/undo',
    config: {
      access: undoing,
      operation: {
        tag: 'History',
        summary: 'Undo a change, or a whole import',
        headers: ifMatch,
        example: { version: '01a29ba4d35e000097fe87cb8bb94cbb', reason: 'wrong file' },
        errorResponses: {
          404: 'The audit log has no such change',
          412: 'Later writes changed the same settings, or the current versions do not match If-Match or If-None-Match',
          ...invalid,
        },
        responses: { 200: () => bulkReport },
      },
    },
    schema: { querystring: undoQuery, body: undoBody },
    async handler(request, reply) {
      const { reason, dryRun, ...undone } = request.body
      const { namespace } = request.query
      const written = await reply.runWrite((options) => catalog.undo({ ...undone, namespace }, options), {
        reason,
        dryRun,
      })
      return sendChanges(reply, written, warningCollector)
    },
  })
}
