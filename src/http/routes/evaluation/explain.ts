import { flagNotFound } from '../../../base/errors.ts'
import { nodeTime } from '../../../base/node-time.ts'
import { explaining } from '../../access/access.ts'
import { resolveScope } from '../../access/scope.ts'
import { addWarning } from '../../add-warning.ts'
import { contextFromQuery } from '../../evaluation/context.ts'
import { evaluateToResponse, withDefault } from '../../evaluation/native-evaluation.ts'
import { pastWarning, warnOfEnvironment } from '../../evaluation/warnings.ts'
import type { Query } from '../../query.ts'
import { contextQuery, instant } from '../../schemas.ts'
import { parseOrThrow } from '../../server/zod-validator.ts'
import type { RouteServices } from '../../services.ts'
import type { App } from '../../types.ts'

interface AuditRequest {
  Params: { key: string }
  Querystring: Query
}

/** Adds `GET /flags/:key/audit`, which explains the evaluation of a context. */
export function explainRoute(
  app: App,
  { catalog, reads, meter }: Pick<RouteServices, 'catalog' | 'meter' | 'reads'>,
): void {
  const { ruleset } = catalog

  app.route<AuditRequest>({
    method: 'GET',
    url: '/flags/:key/audit',
    config: {
      access: explaining,
      operation: {
        tag: 'Evaluation',
        summary: 'Explain how a flag is evaluated for a context',
        querystring: contextQuery.extend({
          at: instant.optional().describe('Evaluate flags and segments as they were at this time'),
        }),
        errorResponses: { 404: 'The key does not exist, or its history does not go back that far' },
        responses: { 200: 'explanation' },
      },
    },
    async handler(request, reply) {
      const { key } = request.params
      const { at, ...query } = request.query
      const scope = resolveScope(query)
      const { namespace, environment } = scope
      const { context, warning } = contextFromQuery(query)
      const atMs = at === undefined ? undefined : parseOrThrow(instant, at, 'query.at')
      const rules =
        atMs === undefined
          ? ruleset
          : await reads.history.run(() => catalog.rulesetAt({ namespace, key, atMs }), request)
      reply.header('flags-version', catalog.root())
      addWarning(reply, warning, pastWarning(catalog.log, atMs))
      const compiled = rules.find(namespace, environment, key)
      if (!compiled) throw flagNotFound(key)
      warnOfEnvironment(reply, meter, scope, compiled.environment)
      const response = evaluateToResponse(compiled, context, { nowMs: atMs ?? nodeTime.wallMs(), explain: true })
      const { steps, ...result } = withDefault(response, undefined)
      return reply.send({
        flag: request.permissions.flag(rules.flag(namespace, key) ?? {}),
        environment,
        context,
        result,
        steps,
        fault: compiled.fault || undefined,
      })
    },
  })
}
