import type { IncomingHttpHeaders } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import type { FastifyRequest, onRequestHookHandler, RouteOptions } from 'fastify'
import { FlagsError } from '../base/errors.ts'
import { secretPattern } from '../catalog/access/api-keys.ts'
import { emptyRoot } from '../crdt/digest.ts'
import { readSecret } from './access/guard.ts'
import { addWarning } from './add-warning.ts'
import type { NodeView } from './ports.ts'
import { checkReady } from './routes/health.ts'
import { isForwarded } from './transport/client-addresses.ts'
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
  readonly node: Pick<NodeView, 'behind' | 'isHostRewritten' | 'isYielding' | 'joining' | 'notReady'>
  readonly settings: HttpSettings
}

/**
 * Responds with 503 to requests that `Readiness` leaves to other nodes. Covers all routes that are registered later.
 * Runs before authentication, because this node may not have the key yet either.
 */
export function rejectWhileBehind(app: App, deps: BehindDeps): void {
  const { node } = deps
  let heldUntilMs: number | undefined

  async function admit(request: FastifyRequest): Promise<void> {
    if (node.behind() === 'starting') {
      heldUntilMs ??= performance.now() + heldMs
      while (node.behind() === 'starting' && performance.now() < heldUntilMs) await delay(checkEveryMs)
    }
    checkAdmission(request, deps)
  }

  const hook: onRequestHookHandler = (request, reply, done) => {
    if (node.behind() === 'empty')
      addWarning(reply, 'this node is empty, and a seed that does not answer may have the flags')
    // A Kubernetes Service only checks readiness for new connections, so a busy client would never move.
    if (node.isYielding()) reply.header('connection', 'close')
    if (servesEveryone(node)) done()
    else admit(request).then(() => done(), done)
  }

  app.addHook('onRoute', (route) => {
    if (needsCurrentData(route)) route.onRequest = [hook, ...[route.onRequest ?? []].flat()]
  })
}

/** While this is false, the fast path and the workers leave their requests to `rejectWhileBehind`. */
export function servesEveryone(node: Pick<NodeView, 'behind' | 'isYielding'>): boolean {
  return node.behind() === null && !node.isYielding()
}

/** Throws NOT_READY for a request that another node has to take. */
export function checkAdmission(request: FastifyRequest, deps: BehindDeps): void {
  if (!mustUseOtherNode(request, deps)) return
  checkReady(deps.node)
  throw unconfirmed('This node has no flags yet')
}

/** A yielding node still serves direct callers and other proxies, because they may reach no other node. */
export function mustUseOtherNode(request: FastifyRequest, deps: BehindDeps): boolean {
  const { node, settings } = deps
  const reason = node.behind()
  if (reason === 'starting') return true
  if (reason === 'empty') {
    if (copiesFlags(request)) return true
    if (node.notReady() !== null && isForwarded(request.headers, isBehindWorkers(settings))) return true
  }
  return node.isYielding() && (reason !== null || canWrite(request)) && isFromBalancer(request.headers, deps)
}

/** Throws NOT_READY if an unknown API key may be valid, because SDKs give up for good after 401. */
export function checkKnowsKeys(request: FastifyRequest, node: NodeView, root: string): void {
  if (node.behind() === 'starting') checkReady(node)
  if (node.isUnconfirmed()) throw unconfirmed('This node does not know the API key')
  // An empty cluster has issued no keys, so this application is waiting for a restore.
  const isApplication = request.routeOptions.config.access?.role === 'evaluate'
  if (root === emptyRoot && isApplication && secretPattern.test(readSecret(request) ?? '')) {
    const message = 'The cluster is empty, so it does not know the API key. Restore a backup, or create a new key.'
    throw new FlagsError('NOT_READY', message, { retryAfterSeconds: 1 })
  }
}

function unconfirmed(problem: string): FlagsError {
  const message = `${problem}, and one of its seeds does not answer. Ask another node. If the cluster is new, start with --new-mesh.`
  return new FlagsError('NOT_READY', message, { retryAfterSeconds: 1 })
}

/** True if an empty response would replace good data: an application's flags, an export or a backup. */
function copiesFlags({ routeOptions: { config, url = '' } }: FastifyRequest): boolean {
  return config.access?.role === 'evaluate' || config.access?.role === 'open' || url.endsWith('/backup')
}

function canWrite({ method, routeOptions }: FastifyRequest): boolean {
  return method !== 'GET' && method !== 'HEAD' && routeOptions.config.access?.role !== 'evaluate'
}

/** Reads without a key return only files of the program. */
function needsCurrentData({ method, url, config }: Pick<RouteOptions, 'method' | 'url' | 'config'>): boolean {
  const isStatic = config?.access?.role === 'open' && (method === 'GET' || method === 'HEAD')
  return method !== 'OPTIONS' && !isStatic && !aboutNode.test(url)
}

/** Only the balancer that the node has asked is known to have a better node. */
function isFromBalancer(headers: IncomingHttpHeaders, { node, settings }: BehindDeps): boolean {
  if (node.isHostRewritten() && isForwarded(headers, isBehindWorkers(settings))) return true
  return [settings.balancerUrl, settings.publicUrl].some((url) => matchesHost(headers, url ?? ''))
}

function matchesHost(headers: IncomingHttpHeaders, url: string): boolean {
  const balancer = URL.parse(url)
  const asked = balancer && URL.parse(`${balancer.protocol}//${headers.host}`)
  // Clients of the Kubernetes Service `flags` can also call it `flags.shop.svc`.
  return !!asked && asked.port === balancer.port && `${asked.hostname}.`.startsWith(`${balancer.hostname}.`)
}
