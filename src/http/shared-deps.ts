import { randomInt } from 'node:crypto'
import type { FastifyInstance, FastifyRequest } from 'fastify'
import type { Logger } from 'pino'
import manifest from '../../package.json' with { type: 'json' }
import { leveledFeatures } from '../base/feature-level.ts'
import { nodeTime } from '../base/node-time.ts'
import { mapInSteps } from '../base/pauses/steps.ts'
import { yieldEvery } from '../base/pauses/yield-every.ts'
import { createWarningCollector } from '../catalog/warnings/change-warnings.ts'
import type { EvaluationCounter } from '../counters/evaluations/evaluation-counter.ts'
import { AnonymousRequests } from '../counters/metering/anonymous-requests.ts'
import { createEvaluationMeter } from '../counters/metering/evaluation-meter.ts'
import type { OutcomeObserver } from '../counters/outcome-observer.ts'
import { ClientPeers } from '../receipts/client-peers.ts'
import { ConnectedClients } from '../receipts/connected-clients.ts'
import { FlagTimes } from '../receipts/flag-times.ts'
import { buildLocalReceipt } from '../receipts/receipt.ts'
import { SdkUses } from '../translation/sdk-uses.ts'
import { dependentSdkWarnings, sdkWarnings } from '../translation/sdk-warnings.ts'
import { createTranslations } from '../translation/translations.ts'
import { type Callers, createCallers, type DefaultRateLimit } from './access/callers.ts'
import { createLogins } from './access/logins.ts'
import { createFreshness } from './evaluation/freshness.ts'
import { ReportedSequences } from './evaluation/repeated-reports.ts'
import type { TraceFastRequest } from './fast-path/fast-router.ts'
import { Updates } from './follow/updates.ts'
import { createRegistry } from './metrics.ts'
import { createNeighborHeaders } from './neighbors.ts'
import { listLiveNodes } from './other-nodes.ts'
import { peerAgreement } from './peer-agreement.ts'
import { mustUseOtherNode } from './reject-while-behind.ts'
import { createCorsHeaders } from './server/allow-browsers.ts'
import type { ErrorLog } from './server/error-log.ts'
import { createReadQueues } from './server/read-queues.ts'
import { createResponseCache } from './server/response-cache.ts'
import type { NodeApi, RouteServices } from './services.ts'
import { ChangeRounds } from './stream/change-rounds.ts'
import { createFrames } from './stream/frames.ts'
import { PeerProgress } from './stream/peer-progress.ts'
import { trackRecentChanges } from './stream/recent-changes.ts'
import { createEventStreams } from './stream/sse.ts'
import { createBudgets } from './transport/budgets.ts'
import { ClientAddresses } from './transport/client-addresses.ts'
import type { ConnectionCuts } from './transport/http-server.ts'
import { type HttpSettings, isBehindWorkers } from './transport/limits.ts'
import { computeLimits, memoryBytes } from './transport/memory.ts'
import { RelayedStreams } from './workers/relayed-streams.ts'

export interface AppDeps extends NodeApi {
  readonly logger: Logger
  /** Receives the evaluation counts for the mesh. */
  readonly evaluations: Pick<EvaluationCounter, 'feedFrom'>
  /** Traces every route that is registered after it. */
  readonly instrument?: (app: FastifyInstance) => Promise<void>
  /** Traces the requests on the fast path. Without it, `instrument` disables that path. */
  readonly traceFastRequest?: TraceFastRequest
  /** Requests missing records from the peers soon, because a client has seen a newer version. */
  readonly requestSync: () => void
}

const noObserver: OutcomeObserver = {
  served: () => undefined,
  track: (batch) => mapInSteps(batch, () => 'unknownEvent'),
  countSteps: () => 0,
}

const { version } = manifest

/** The dependencies that all routes share, except for the route list itself. */
export interface SharedDeps extends Omit<RouteServices, 'routes'> {
  readonly relayedStreams: RelayedStreams
  /** Ends the open streams and stops following the catalog. */
  stop(): void
}

export function createSharedDeps(
  deps: AppDeps,
  { logError, cuts }: { readonly logError: ErrorLog; readonly cuts: ConnectionCuts },
): SharedDeps {
  const { catalog, features, node, settings, logger, requestSync } = deps
  const outcomes = features.find(({ observer }) => observer)?.observer ?? noObserver
  const meter = createEvaluationMeter({
    hashSeed: randomInt(2 ** 31),
    outcomes,
    events: deps.events,
    exists: (namespace, key) => catalog.ruleset.flag(namespace, key) !== undefined,
    ruleset: catalog.ruleset,
  })
  const counted = { meter, reports: new ReportedSequences(deps.claim) }
  deps.evaluations.feedFrom(meter.drain, ({ flag: key, ...scope }) => meter.isDeleted({ ...scope, key }))
  const budgets = createBudgets()
  const relayedStreams = new RelayedStreams()
  const { openSink } = relayedStreams
  const streams = createEventStreams({ byKey: budgets.streams, byAddress: budgets.addresses, logger, openSink })
  const registry = createRegistry({ ...deps, ...counted, streams, budgets, cuts })
  for (const feature of features) feature.metrics?.(registry)
  const recent = trackRecentChanges(catalog)
  const freshness = createFreshness({ catalog, recent, requestSync })
  const flagTimes = new FlagTimes(catalog)
  const peerProgress = new PeerProgress({ catalog, node, onProgress: () => changes.notify() })
  // Its readers use the three listeners above, so these must receive each change first.
  const changes = new ChangeRounds(catalog)
  node.onStale(() => {
    streams.review()
    changes.notify()
  })
  const clients = new ConnectedClients(() => changes.notify(), createClientPeers(deps))
  const reachParts = { catalog, census: deps.census, clients, flagTimes }
  deps.census?.feedFrom(() => clients.groups())
  const callers = setUpCallers(deps)
  if (callers) deps.keyUses.feedFrom(() => callers.uses.lastUses())
  const formats = features.flatMap(({ sdkFormat }) => sdkFormat ?? [])
  const limits = computeLimits(memoryBytes())
  const translations = createTranslations(catalog.ruleset, formats, limits.translatedFlags)
  const sdkUses = new SdkUses(deps.keyUses, translations, catalog.ruleset)
  const anonymous = new AnonymousRequests(() => nodeTime.wallMs())
  const stopReviewing = catalog.keys.onChange(() => streams.review())
  return {
    ...deps,
    ...counted,
    outcomes,
    addresses: new ClientAddresses(settings.trustedProxies ?? [], isBehindWorkers(settings)),
    budgets,
    reads: createReadQueues(),
    callers,
    changes,
    clients,
    reachHere: (question) => buildLocalReceipt(question, reachParts),
    documents: createResponseCache(budgets.documents, limits.documents),
    frames: createFrames(catalog, recent),
    freshness,
    updates: new Updates({ catalog, node, recent, freshness }),
    logError,
    nodes: createNeighborHeaders(node),
    peerHeaders: () => peerAgreement(node),
    peerProgress,
    recent,
    registry,
    relayedStreams,
    streams,
    streamToken: (caller) => (caller ? callers?.streamToken(caller, nodeTime.wallMs()) : undefined),
    sdkUses,
    anonymous,
    translations,
    warningCollector: createWarningCollector({
      ruleset: catalog.ruleset,
      wallMs: () => nodeTime.wallMs(),
      yieldEvery,
      ofFeatures: features.flatMap(({ warnings }) => warnings ?? []),
      ofClients: (flag, permissions, result, former) => [
        ...sdkWarnings(sdkUses.connected(flag.namespace, permissions), flag, result, former),
        ...anonymous.findWarnings(flag, permissions),
      ],
      *ofUnwritten(write, permissions) {
        const warnings = [...(yield* dependentSdkWarnings(sdkUses, write, permissions))]
        for (const { dependentWarnings } of features)
          if (dependentWarnings) warnings.push(...(yield* dependentWarnings(write, permissions)))
        return warnings
      },
    }),
    version,
    isAdmitted: admission(callers, deps),
    headersForPages: createCorsHeaders(settings.corsOrigins ?? ['*']),
    keyed: callers !== undefined,
    rateLimitPerMinute: settings.rateLimitPerMinute ?? 0,
    stop() {
      stopReviewing()
      streams.close()
      changes.stop()
      peerProgress.stop()
      reachParts.flagTimes.stop()
      recent.stop()
    },
  }
}

function createClientPeers({ node, askNode }: AppDeps): ClientPeers {
  const { level } = leveledFeatures.sharedClients
  return new ClientPeers({
    peers: () => listLiveNodes(node).filter(({ featureLevel }) => (featureLevel ?? level) >= level),
    ask: async (address, question) => askNode?.(address, question),
  })
}

/** Returns undefined without an admin key, which means that the node is open. */
function setUpCallers({ catalog, features, settings }: AppDeps): Callers | undefined {
  const { adminKey, adminRateLimitPerMinute = 0 } = settings
  if (adminKey === undefined) return undefined
  return createCallers({
    adminKey,
    keys: catalog.keys,
    logins: createLogins(adminKey, settings),
    authenticator: features.find(({ authenticator }) => authenticator)?.authenticator,
    getDefaultRateLimit: createDefaultRateLimit(settings),
    adminRateLimitPerMinute,
  })
}

function createDefaultRateLimit({
  rateLimitPerMinute = 0,
  evaluateRateLimitPerMinute = 0,
}: HttpSettings): DefaultRateLimit {
  return (role) => (role === 'evaluate' ? evaluateRateLimitPerMinute : rateLimitPerMinute)
}

/** Returns a check for open streams: see `isAdmitted`. Each check counts as a use of the key. */
function admission(callers: Callers | undefined, deps: AppDeps) {
  return (request: FastifyRequest): boolean => {
    if (mustUseOtherNode(request, deps)) return false
    const { caller } = request
    if (caller === null || callers === undefined) return true
    callers.uses.noteUse(caller.id, nodeTime.wallMs())
    return callers.isInForce(caller, nodeTime.wallMs())
  }
}
