import { z } from 'zod'
import type { Catalog } from '../../../catalog/ports.ts'
import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { flagDocumentSchema, flagKeySchema } from '../../../evaluation/model/schema.ts'
import { writing } from '../../access/access.ts'
import * as examples from '../../openapi/examples.ts'
import { ifMatch, invalid, missing, patchBody, stale } from '../../openapi/operation.ts'
import { key, keyParams, writeQuery } from '../../schemas.ts'
import type { App } from '../../types.ts'
import type { Warn } from '../../writes/change-warnings.ts'
import { environmentPatch, environmentReplaced, viewedIn } from '../../writes/environment-writes.ts'
import { sendWritten, writeOptions } from '../../writes/writing.ts'

export const flagWriteQuery = writeQuery.extend({
  environment: key.optional().describe('Change only the settings of this environment'),
})

export interface FlagWriteDeps {
  readonly catalog: Catalog
  readonly warn: Warn<FlagDefinition>
}

/** Adds the routes that replace or change a flag, whole or in one environment. */
export function flagWriteRoutes(app: App, { catalog: { flags }, warn }: FlagWriteDeps): void {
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
    async handler(request, reply) {
      const { query, params, body, view } = request
      const { namespace } = query
      const options = writeOptions(request, query)
      const environment = viewedIn(body, query.environment)
      if (environment !== undefined) {
        const written = await flags.revise(namespace, params.key, environmentReplaced(environment, body), options)
        return sendWritten(reply, written, warn, environment)
      }
      const written = await (view.environments && flags.get(namespace, params.key)
        ? flags.revise(namespace, params.key, () => body, options)
        : flags.put(namespace, params.key, body, options))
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
        summary: 'Change properties of a flag',
        headers: ifMatch,
        body: patchBody,
        example: { enabled: false },
        errorResponses: { ...missing, ...stale, ...invalid },
        responses: { 200: 'flag' },
      },
    },
    schema,
    async handler(request, reply) {
      const { namespace, environment } = request.query
      const patch = environmentPatch(environment, request.body)
      const written = await flags.patch(namespace, request.params.key, patch, writeOptions(request, request.query))
      return sendWritten(reply, written, warn, environment)
    },
  })
}
