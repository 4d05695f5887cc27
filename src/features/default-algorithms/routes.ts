import { z } from 'zod'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import { administeringAll, overviewing } from '../../http/access/access.ts'
import { addWarning } from '../../http/add-warning.ts'
import { noteFeature } from '../../http/earlier-members.ts'
import { ackFields, key, reason } from '../../http/schemas.ts'
import type { App } from '../../http/types.ts'
import type { DefaultAlgorithms } from './default-algorithms.ts'
import { defaultAlgorithms } from './model/with-default-algorithm.ts'

const algorithm = z.enum(defaultAlgorithms).describe('The server whose SDKs evaluate the percentages, or flags')
const response = z.object({ namespace: z.string(), algorithm, createdAt: z.string(), createdBy: z.string() })
const listResponse = () => z.object({ algorithms: z.array(response) })

export type AlgorithmList = z.infer<ReturnType<typeof listResponse>>

/** Adds `/default-algorithms`, which sets the hash algorithm for new percentages. */
export function defaultAlgorithmRoutes(app: App, settings: DefaultAlgorithms, ruleset: Ruleset): void {
  app.route({
    method: 'GET',
    url: '/default-algorithms',
    config: {
      access: overviewing,
      operation: { tag: 'Flags', summary: 'List the algorithms of new percentages', responses: { 200: listResponse } },
    },
    schema: { querystring: z.strictObject({ namespace: key.optional().describe('Default: all') }) },
    handler({ permissions, query }) {
      const namespaces = permissions.namespacesAsked(query.namespace)
      const seen = settings.list().filter(({ namespace }) => namespaces?.includes(namespace) ?? true)
      return { algorithms: seen.map((setting) => permissions.authored(setting)) }
    },
  })

  app.route({
    method: 'PUT',
    url: '/default-algorithms/:namespace',
    config: {
      access: administeringAll,
      operation: {
        tag: 'Flags',
        summary: 'Set the bucketing algorithm for new rollouts',
        example: { algorithm: 'flags' },
        responses: { 200: () => response },
      },
    },
    schema: {
      params: z.object({ namespace: key }),
      querystring: z.strictObject({ ...ackFields, reason }),
      body: z.strictObject({ algorithm }),
    },
    async handler(request, reply) {
      const { namespace } = request.params
      const setting = await reply.runWrite((options) => settings.set(namespace, request.body.algorithm, options))
      noteFeature(request, 'defaultAlgorithms')
      if (namespace !== 'default' && !ruleset.isUsed(namespace))
        addWarning(reply, `the namespace ${encodeURI(namespace)} has no flags: check the spelling`)
      return setting
    },
  })
}
