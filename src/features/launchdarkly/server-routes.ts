import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { readingUnleash } from '../../http/access/access.ts'
import { resolveRequestScope } from '../../http/access/scope.ts'
import { addWarning } from '../../http/add-warning.ts'
import { type FollowDeps, followTranslation } from '../../http/compat/follow-state.ts'
import type { ReportOmitted } from '../../http/compat/omitted-flags.ts'
import { createOmittedFlagsReporter } from '../../http/compat/omitted-flags.ts'
import type { PolledDeps } from '../../http/compat/polled-deps.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import { createUpdater } from '../../http/compat/share-frames.ts'
import { revalidated } from '../../http/server/cache-control.ts'
import { matchesIfNoneMatch, toWeakEtag } from '../../http/server/etag.ts'
import type { App } from '../../http/types.ts'
import { sendJson } from '../../http/writes/writing.ts'
import { launchDarklyFormat, withVersion } from './launchdarkly-format.ts'
import { sdkConfig } from './sdk-config.ts'
import { documentParts, flagParts, getTranslationVersion, serverFrameSince } from './server-events.ts'
import { transferEvents, transferParts, transferUpdate } from './transfer-events.ts'

export type ServerDeps = FollowDeps & PolledDeps

/** Adds the routes for LaunchDarkly's server SDKs, which evaluate locally: by stream, by polling and for PHP. */
export function serverRoutes(app: App, deps: ServerDeps): void {
  const { documents, logger, sdkUses } = deps
  const cache = deps.translations.in(launchDarklyFormat)
  const reportOmitted = createOmittedFlagsReporter(
    (fields) => logger.warn(fields, 'omitted flags that launchdarkly SDKs do not support'),
    (scope) => sdkUses.note('launchdarkly', scope),
  )
  const config = sdkConfig(readingUnleash)
  const schema = { querystring: vendorQuery }

  app.route({
    method: 'GET',
    url: '/all',
    config,
    schema,
    exposeHeadRoute: false,
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      addWarning(reply, reportOmitted(scope, await cache.of(scope)))
      return followTranslation(request, reply, { cache, update: createUpdater(serverFrameSince) }, deps)
    },
  })

  app.route({
    method: 'GET',
    url: '/sdk/latest-all',
    config,
    schema,
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      const all = await cache.of(scope)
      reply.header('etag', toWeakEtag(all.state)).header('cache-control', revalidated)
      addWarning(reply, reportOmitted(scope, all))
      if (matchesIfNoneMatch(request, toWeakEtag(all.state))) return reply.code(304).send()
      const name = `launchdarkly ${scope.namespace} ${all.environment}`
      return documents.send(request, reply, { name, version: all.state, parts: () => documentParts(all) })
    },
  })

  transferRoutes(app, deps, reportOmitted)

  // The SDK for PHP keeps nothing between requests of a page, and fetches each flag that it evaluates, or all of them.
  // Receipts therefore do not wait for it.
  const { client: _, ...uncounted } = config
  app.route({
    method: 'GET',
    url: '/sdk/flags',
    config: uncounted,
    schema,
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      const all = await cache.of(scope)
      addWarning(reply, reportOmitted(scope, all))
      const name = `launchdarkly flags ${scope.namespace} ${all.environment}`
      return documents.send(request, reply, { name, version: all.state, parts: () => flagParts(all) })
    },
  })

  for (const kind of ['flags', 'segments'] as const) {
    app.route<{ Params: { '*': string } }>({
      method: 'GET',
      url: `/sdk/${kind}/*`,
      config: uncounted,
      schema,
      async handler(request, reply) {
        const name = request.params['*']
        const all = await cache.of(resolveRequestScope(request))
        const text = kind === 'flags' ? all.items.get(name)?.text : all.segments.get(name)
        if (text !== undefined) return sendJson(reply, withVersion(text, getTranslationVersion(all)))
        const reason = all.missing.get(name)
        throw new FlagsError('FLAG_NOT_FOUND', `There is no "${name}" in ${kind}${reason ? `: ${reason}` : ''}.`)
      },
    })
  }
}

const config = sdkConfig(readingUnleash)
/** `basis` is the state that the SDK has. */
const schema = { querystring: vendorQuery.extend({ basis: z.string().optional() }) }

/** Adds the routes of the newer protocol (FDv2) for LaunchDarkly's server SDKs. */
function transferRoutes(app: App, deps: FollowDeps & PolledDeps, reportOmitted: ReportOmitted): void {
  const { documents } = deps
  const cache = deps.translations.in(launchDarklyFormat)

  app.route({
    method: 'GET',
    url: '/sdk/poll',
    config,
    schema,
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      const all = await cache.of(scope)
      addWarning(reply, reportOmitted(scope, all))
      const basis = request.query.basis === all.state ? all.state : undefined
      const name = `launchdarkly transfer ${basis !== undefined} ${scope.namespace} ${all.environment}`
      const parts = () => transferParts(transferEvents(all, basis))
      return documents.send(request, reply, { name, version: all.state, parts })
    },
  })

  app.route({
    method: 'GET',
    url: '/sdk/stream',
    config,
    schema,
    exposeHeadRoute: false,
    async handler(request, reply) {
      const scope = resolveRequestScope(request)
      addWarning(reply, reportOmitted(scope, await cache.of(scope)))
      const { basis } = request.query
      return followTranslation(request, reply, { cache, update: (all, sent) => transferUpdate(all, sent, basis) }, deps)
    },
  })
}
