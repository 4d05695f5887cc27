import { z } from 'zod'
import { classifyPatches } from '../../../authoring/edits/switch-patches.ts'
import type { Catalog } from '../../../catalog/ports.ts'
import type { WarnOfWrite } from '../../../catalog/warnings/change-warnings.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { flagDocumentSchema, flagKeySchema } from '../../../evaluation/model/schema.ts'
import { writing } from '../../access/access.ts'
import * as examples from '../../openapi/examples.ts'
import { ifMatch, invalid, missing, patchBody, stale } from '../../openapi/operation.ts'
import { editQuery, key, keyParams, trueOrFalse } from '../../schemas.ts'
import type { App } from '../../types.ts'
import { sendWritten } from '../../writes/writing.ts'

export const flagWriteQuery = editQuery.extend({
  environment: key.optional().describe("Change only this environment's settings"),
})

/** The query of routes that apply merge patches. */
export const flagPatchQuery = flagWriteQuery.extend({
  hold: trueOrFalse.describe(
    'With `enabled: false`: the kill switch. Rollouts stop, and the flag stays off until a write explicitly turns it on',
  ),
})

export interface FlagWriteDeps {
  readonly catalog: Catalog
  readonly warn: WarnOfWrite<FlagDefinition>
}

/** Adds the routes that replace or change a flag, whole or in one environment. */
export function flagWriteRoutes(app: App, { catalog, warn }: FlagWriteDeps): void {
  const { flags } = catalog
  const schema = { params: keyParams, querystring: flagWriteQuery, body: z.unknown() }

  app.route({
    method: 'PUT',
    url: '/flags/:key',
    config: {
      access: writing,
      operation: {
        tag: 'Flags',
        summary: 'Replace or create a flag',
        params: z.object({ key: flagKeySchema }),
        headers: ifMatch,
        body: flagDocumentSchema.partial({ key: true }),
        example: examples.flag,
        errorResponses: { 404: 'The flag does not exist. Only with `environment`', ...stale, ...invalid },
        responses: { 200: 'flag', 201: 'flag' },
      },
    },
    schema,
    async handler({ query, params, body }, reply) {
      const written = await reply.runWrite((options) => flags.put(query.namespace, params.key, body, options))
      return sendWritten(reply, written, warn)
    },
  })

  app.route({
    method: 'PATCH',
    url: '/flags/:key',
    config: {
      access: writing,
      operation: {
        tag: 'Flags',
        summary: 'Update a flag',
        headers: ifMatch,
        body: patchBody,
        example: { enabled: false },
        errorResponses: { ...missing, ...stale, ...invalid },
        responses: { 200: 'flag' },
      },
    },
    schema: { ...schema, querystring: flagPatchQuery },
    async handler({ query, params, body }, reply) {
      const details = { kind: classifyPatches([body]) }
      const written = await reply.runWrite(
        (options) => flags.patch(query.namespace, params.key, body, options),
        details,
      )
      return sendWritten(reply, written, warn)
    },
  })
}
