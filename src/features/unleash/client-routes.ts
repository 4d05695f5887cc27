import type { IncomingHttpHeaders } from 'node:http'
import type { Logger } from 'pino'
import { FlagsError } from '../../base/errors.ts'
import { readingUnleash } from '../../http/access/access.ts'
import { scopeOfRequest } from '../../http/access/scope.ts'
import { type FollowDeps, followTranslation } from '../../http/compat/follow-state.ts'
import { omittedFlagsReporter } from '../../http/compat/omitted-flags.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import type { SdkUses } from '../../http/compat/sdk-uses.ts'
import { updatesBy } from '../../http/compat/shared-frames.ts'
import type { Translations } from '../../http/compat/translations.ts'
import type { FastHandler } from '../../http/fast-path/fast-router.ts'
import { revalidated } from '../../http/server/cache-control.ts'
import type { ResponseCache } from '../../http/server/response-cache.ts'
import type { App } from '../../http/types.ts'
import { knows, sendJson } from '../../http/writes/writing.ts'
import { deltaParts, featuresParts, frameSince } from './feature-events.ts'
import { inlineUnleashFormat, unleashFormat } from './sdk-format.ts'

export interface UnleashClientDeps extends FollowDeps {
  readonly documents: ResponseCache
  readonly logger: Pick<Logger, 'warn'>
  readonly sdkUses: SdkUses
  readonly translations: Translations
}

/** The supported version of Unleash's client specification. */
const specification = '5.2.0'

/** True for SDKs that announce version 4.2 of the specification or a newer one, which has segments. */
function knowsSegments(headers: IncomingHttpHeaders): boolean {
  const [major = 0, minor = 0] = String(headers['unleash-client-spec']).split('.').map(Number)
  return major > 4 || (major === 4 && minor >= 2)
}

const config = { access: readingUnleash, client: 'Unleash SDK', undocumented: 'for the SDKs of Unleash' } as const

/**
 * Adds the routes for Unleash's server SDKs, which evaluate locally: `GET /api/client/features`, `/delta` and
 * `/streaming`.
 */
export function unleashClientRoutes(app: App, deps: UnleashClientDeps): void {
  const { clients, documents, logger, sdkUses, translations } = deps
  const [withSegments, inline] = [translations.in(unleashFormat), translations.in(inlineUnleashFormat)]
  const cacheFor = (headers: IncomingHttpHeaders) => (knowsSegments(headers) ? withSegments : inline)
  const reportOmitted = omittedFlagsReporter(
    (fields) => logger.warn(fields, 'omitted flags that unleash SDKs do not support'),
    (scope) => sdkUses.note('unleash', scope),
  )

  /** Answers polls without a change, which are the majority. */
  const unchanged: FastHandler = ({ scope, headers, caller, address = '' }) => {
    const all = headers['if-none-match'] === undefined ? undefined : cacheFor(headers).known(scope)
    if (!all || all.etag !== headers['if-none-match'] || all.missing.size > 0) return undefined
    if (all.environment !== scope.environment) return undefined
    if (!clients.polledAgain({ ...scope, headers, caller, ip: address })) return undefined
    return {
      json: null,
      headers: { etag: all.etag, 'cache-control': revalidated, 'unleash-client-spec': specification },
    }
  }

  for (const [url, partsOf] of [
    ['/features', featuresParts],
    ['/delta', deltaParts],
  ] as const) {
    app.route({
      method: 'GET',
      url,
      config: { ...config, hot: true, fastHandler: unchanged },
      schema: { querystring: vendorQuery },
      async handler(request, reply) {
        const scope = scopeOfRequest(request)
        const all = await cacheFor(request.headers).of(scope)
        reply.header('etag', all.etag).header('cache-control', revalidated).header('unleash-client-spec', specification)
        reportOmitted(reply, scope, all)
        if (knows(request, all.etag)) return reply.code(304).send()
        const name = `unleash ${url} ${all.segments.size > 0} ${scope.namespace} ${all.environment}`
        return documents.send(request, reply, { name, version: all.state, parts: () => partsOf(all) })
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
      const { items, missing } = await inline.of(scopeOfRequest(request))
      const feature = items.get(name)
      if (feature) return sendJson(reply, feature.text)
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
    // Streams are newer than segments, so all their clients know them.
    handler: (request, reply) =>
      followTranslation(request, reply, { cache: withSegments, update: updatesBy(frameSince) }, deps),
  })
}
