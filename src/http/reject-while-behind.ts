import type { IncomingHttpHeaders } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import type { FastifyRequest, onRequestHookHandler, RouteOptions } from 'fastify'
import type { NodeView } from './ports.ts'
import { checkReady } from './routes/health.ts'
import { type HttpSettings, isBehindWorkers } from './transport/limits.ts'
import type { App } from './types.ts'

/**
 * Time for which a starting node holds requests, from the first one. Discovery and an ordinary join take about one
 * second. During a longer start, a proxy should try the next node immediately.
 */
const heldMs = 3_000
const checkEveryMs = 10

/** Routes with which balancers, peers and operators find out why a node is behind. */
const aboutNode = /^\/(?:health|metrics|mesh|whoami|login)(?:\/|$)/

interface BehindDeps {
  readonly node: Pick<NodeView, 'behind' | 'joining' | 'notReady'>
  readonly settings: HttpSettings
}

/**
 * Returns 503 while the node knows that others can have newer flags. Covers all later routes, and runs before the check
 * of the key, which can be newer too. The fast path and the workers pass their requests on in that time.
 */
export function rejectWhileBehind(app: App, deps: BehindDeps): void {
  const { node } = deps
  let heldUntilMs: number | undefined

  async function admit(request: FastifyRequest): Promise<void> {
    if (node.behind() === 'starting') {
      heldUntilMs ??= performance.now() + heldMs
      while (node.behind() === 'starting' && performance.now() < heldUntilMs) await delay(checkEveryMs)
    }
    if (mustUseOtherNode(request, deps)) checkReady(node)
  }

  const hook: onRequestHookHandler = (request, _reply, done) => {
    if (node.behind() === null) done()
    else admit(request).then(() => done(), done)
  }

  app.addHook('onRoute', (route) => {
    if (needsCurrentData(route)) route.onRequest = [hook, ...[route.onRequest ?? []].flat()]
  })
}

/** A node that is cut off still serves direct callers, because they may reach no other node. */
export function mustUseOtherNode(
  { headers }: Pick<FastifyRequest, 'headers'>,
  { node, settings }: BehindDeps,
): boolean {
  const reason = node.behind()
  return reason === 'starting' || (reason === 'cutOff' && isFromBalancer(headers, settings))
}

/** Reads without a key return only files of the program. */
function needsCurrentData({ method, url, config }: Pick<RouteOptions, 'method' | 'url' | 'config'>): boolean {
  const isStatic = config?.access?.role === 'open' && (method === 'GET' || method === 'HEAD')
  return method !== 'OPTIONS' && !isStatic && !aboutNode.test(url)
}

/** A balancer for HTTP adds a header. Behind one for TCP, the request has the name of the balancer. */
function isFromBalancer(headers: IncomingHttpHeaders, settings: HttpSettings): boolean {
  const hops = headers['x-forwarded-for']?.toString().split(',').length ?? 0
  if (hops > (isBehindWorkers(settings) ? 1 : 0) || headers.forwarded !== undefined) return true
  const balancer = URL.parse(settings.balancerUrl ?? '')
  const asked = balancer && URL.parse(`${balancer.protocol}//${headers.host}`)
  // Clients of the Kubernetes Service `flags` can also call it `flags.shop.svc`.
  return !!asked && asked.port === balancer.port && `${asked.hostname}.`.startsWith(`${balancer.hostname}.`)
}
