import type { Server } from 'node:http'
import type { Logger } from 'pino'
import type { Callers } from '../access/callers.ts'
import { readSecret } from '../access/guard.ts'
import type { ClientDeps, ClientRoute } from '../evaluation/client-route.ts'
import type { FastRouterDeps } from '../fast-path/fast-router.ts'
import { FastRouter } from '../fast-path/fast-router.ts'
import { createFastServer } from '../fast-path/fast-server.ts'
import type { EventSink } from '../ports.ts'
import { handleBrokenRequest } from '../server/errors.ts'
import { ClientAddresses } from '../transport/client-addresses.ts'
import type { ConnectionCuts } from '../transport/http-server.ts'
import type { Network, TlsFiles } from '../transport/limits.ts'
import { createTlsIdentity } from '../transport/tls-identity.ts'
import type { EventRelay } from './event-relay.ts'
import { proxyTo } from './proxy-to.ts'
import type { PresentedKey } from './worker-api.ts'

export interface EvaluationServerDeps extends Omit<FastRouterDeps, 'addresses' | 'callers' | 'streamToken'> {
  /** undefined if the node is open. */
  readonly keys:
    | (Pick<Callers, 'recall' | 'recallPage'> & Pick<ClientDeps, 'streamToken'> & { learn(key: PresentedKey): void })
    | undefined
  readonly routes: readonly ClientRoute[]
  readonly trustedProxies: readonly Network[]
  /** The socket of the main thread. */
  readonly socketPath: () => string
  readonly streams: EventRelay
  readonly events: EventSink | undefined
  readonly tls: TlsFiles | undefined
  readonly logger: Logger
  readonly cuts: ConnectionCuts
  readonly countRequest: (seconds: number) => void
}

/** Creates a server that answers common evaluations and confirmations, and proxies all other requests. */
export function createEvaluationServer(deps: EvaluationServerDeps): Server {
  const { keys, socketPath, streams, tls, logger, countRequest } = deps
  const fastRouter = new FastRouter()
  const addresses = new ClientAddresses(deps.trustedProxies, false)
  fastRouter.open({ ...deps, addresses, callers: keys, streamToken: keys?.streamToken ?? (() => undefined) })
  for (const route of deps.routes) fastRouter.add(route, (_status, seconds) => countRequest(seconds))
  const onward = proxyTo(socketPath, streams, (request) => {
    const secret = readSecret(request)
    const id = secret === undefined ? fastRouter.findKeyId(request) : undefined
    if (secret !== undefined) keys?.learn({ form: 'secret', text: secret })
    else if (id) keys?.learn({ form: 'id', text: id })
  })
  const identity = tls && createTlsIdentity(tls, logger)
  const server = createFastServer({ ...deps, fastRouter, identity }, onward)
  return server.on('clientError', handleBrokenRequest)
}
