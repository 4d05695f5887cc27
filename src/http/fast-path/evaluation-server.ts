import type { Server } from 'node:http'
import type { Logger } from 'pino'
import { evaluating, evaluatingOfrep } from '../access/access.ts'
import type { Callers } from '../access/callers.ts'
import { secretOf } from '../access/guard.ts'
import type { EventSink } from '../ports.ts'
import { handleBrokenRequest } from '../server/errors.ts'
import { ClientAddresses } from '../transport/client-addresses.ts'
import type { ConnectionCuts } from '../transport/http-server.ts'
import type { Network, TlsFiles } from '../transport/limits.ts'
import { createTlsIdentity } from '../transport/tls-identity.ts'
import { usualConfirmation } from './confirmations.ts'
import type { EventRelay } from './event-relay.ts'
import { type BulkFastDeps, usualGet, usualOfrep, usualOfrepBulk, usualPost } from './fast-handlers.ts'
import { FastRouter, type ShortRoute, type TraceFastRequest } from './fast-router.ts'
import { createFastServer } from './fast-server.ts'
import { proxyTo } from './proxy-to.ts'
import type { PresentedKey } from './worker-api.ts'

export interface EvaluationServerDeps extends Omit<BulkFastDeps, 'streamToken'> {
  /** undefined if the node is open. */
  readonly keys:
    | (Pick<Callers, 'recall' | 'recallPage'> & Pick<BulkFastDeps, 'streamToken'> & { learn(key: PresentedKey): void })
    | undefined
  /** The routes of features. */
  readonly routes: readonly Omit<ShortRoute, 'time'>[]
  /** True while this thread must proxy every request, for example because it lacks the last change. */
  readonly isPaused: () => boolean
  /** True if the node may be isolated. */
  readonly isolated: () => boolean
  readonly trustedProxies: readonly Network[]
  /** The socket of the main thread. */
  readonly socketPath: () => string
  readonly streams: EventRelay
  readonly trace: TraceFastRequest | undefined
  readonly events: EventSink | undefined
  readonly tls: TlsFiles | undefined
  readonly logger: Logger
  readonly cuts: ConnectionCuts
  readonly countRequest: (seconds: number) => void
}

/** Creates a server that answers common evaluations and confirmations, and proxies all other requests. */
export function createEvaluationServer(deps: EvaluationServerDeps): Server {
  const { keys, isPaused, isolated, trace, socketPath, streams, tls, logger, countRequest } = deps
  const fastRouter = new FastRouter()
  fastRouter.open({
    addresses: new ClientAddresses(deps.trustedProxies, false),
    callers: keys,
    isPaused,
    isolated,
    trace,
  })
  const ofrep = { ...deps, streamToken: keys?.streamToken ?? (() => undefined) }
  const time = (_status: number, seconds: number) => countRequest(seconds)
  const post = { method: 'POST', time } as const
  const url = '/ofrep/v1/evaluate/flags'
  fastRouter.add({ ...post, url: `${url}/:key`, access: evaluatingOfrep, fastHandler: usualOfrep(ofrep) })
  fastRouter.add({ ...post, url, access: evaluatingOfrep, fastHandler: usualOfrepBulk(ofrep) })
  fastRouter.add({ ...post, url: '/evaluate', access: evaluating, fastHandler: usualPost(deps) })
  fastRouter.add({ method: 'GET', time, url: '/flags/:key/evaluate', access: evaluating, fastHandler: usualGet(deps) })
  fastRouter.add({ ...post, url: '/stream', access: evaluating, fastHandler: usualConfirmation(deps) })
  for (const route of deps.routes) fastRouter.add({ ...route, time })
  const onward = proxyTo(socketPath, streams, (request) => {
    const secret = secretOf(request)
    const id = secret === undefined ? fastRouter.keyIdIn(request) : undefined
    if (secret !== undefined) keys?.learn({ form: 'secret', text: secret })
    else if (id) keys?.learn({ form: 'id', text: id })
  })
  const identity = tls && createTlsIdentity(tls, logger)
  const server = createFastServer({ ...deps, fastRouter, identity }, onward)
  return server.on('clientError', handleBrokenRequest)
}
