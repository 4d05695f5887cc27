import type { FastifyRequest, onSendHookHandler, preHandlerHookHandler, RouteOptions } from 'fastify'
import { z } from 'zod'
import { turnWaitMs } from '../../base/limits.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { Turn } from '../../catalog/writes/write-turns.ts'
import { addWarning } from '../add-warning.ts'
import type { WriteQuery } from '../schemas.ts'
import type { App } from '../types.ts'

declare module 'fastify' {
  interface FastifyContextConfig {
    /** True for a body that only turns flags off. Such a request never waits for a turn. */
    isSwitchOff?: (body: unknown) => boolean
  }
  interface FastifyRequest {
    /** The turn of a write, or null if the request has none. */
    turn: Turn | null
  }
}

type Query = Pick<WriteQuery, 'ack' | 'timeoutMs'> & { readonly dryRun?: boolean }

const missedTurnWarning = `other writes took more than ${turnWaitMs / 1_000} s, so this one ran at the same time: check that the change is still in effect`

/**
 * Runs the handlers of writes in the turn of this node, so that no other node changes what they read. Covers all later
 * routes that accept `ack`. The turn begins after the body has arrived and ends before the response leaves, so a slow
 * client delays no other write.
 */
export function orderWrites(app: App, { turns, servingPeers }: Pick<Catalog, 'turns' | 'servingPeers'>): void {
  const begin: preHandlerHookHandler = (request, _reply, done) => {
    if (!needsTurn(request)) return done()
    void turns.take().then((turn) => {
      request.turn = turn
      done()
    })
  }

  const end: onSendHookHandler = (request, reply, payload, done) => {
    const { turn } = request
    if (!turn) return done(null, payload)
    request.turn = null
    const isRejected = reply.statusCode >= 400
    if (!turn.isGranted && !isRejected) addWarning(reply, missedTurnWarning)
    if (isRejected) {
      turn.end()
      // A write in progress can be the cause, as for 409 and 412. The next request of the caller must see it.
      void servingPeers.awaitAllWrites().then(() => done(null, payload))
      return
    }
    // A caller with its own timeout may not have waited for the peers, but the next turn must.
    if ((request.query as Query).timeoutMs === undefined) turn.end()
    else void servingPeers.awaitAllWrites().then(turn.end)
    done(null, payload)
  }

  app.decorateRequest('turn', null)
  app.addHook('onRoute', (route) => {
    if (!isWriteRoute(route)) return
    route.preHandler = [...[route.preHandler ?? []].flat(), begin]
    route.onSend = [end, ...[route.onSend ?? []].flat()]
  })
}

function isWriteRoute({ schema }: Pick<RouteOptions, 'schema'>): boolean {
  return schema?.querystring instanceof z.ZodObject && 'ack' in schema.querystring.shape
}

function needsTurn({ query, body, routeOptions }: FastifyRequest): boolean {
  const { ack, dryRun } = query as Query
  return ack !== 'none' && !dryRun && !routeOptions.config.isSwitchOff?.(body)
}
