import type { FastifyReply, FastifyRequest } from 'fastify'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Json } from '../../evaluation/model/model.ts'
import { readingUnleash } from '../../http/access/access.ts'
import { confineRequest, resolveRequestScope } from '../../http/access/scope.ts'
import { addWarning } from '../../http/add-warning.ts'
import type { CountDeps } from '../../http/compat/count-reported.ts'
import { createOmittedFlagsReporter } from '../../http/compat/omitted-flags.ts'
import type { PolledDeps } from '../../http/compat/polled-deps.ts'
import { warnOfScope } from '../../http/evaluation/warnings.ts'
import { revalidated } from '../../http/server/cache-control.ts'
import { matchesIfNoneMatch, toWeakEtag } from '../../http/server/etag.ts'
import { jsonMapParts } from '../../http/server/response-cache.ts'
import type { SendExport } from '../../http/services.ts'
import { shareConditions } from './model/share-conditions.ts'
import { flagdFormat, shortFlagdFormat } from './sdk-format.ts'

/**
 * The providers for Java, Node.js and Python, whose engines have a strict `in`. Without shorter conditions, the one for
 * Python does not read 10,000 flags within its default deadline.
 */
const strictProviders = /^grpc-(java|node-js|python)/

/** The `User-Agent` suffix of the requests that warm a node's own cache. They do not count as a provider. */
export const preparation = 'flags-preparation'

/** Returns a function that sends the flags of one namespace and environment as a flagd document. */
export function createFlagdExport({
  catalog,
  documents,
  logger,
  meter,
  sdkUses,
  translations,
}: PolledDeps & CountDeps): SendExport {
  const reportOmitted = createOmittedFlagsReporter(
    (fields) => logger.warn(fields, 'omitted flags that flagd does not support'),
    (scope) => sdkUses.note('flagd', scope),
  )
  return async (request: FastifyRequest, reply: FastifyReply) => {
    if (request.caller) confineRequest(request, readingUnleash, request.caller)
    const scope = resolveRequestScope(request)
    warnOfScope(reply, meter, scope, catalog.ruleset)
    const userAgent = request.headers['user-agent'] ?? ''
    const [, language] = strictProviders.exec(userAgent) ?? []
    const translation = await translations.in(language ? shortFlagdFormat : flagdFormat).of(scope)
    const { items, environment } = translation
    const etag = toWeakEtag(translation.state)
    reply.header('etag', etag).header('cache-control', revalidated)
    if (!userAgent.endsWith(preparation)) addWarning(reply, reportOmitted(scope, translation))
    if (matchesIfNoneMatch(request, etag)) return reply.code(304).send()
    const parts = async () => {
      const sent = language ? await yieldEvery(shareConditions(items, language === 'python')) : items
      const evaluators = new Map<string, Json>()
      for (const item of sent.values())
        for (const [name, condition] of Object.entries(item.evaluators)) evaluators.set(name, condition)
      const flags = sent.entries().map(([key, { flag }]) => [key, flag] as const)
      const metadata = { flagSetId: `${scope.namespace}|${environment}` }
      return jsonMapParts({ metadata }, { $evaluators: evaluators, flags })
    }
    const name = `flagd ${scope.namespace} ${environment} ${language ?? ''}`
    return documents.send(request, reply, { name, version: etag, parts })
  }
}
