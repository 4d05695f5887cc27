import type { Logger } from 'pino'
import { FlagsError } from '../../base/errors.ts'
import { readingUnleash } from '../../http/access/access.ts'
import { scopeOfRequest } from '../../http/access/scope.ts'
import { type FollowDeps, followTranslation } from '../../http/compat/follow-state.ts'
import { omittedFlagsReporter } from '../../http/compat/omitted-flags.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import type { SdkUses } from '../../http/compat/sdk-uses.ts'
import type { TranslationCache } from '../../http/compat/translation-cache.ts'
import type { FastHandler } from '../../http/fast-path/fast-router.ts'
import { revalidated } from '../../http/server/cache-control.ts'
import { jsonParts, type ResponseCache } from '../../http/server/response-cache.ts'
import type { App } from '../../http/types.ts'
import { knows } from '../../http/writes/writing.ts'
import { frameSince, hydration } from './feature-events.ts'
import type { ExportedFeature } from './model/export-feature.ts'

export interface UnleashClientDeps extends FollowDeps {
  readonly book: TranslationCache<ExportedFeature>
  readonly documents: ResponseCache
  readonly logger: Pick<Logger, 'warn'>
  readonly sdkUses: SdkUses
}

/** The supported version of Unleash's client specification. */
const specification = '5.2.0'

const config = { access: readingUnleash, client: 'Unleash SDK', undocumented: 'for the SDKs of Unleash' } as const

/**
 * Adds the routes for Unleash's server SDKs, which evaluate locally: `GET /api/client/features`, `/delta` and
 * `/streaming`.
 */
export function unleashClientRoutes(app: App, deps: UnleashClientDeps): void {
  const { book, clients, documents, logger, sdkUses } = deps
  const reportOmitted = omittedFlagsReporter(
    (fields) => logger.warn(fields, 'omitted flags that unleash SDKs do not support'),
    (scope) => sdkUses.note('unleash', scope),
  )

  /** Answers polls without a change, which are the majority. */
  const unchanged: FastHandler = ({ scope, headers, caller, address = '' }) => {
    const all = headers['if-none-match'] === undefined ? undefined : book.known(scope)
    if (!all || all.etag !== headers['if-none-match'] || all.missing.size > 0) return undefined
    if (all.environment !== scope.environment) return undefined
    if (!clients.polledAgain({ ...scope, headers, caller, ip: address })) return undefined
    return {
      json: null,
      headers: { etag: all.etag, 'cache-control': revalidated, 'unleash-client-spec': specification },
    }
  }

  for (const [url, wrap] of [
    ['/features', (features: ExportedFeature[]) => ({ head: { version: 2 }, lists: { features, segments: [] } })],
    ['/delta', (features: ExportedFeature[]) => ({ head: {}, lists: { events: [hydration(features)] } })],
  ] as const) {
    app.route({
      method: 'GET',
      url,
      config: { ...config, hot: true, fastHandler: unchanged },
      schema: { querystring: vendorQuery },
      async handler(request, reply) {
        const scope = scopeOfRequest(request)
        const all = await book.of(scope)
        reply.header('etag', all.etag).header('cache-control', revalidated).header('unleash-client-spec', specification)
        reportOmitted(reply, scope, all)
        if (knows(request, all.etag)) return reply.code(304).send()
        const name = `unleash ${url} ${scope.namespace} ${all.environment}`
        const { head, lists } = wrap([...all.items.values()])
        return documents.send(request, reply, { name, version: all.state, parts: () => jsonParts(head, lists) })
      },
    })
  }

  app.route<{ Params: { name: string } }>({
    method: 'GET',
    url: '/features/:name',
    config,
    schema: { querystring: vendorQuery },
    async handler(request, reply) {
      const { name } = request.params
      const { items, missing } = await book.of(scopeOfRequest(request))
      const feature = items.get(name)
      if (feature) return reply.send(feature)
      const reason = missing.get(name)
      throw new FlagsError('FLAG_NOT_FOUND', `There is no feature "${name}"${reason ? `: ${reason}` : ''}.`)
    },
  })

  app.route({
    method: 'GET',
    url: '/streaming',
    config,
    schema: { querystring: vendorQuery },
    exposeHeadRoute: false,
    handler: (request, reply) => followTranslation(request, reply, { cache: book, frameSince }, deps),
  })
}
