import { hash } from 'node:crypto'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { z } from 'zod'
import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { EvaluationContext } from '../../evaluation/model/model.ts'
import { parseExactly } from '../../evaluation/model/values/whole-numbers.ts'
import { evaluatingByKeyId } from '../../http/access/access.ts'
import { scopeOfRequest } from '../../http/access/scope.ts'
import { type EvaluateAllDeps, evaluateAll, evaluatedJson, sendEvaluated } from '../../http/compat/evaluate-all.ts'
import { followState, type Update } from '../../http/compat/follow-state.ts'
import { vendorQuery } from '../../http/compat/scope-query.ts'
import { sendForApps } from '../../http/evaluation/compress-for-apps.ts'
import { checkContext } from '../../http/evaluation/context.ts'
import type { RouteServices } from '../../http/services.ts'
import type { RecentChanges } from '../../http/stream/recent-changes.ts'
import { jsonFrame } from '../../http/stream/sse.ts'
import type { App } from '../../http/types.ts'
import { contextOf } from './contexts.ts'
import type { EvaluatedDeps } from './evaluated-flags.ts'
import { evaluatedDocument, evaluatedObjects, evaluatedVersion } from './evaluated-flags.ts'
import { sdkConfig } from './sdk-config.ts'
import { framesOf, intentOf, type TransferEvent, transferParts, transferred } from './transfer-events.ts'

/** What the routes for SDKs in browsers and apps share. */
export type ClientDeps = Pick<
  RouteServices,
  'anonymous' | 'catalog' | 'changes' | 'clients' | 'isAdmitted' | 'meter' | 'recent' | 'streams'
>

/** `basis` is the state that an SDK with the newer protocol (FDv2) has. */
const querystring = vendorQuery.extend({
  withReasons: z.enum(['true', 'false']).optional(),
  basis: z.string().optional(),
})
export const clientRoute = {
  config: sdkConfig(evaluatingByKeyId),
  schema: { querystring },
  onRequest: readBodyAsJson,
}

/** Ignores the media type of a context, because the SDK for iOS sends none. Such a request changes nothing. */
function readBodyAsJson({ method, headers }: FastifyRequest, _reply: FastifyReply, done: () => void): void {
  if (method === 'POST' || method === 'REPORT') headers['content-type'] = 'application/json'
  done()
}

function askedBy(request: FastifyRequest, { ruleset }: Pick<Catalog, 'ruleset'>): EvaluatedDeps {
  const { withReasons } = request.query as z.infer<typeof querystring>
  return { ruleset, scope: scopeOfRequest(request), withReasons: withReasons === 'true' }
}

/** Reads the context from the body, or from base64url in the URL. */
function contextIn({ method, params, body }: FastifyRequest): EvaluationContext {
  const sent = method === 'GET' ? decoded((params as { readonly '*': string })['*']) : body
  if (!isObject(sent)) throw new FlagsError('MALFORMED', 'The context must be a JSON object, in URLs as base64url.')
  return checkContext(contextOf(sent))
}

function decoded(text: string): unknown {
  try {
    return parseExactly(Buffer.from(text, 'base64url').toString())
  } catch {
    return undefined
  }
}

/** Describes an evaluation for the context of a request at the current time. */
function askedNow(request: FastifyRequest, context: EvaluationContext, { meter }: EvaluateAllDeps) {
  return { scope: scopeOfRequest(request), context, nowMs: nodeTime.wallMs(), ...meter.askerOf(request) }
}

/**
 * Skips `next` after changes in other namespaces, because a node can have thousands of browsers and evaluates all flags
 * for each. See `followState`.
 */
function afterChangesIn(
  request: FastifyRequest,
  recent: RecentChanges,
  next: (sent: string) => Promise<Update>,
): (sent: string) => Promise<Update> {
  const { namespace } = scopeOfRequest(request)
  return async (sent) => {
    const [before = '', own = ''] = sent.split(' ')
    const root = recent.current()
    const changes = sent === '' ? undefined : recent.since(before, namespace)
    if (changes && changes.flags.size + changes.segments.size === 0) return { state: `${root} ${own}`, frame: null }
    const { state, frame } = await next(own)
    return { state: `${root} ${state}`, frame }
  }
}

/** The paths of a kind of SDK. */
export interface ClientPaths {
  readonly evaluate: string
  readonly stream: string
  readonly ping: string
}

/** Adds the routes for SDKs in browsers and apps, for which the node evaluates all flags. */
export function clientRoutes(app: App, paths: ClientPaths, deps: ClientDeps): void {
  const { catalog, recent } = deps

  // Older SDKs send a user instead of a context.
  for (const [method, url] of [
    ['GET', '/contexts/*'],
    ['GET', '/users/*'],
    ['REPORT', '/context'],
    ['REPORT', '/user'],
  ] as const) {
    app.route({
      ...clientRoute,
      method,
      url: `${paths.evaluate}${url}`,
      handler(request, reply) {
        return sendEvaluated(evaluatedDocument(askedBy(request, catalog)), deps, request, reply, contextIn(request))
      },
    })
  }

  for (const [method, url] of [
    ['GET', '/*'],
    ['REPORT', ''],
  ] as const) {
    app.route({
      ...clientRoute,
      method,
      url: `${paths.stream}${url}`,
      exposeHeadRoute: false,
      handler(request, reply) {
        const context = contextIn(request)
        /** Sends all flags after each change that affects the context. */
        async function next(sent: string): Promise<Update> {
          const format = evaluatedDocument(askedBy(request, catalog))
          const json = await evaluatedJson(format, deps, request, askedNow(request, context, deps))
          const state = hash('sha256', json, 'base64url')
          return { state, frame: state === sent ? null : jsonFrame('put', state, json) }
        }
        return followState(request, reply, afterChangesIn(request, recent, next), deps)
      },
    })
  }

  /** Makes SDKs fetch the flags, because an event stream of a browser cannot send a context in its body. */
  app.route({
    ...clientRoute,
    method: 'GET',
    url: paths.ping,
    exposeHeadRoute: false,
    handler(request, reply) {
      const next = async (): Promise<Update> => ({ state: '', frame: jsonFrame('ping', recent.current(), '{}') })
      return followState(request, reply, afterChangesIn(request, recent, next), deps)
    },
  })
}

/** Adds the routes of the newer protocol (FDv2) for SDKs in browsers and apps. */
export function clientTransferRoutes(app: App, deps: ClientDeps): void {
  const { catalog, recent } = deps

  /** Returns the events for an SDK with the state `basis`: that nothing is new, or all flags. */
  async function transferFor(request: FastifyRequest, context: EvaluationContext, basis: string | undefined) {
    const format = evaluatedObjects(askedBy(request, catalog))
    const texts = await evaluateAll(format, deps, request, askedNow(request, context, deps))
    const state = hash('sha256', texts.join(), 'base64url')
    if (state === basis) return { state, events: [intentOf(evaluatedVersion, 'none')] }
    const objects = texts.map((json): TransferEvent => ['put-object', json])
    return {
      state,
      events: [intentOf(evaluatedVersion, 'xfer-full'), ...objects, transferred(state, evaluatedVersion)],
    }
  }

  for (const [method, url] of [
    ['GET', '/*'],
    ['POST', ''],
    // The SDK for Android.
    ['REPORT', ''],
  ] as const) {
    app.route({
      ...clientRoute,
      method,
      url: `/sdk/poll/eval${url}`,
      async handler(request, reply) {
        const { events } = await transferFor(request, contextIn(request), request.query.basis)
        return sendForApps(reply, [...transferParts(events)].join(''))
      },
    })
    app.route({
      ...clientRoute,
      method,
      url: `/sdk/stream/eval${url}`,
      exposeHeadRoute: false,
      handler(request, reply) {
        const context = contextIn(request)
        async function next(sent: string): Promise<Update> {
          const { state, events } = await transferFor(request, context, sent || request.query.basis)
          return { state, frame: state === sent ? null : framesOf(events, state) }
        }
        return followState(request, reply, afterChangesIn(request, recent, next), deps)
      },
    })
  }
}
