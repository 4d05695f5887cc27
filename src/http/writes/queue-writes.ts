import type { FastifyReply, FastifyRequest, onRequestHookHandler } from 'fastify'
import { waitsForMetrics } from '../../authoring/releases/metric-guards.ts'
import { FlagsError } from '../../base/errors.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { Arrival } from '../../catalog/writes/arrivals.ts'
import type { WriteApproval, WriteRequest } from '../../catalog/writes/write-options.ts'
import type { WriteWork } from '../../catalog/writes/write-queue.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { parseOverrideKey } from '../../evaluation/model/override-keys.ts'
import { identifyActor, requireRole } from '../access/guard.ts'
import { addWarning } from '../add-warning.ts'
import { noteFeature } from '../earlier-members.ts'
import { checkAdmission, mustUseOtherNode } from '../reject-while-behind.ts'
import type { WriteQuery } from '../schemas.ts'
import { parseVersionHeader } from '../server/etag.ts'
import { allowRetry, noteStored } from '../server/safe-retries.ts'
import type { AppDeps } from '../shared-deps.ts'
import type { App } from '../types.ts'
import { noteChanges } from './changed-environments.ts'
import { checkDeadline, parseUnseen } from './delayed-writes.ts'
import { hasMissedPeers, noteWrite } from './replication-warnings.ts'

/** What a route reads from its body instead of the query. */
interface BodyDetails extends Pick<WriteRequest, 'reason' | 'environment'> {
  readonly dryRun?: boolean | undefined
  /** Default: `change`. */
  readonly kind?: WriteRequest['kind']
}

type Query = Partial<WriteQuery> & BodyDetails & Pick<WriteRequest, 'hold'>

declare module 'fastify' {
  interface FastifyReply {
    /** Runs `catalog.write` for the caller. Read everything that the write depends on inside `work`. */
    runWrite<Result>(work: WriteWork<Result>, details?: BodyDetails): Promise<Result>
    /**
     * A switch-off takes no turn, so it finds a partition only after it is stored. If this node then leaves the load
     * balancer, applications would never see it. Throws NOT_READY in that case, so that another node gets it too.
     */
    checkSwitchOffIsServed(): Promise<void>
  }
}

/** By the raw request, which stays the same if it has to wait for the complete API. */
const arrivals = new WeakMap<FastifyRequest['raw'], Arrival>()

export function noteArrival({ raw }: FastifyRequest, catalog: Pick<Catalog, 'arrive'>): void {
  arrivals.set(raw, catalog.arrive())
}

/** Adds `reply.runWrite`, through which all routes write. Covers the routes that are registered later. */
export function queueWrites(app: App, deps: Pick<AppDeps, 'catalog' | 'node' | 'settings'>): void {
  const { catalog, node } = deps
  const arrive: onRequestHookHandler = (request, _reply, done) => {
    // A caller that waits for a version has already seen the stops that come with it, so it arrives after that wait.
    if (!arrivals.has(request.raw) || request.headers['flags-min-version']) noteArrival(request, catalog)
    done()
  }

  app.addHook('onRoute', (route) => {
    if (route.config?.access?.role !== 'write') return
    route.onRequest = [...[route.onRequest ?? []].flat(), arrive]
    route.preHandler = [...[route.preHandler ?? []].flat(), arrive]
  })

  app.decorateReply('checkSwitchOffIsServed', async function checkSwitchOffIsServed(this: FastifyReply) {
    if (!hasMissedPeers(this.request)) return
    await node.checkPartition()
    if (!node.isolated() || !mustUseOtherNode(this.request, deps)) return
    allowRetry(this.request)
    checkAdmission(this.request, deps)
  })

  app.decorateReply('runWrite', async function runWrite<
    Result,
  >(this: FastifyReply, work: WriteWork<Result>, details: BodyDetails = {}) {
    const { request } = this
    checkDeadline(this)
    const written = await catalog.write(
      { ...describeWrite(this, details), arrival: arrivals.get(request.raw) },
      async (options) => {
        if (options.slot.fence?.isUnanimous === false) await node.checkPartition()
        // While the write was waiting, the node can have degraded, or the key can have lost its rights.
        checkAdmission(request, deps)
        request.checkAccessAgain?.()
        const approval = resolveApproval(request, (request.query as Query).emergency, options.reason)
        const result = await work({ ...options, permissions: request.permissions, approval })
        noteChanges(request, options.slot.changes)
        if (options.slot.changes.some(({ kind, key, after }) => kind === 'segment' && after && parseOverrideKey(key)))
          noteFeature(request, 'overrides')
        if (
          options.slot.changes.some(
            ({ kind, after }) => kind === 'flag' && after && waitsForMetrics(after as FlagDefinition),
          )
        )
          noteFeature(request, 'metricGuards')
        return result
      },
    )
    if (details.kind === 'switch-off') await this.checkSwitchOffIsServed()
    return written
  })
}

/** Throws MALFORMED. */
function describeWrite(reply: FastifyReply, details: BodyDetails): WriteRequest {
  const { request } = reply
  const query = request.query as Query
  const { ack, timeoutMs, hold, propose } = query
  const { reason = query.reason, environment = query.environment, kind = 'change' } = details
  const dryRun = details.dryRun || query.dryRun
  const ifNoneMatch = request.headers['if-none-match']
  if (ifNoneMatch !== undefined && ifNoneMatch !== '*')
    throw new FlagsError('MALFORMED', 'Writes support only If-None-Match: *, not versions.')
  const stopId = kind === 'switch-off' ? request.headers['flags-stop-id']?.toString() : undefined
  if (hold) noteFeature(request, 'stops')
  return {
    ...describeCaller(reply),
    kind: dryRun ? 'preview' : kind,
    environment,
    reason,
    hold,
    propose,
    ifMatch: parseVersionHeader(request.headers['if-match'], 'If-Match'),
    ifNoneMatch,
    isUnseen: parseUnseen(request),
    stopId,
    checkDeadline: stopId ? () => checkDeadline(reply) : undefined,
    ack: { ack, timeoutMs, ...noteWrite(request), onStored: () => noteStored(request) },
  }
}

export function describeCaller(reply: FastifyReply): Omit<WriteRequest, 'kind'> {
  const { request } = reply
  return {
    actor: identifyActor(request),
    permissions: request.permissions,
    approval: resolveApproval(request),
    requestId: request.id,
    onRenamed: (former, key) => addWarning(reply, `${former} was renamed, so the change applies to ${key}`),
  }
}

/** Returns why the caller can change protected environments without approval. Throws INVALID and FORBIDDEN. */
function resolveApproval(request: FastifyRequest, emergency = false, reason = ''): WriteApproval | undefined {
  if (!emergency) return request.caller?.reviewed ? { because: 'reviewed' } : undefined
  requireRole(request, 'admin', 'An emergency change')
  if (reason.trim() !== '') return { because: 'emergency' }
  const faults = [{ path: 'query.reason', message: 'is required for an emergency change' }]
  throw new FlagsError('INVALID', 'An emergency change requires a reason. Nothing was changed.', { faults })
}
