import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { evaluatingOfrep } from '../../http/access/access.ts'
import { rulesetFor } from '../../http/access/ruleset-for.ts'
import { scopeOfRequest } from '../../http/access/scope.ts'
import { type EvaluatedDocument, sendEvaluated } from '../../http/compat/evaluate-all.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import { checkContext } from '../../http/evaluation/context.ts'
import type { RouteServices } from '../../http/services.ts'
import type { App } from '../../http/types.ts'
import { notesOf } from './model/feature-tags.ts'
import { resultOfEvaluation } from './model/variant-result.ts'

export type UnleashFrontendDeps = Pick<RouteServices, 'anonymous' | 'catalog' | 'meter'>

/** SDKs send the fields in a member `context`. Other clients send them directly, as in a URL. */
const body = z.looseObject({ context: z.looseObject({}).optional() }).optional()

/**
 * Treats the query parameter `environment` as a field of the context. Every SDK sends it as `default`, and the key
 * determines the environment of the flags.
 */
export function readEnvironmentAsField(request: FastifyRequest, _reply: FastifyReply, done: () => void): void {
  const { environment, ...others } = request.query as Record<string, unknown>
  if (environment !== undefined) request.query = { ...others, 'properties[environment]': environment }
  done()
}

/**
 * Adds the routes for Unleash's SDKs for browsers and apps, for which the node evaluates all flags. `GET` and `POST
 * /api/frontend` return the flags that are on, `/api/frontend/all` returns all.
 */
export function unleashFrontendRoutes(app: App, deps: UnleashFrontendDeps): void {
  const { anonymous, catalog, meter } = deps
  const config = { access: evaluatingOfrep, client: 'Unleash SDK', undocumented: 'for the SDKs of Unleash' } as const

  function formatFor(request: FastifyRequest): EvaluatedDocument {
    const ruleset = rulesetFor(catalog.ruleset, request.caller)
    const { namespace } = scopeOfRequest(request)
    const wantsAll = request.routeOptions.url?.includes('/all')
    return {
      name: wantsAll ? 'unleash all' : 'unleash enabled',
      ruleset,
      textOf({ key }, evaluation) {
        const response = resultOfEvaluation(evaluation)
        if (!response.enabled && !wantsAll) return undefined
        const { impressionData } = notesOf(ruleset.flag(namespace, key)?.tags)
        return JSON.stringify({ ...toggleOf(key, response), impressionData })
      },
      envelope: ['{"toggles":[', ']}'],
    }
  }

  function sendAll(request: FastifyRequest, reply: FastifyReply, sent: object = {}): Promise<FastifyReply> {
    const fields = { remoteAddress: request.ip, ...fromQuery(request.query as object), ...sent }
    const context = checkContext(contextOf(fields))
    return sendEvaluated(formatFor(request), deps, request, reply, context)
  }

  /** Returns a single feature, which the SDK for PHP requests behind a proxy. */
  app.route<{ Params: { name: string } }>({
    method: 'GET',
    url: '/features/:name',
    config,
    schema: { querystring: vendorQuery },
    handler(request, reply) {
      const scope = scopeOfRequest(request)
      const { name } = request.params
      const ruleset = rulesetFor(catalog.ruleset, request.caller)
      const flag = ruleset.find(scope.namespace, scope.environment, name)
      if (!flag) {
        meter.countMissing({ ...scope, key: name })
        throw new FlagsError('FLAG_NOT_FOUND', `There is no flag "${name}".`)
      }
      const fields = { remoteAddress: request.ip, ...fromQuery(request.query as object) }
      const [context, nowMs] = [checkContext(contextOf(fields)), nodeTime.wallMs()]
      anonymous.note(scope, context, nowMs)
      const evaluation = flag.evaluate(context, nowMs)
      meter.count(flag, evaluation, { context, nowMs, ...meter.askerOf(request) })
      const { impressionData } = notesOf(ruleset.flag(scope.namespace, name)?.tags)
      return reply.send({ ...toggleOf(name, resultOfEvaluation(evaluation)), impressionData })
    },
  })

  for (const url of ['', '/all']) {
    app.route({
      method: 'GET',
      url,
      config,
      schema: { querystring: vendorQuery },
      handler: (request, reply) => sendAll(request, reply),
    })
    app.route({
      method: 'POST',
      url,
      config,
      schema: { querystring: vendorQuery, body },
      handler: (request, reply) => sendAll(request, reply, request.body?.context ?? request.body),
    })
  }
}

function toggleOf(name: string, response: ReturnType<typeof resultOfEvaluation>): object {
  const { enabled } = response
  const variant = response.enabled ? response.variant : undefined
  // Old and new SDKs use different names for the same value.
  const told = {
    ...(variant ?? { name: 'disabled' }),
    enabled: variant !== undefined,
    feature_enabled: enabled,
    featureEnabled: enabled,
  }
  return { name, enabled, variant: told }
}

/**
 * Parses a query such as `userId=7&properties[plan]=pro` to the context of an SDK. Other parameters are attributes too.
 */
function fromQuery(query: object): object {
  const context: Record<string, unknown> = Object.create(null)
  for (const [name, value] of Object.entries(query)) {
    if (name === 'namespace') continue
    const [, property] = /^properties\[(.+)\]$/.exec(name) ?? []
    context[property ?? name] = value
  }
  return context
}

/** Converts the context of an SDK: properties become attributes, and the user becomes the subject. */
function contextOf({ userId, properties, ...fields }: Record<string, unknown>): EvaluationContext {
  const known = Object.entries(fields).filter(([, value]) => value !== undefined && value !== null)
  const own = typeof properties === 'object' ? properties : {}
  const subject = userId === undefined || userId === null ? {} : { targetingKey: String(userId) }
  return { ...own, ...Object.fromEntries(known), ...subject }
}
