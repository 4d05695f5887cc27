import type { IncomingHttpHeaders } from 'node:http'
import { FlagsError } from '../../base/errors.ts'
import { readingUnleash } from '../../http/access/access.ts'
import { resolveRequestScope } from '../../http/access/scope.ts'
import { joinWarnings } from '../../http/add-warning.ts'
import { type FollowDeps, followTranslation } from '../../http/compat/follow-state.ts'
import { createOmittedFlagsReporter } from '../../http/compat/omitted-flags.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import { createUpdater } from '../../http/compat/share-frames.ts'
import { notePoll } from '../../http/evaluation/all-flags.ts'
import type {
  ClientRequest,
  ClientResponse,
  ClientRoute,
  ClientServices,
  Continuation,
} from '../../http/evaluation/client-route.ts'
import { addClientRoutes } from '../../http/evaluation/client-route.ts'
import { scopeWarning } from '../../http/evaluation/warnings.ts'
import { revalidated } from '../../http/server/cache-control.ts'
import { matchesIfNoneMatch, toWeakEtag } from '../../http/server/etag.ts'
import type { EncodedDocument } from '../../http/server/response-cache.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { sendJson } from '../../http/writes/writing.ts'
import { noSegments } from '../../translation/sdk-format.ts'
import type { Translation } from '../../translation/translation.ts'
import { deltaParts, featuresParts, frameSince } from './feature-events.ts'
import {
  inlineUnleashFormat,
  measureFeature,
  type ServerFeature,
  serializeFeature,
  unleashFormat,
} from './sdk-format.ts'

type UnleashClientDeps = ClientServices &
  FollowDeps &
  Pick<RouteServices, 'budgets' | 'documents' | 'logger' | 'sdkUses' | 'translations'>

/** The supported version of Unleash's client specification. */
const specification = '5.2.0'

/** True for SDKs that announce version 4.2 of the specification or a newer one, which has segments. */
function knowsSegments(headers: IncomingHttpHeaders): boolean {
  const [major = 0, minor = 0] = String(headers['unleash-client-spec']).split('.').map(Number)
  return major > 4 || (major === 4 && minor >= 2)
}

/** Refuses a response before it is built, if its copies of user lists would not fit into this node's memory. */
function checkInlineSize({ items }: Translation<ServerFeature>, bytesMax: number): void {
  const bytes = items.values().reduce((sum, feature) => sum + measureFeature(feature), 0)
  if (bytes <= bytesMax) return
  const [needed, allowed] = [Math.ceil(bytes / 2 ** 20), Math.floor(bytesMax / 2 ** 20)]
  const message = `This SDK needs a copy of each segment in every flag, which takes ${needed} MB. This node can send ${allowed} MB. Update the SDK, shorten the user lists, or give the node more memory.`
  throw new FlagsError('OVERLOADED', message, { retryAfterSeconds: 60 })
}

const config = { access: readingUnleash, client: 'Unleash SDK', undocumented: 'for the SDKs of Unleash' } as const

/**
 * Adds the routes for Unleash's server SDKs, which evaluate locally: `GET /api/client/features`, `/delta` and
 * `/streaming`.
 */
export function unleashClientRoutes(app: App, deps: UnleashClientDeps): void {
  const { budgets, catalog, meter, documents, logger, sdkUses, translations } = deps
  const withSegments = translations.in(unleashFormat)
  const inline = translations.in(inlineUnleashFormat)
  const selectCache = (headers: IncomingHttpHeaders) => (knowsSegments(headers) ? withSegments : inline)
  const reportOmitted = createOmittedFlagsReporter(
    (fields) => logger.warn(fields, 'omitted flags that unleash SDKs do not support'),
    (scope) => sdkUses.note('unleash', scope),
  )

  /** Workers do not serve these routes, because only the main thread has translations. */
  function createPollRoute(url: string, partsOf: typeof featuresParts): ClientRoute {
    function poll(request: ClientRequest): ClientResponse | Continuation {
      const { scope, headers, caller, address: ip } = request
      const startedMs = performance.now()
      const cache = selectCache(headers)
      const known = cache.known(scope)
      if (known && matchesIfNoneMatch(request, toWeakEtag(known.state))) return respond(request, known, null, startedMs)
      return async () => {
        const all = await cache.of(scope)
        if (matchesIfNoneMatch(request, toWeakEtag(all.state))) return respond(request, all, null, startedMs)
        // One response can take at most half of the budget.
        if (cache === inline) checkInlineSize(all, budgets.answers.max / 2)
        const segments = cache === inline ? noSegments : all.segments
        const name = `unleash ${url} ${segments.size > 0} ${scope.namespace} ${all.environment}`
        const wanted = { name, version: all.state, parts: () => partsOf({ ...all, segments }) }
        return respond(request, all, await documents.pack({ headers, caller, ip }, wanted), startedMs)
      }
    }
    return { method: 'GET', url, config: { ...config, hot: true }, schema: { querystring: vendorQuery }, handle: poll }
  }

  /** `document` is null for a client that has the current flags. */
  function respond(
    request: ClientRequest,
    all: Translation<unknown>,
    document: EncodedDocument | null,
    startedMs: number,
  ): ClientResponse {
    const { scope } = request
    const headers: Record<string, string> = {
      etag: toWeakEtag(all.state),
      'cache-control': revalidated,
      'unleash-client-spec': specification,
    }
    const warning = joinWarnings(scopeWarning(meter, scope, catalog.ruleset), reportOmitted(scope, all))
    if (warning !== undefined) headers['flags-warning'] = warning
    if (document) headers.vary = 'accept-encoding'
    if (document && document.encoding !== 'identity') headers['content-encoding'] = document.encoding
    const onSent = () =>
      notePoll(request, deps, { kind: config.client, isEvaluated: false, isUnchanged: !document, startedMs })
    return { json: document?.bytes ?? null, headers, onSent }
  }

  const polls = [
    createPollRoute('/api/client/features', featuresParts),
    createPollRoute('/api/client/delta', deltaParts),
  ]
  addClientRoutes(app, polls, deps)

  app.route<{ Params: { name: string } }>({
    method: 'GET',
    url: '/features/:name',
    config,
    schema: { querystring: vendorQuery },
    async handler(request, reply) {
      const { name } = request.params
      const { items, missing } = await inline.of(resolveRequestScope(request))
      const feature = items.get(name)
      if (feature) return sendJson(reply, serializeFeature(feature))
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
      followTranslation(request, reply, { cache: withSegments, update: createUpdater(frameSince) }, deps),
  })
}
