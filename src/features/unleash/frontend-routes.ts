import type { FastifyReply, FastifyRequest } from 'fastify'
import { flagNotFound } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import { toAnonymousCount } from '../../counters/metering/anonymous-count.ts'
import { restrictRuleset } from '../../http/access/restrict-ruleset.ts'
import { resolveRequestScope } from '../../http/access/scope.ts'
import { describeSender } from '../../http/access/sender.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import type { ClientServices } from '../../http/evaluation/client-route.ts'
import { addClientRoutes, toClientRequest } from '../../http/evaluation/client-route.ts'
import type { Query } from '../../http/query.ts'
import type { App } from '../../http/types.ts'
import { frontendConfig, readContext, toToggle, unleashAppRoutes, withEnvironmentAsField } from './app-routes.ts'

/** See `withEnvironmentAsField`. */
export function readEnvironmentAsField(request: FastifyRequest, _reply: FastifyReply, done: () => void): void {
  request.query = withEnvironmentAsField(request.query as Query)
  done()
}

/** Adds the routes for Unleash's browser and mobile SDKs, for which the node evaluates the flags. */
export function unleashFrontendRoutes(app: App, deps: ClientServices): void {
  const { anonymous, catalog, meter } = deps
  addClientRoutes(app, unleashAppRoutes, deps)

  /** Returns a single feature, which the SDK for PHP requests behind a proxy. */
  app.route<{ Params: { name: string } }>({
    method: 'GET',
    url: '/features/:name',
    config: frontendConfig,
    schema: { querystring: vendorQuery },
    handler(request, reply) {
      const scope = resolveRequestScope(request)
      const { name } = request.params
      const ruleset = restrictRuleset(catalog.ruleset, request.caller)
      const flag = ruleset.find(scope.namespace, scope.environment, name)
      if (!flag) {
        meter.countMissing({ ...scope, key: name })
        throw flagNotFound(name)
      }
      const context = readContext(toClientRequest(request))
      const nowMs = nodeTime.wallMs()
      anonymous.add(scope, toAnonymousCount(context), nowMs)
      const evaluation = flag.evaluate(context, nowMs)
      meter.count(flag, evaluation, { context, nowMs, ...describeSender(request) })
      return reply.send(toToggle(name, evaluation, ruleset.flag(scope.namespace, name)?.tags))
    },
  })
}
