import type { FileHandle } from 'node:fs/promises'
import type { Registry } from '@prometheus-io/client'
import type { FastifyReply, FastifyRequest } from 'fastify'
import type { Logger } from 'pino'
import type { Scope } from '../base/scope.ts'
import type { Catalog } from '../catalog/ports.ts'
import type { Warn, WarningCollector, WarnOfDependents } from '../catalog/warnings/change-warnings.ts'
import type { ClientCensus } from '../counters/client-census.ts'
import type { KeyUses } from '../counters/key-uses.ts'
import type { AnonymousRequests } from '../counters/metering/anonymous-requests.ts'
import type { EvaluationMeter } from '../counters/metering/evaluation-meter.ts'
import type { OutcomeObserver } from '../counters/outcome-observer.ts'
import type { Flag, FlagDefinition } from '../evaluation/model/model.ts'
import type { ConnectedClients } from '../receipts/connected-clients.ts'
import type { ReceiptQuestion } from '../receipts/receipt.ts'
import type { NodeReceipt } from '../schemas/receipt.ts'
import type { RestoreReport } from '../schemas/restore.ts'
import type { SdkFormat } from '../translation/sdk-format.ts'
import type { SdkUses } from '../translation/sdk-uses.ts'
import type { Translations } from '../translation/translations.ts'
import type { Authenticator, Caller } from './access/authenticator.ts'
import type { Callers } from './access/callers.ts'
import type { Freshness } from './evaluation/freshness.ts'
import type { Claim, ReportedSequences } from './evaluation/repeated-reports.ts'
import type { Updates } from './follow/updates.ts'
import type { NodeHeaders } from './neighbors.ts'
import type { CollectedRoute } from './openapi/route-collector.ts'
import type { EventSink, NodeView } from './ports.ts'
import type { CorsHeaders } from './server/allow-browsers.ts'
import type { ErrorLog } from './server/error-log.ts'
import type { FrameSender } from './server/read-frame.ts'
import type { ReadQueues } from './server/read-queues.ts'
import type { ResponseCache } from './server/response-cache.ts'
import type { ChangeRounds } from './stream/change-rounds.ts'
import type { Frames } from './stream/frames.ts'
import type { PeerProgress } from './stream/peer-progress.ts'
import type { RecentChanges } from './stream/recent-changes.ts'
import type { EventStreams } from './stream/sse.ts'
import type { Budgets } from './transport/budgets.ts'
import type { ClientAddresses } from './transport/client-addresses.ts'
import type { HttpSettings } from './transport/limits.ts'
import type { App } from './types.ts'

/** A Fastify plugin. */
export type Routes = (app: App, services: RouteServices) => void | Promise<void>

/** Sends the flags of one namespace and environment in a vendor's format. */
export type SendExport = (request: FastifyRequest, reply: FastifyReply) => Promise<FastifyReply>

/**
 * What a feature adds to the HTTP API. Except for `browserRoutes`, routes are registered when one is first requested.
 */
export interface HttpFeature {
  /** Routes for people and their tools. They have security headers for browsers. */
  readonly routes?: Routes
  /** Adds hooks or an error handler to the routes for people, both of the core and of all features. */
  readonly beforeRoutes?: Routes
  /**
   * Routes that clients call from pages of any origin, by their prefix. They exist from the start, and are added a
   * second time with the others, so they must keep their state in the feature.
   */
  readonly browserRoutes?: Readonly<Record<string, Routes>>
  /** Routes for the SDKs of another server, in a scope of their own. */
  readonly sdkRoutes?: Routes
  /** Writes warn of flags that this format cannot express. */
  readonly sdkFormat?: SdkFormat
  /** Returns the handler of `GET /export?format=NAME` for the name of `sdkFormat`. */
  readonly sdkExport?: (services: RouteServices) => SendExport
  /** Only one feature can have it. */
  readonly authenticator?: Authenticator | undefined
  /** Only one feature can have it. */
  readonly observer?: OutcomeObserver
  /** Returns warnings about a flag after a write, a dry run or a proposal. */
  readonly warnings?: Warn<FlagDefinition>
  /** Returns warnings about the applications that depend on what a write changes. */
  readonly dependentWarnings?: WarnOfDependents
  /** Returns problems for `GET /mesh`, about the namespaces and environments that the caller sees. */
  hints?(isInView: (scope: Scope) => boolean): Promise<readonly string[]>
  /** Returns what an overdue release step is waiting for, for `GET /status`. */
  explainDelay?(flag: Flag, environment: string, nowMs: number): readonly string[]
  /** Adds metrics to `GET /metrics`. */
  metrics?(registry: Registry): void
}

/** Restores the file that `saveTo` writes, and resolves when all live nodes serve it. */
export type RestoreUpload = (
  saveTo: (path: string) => Promise<void>,
  runWrite: FastifyReply['runWrite'],
  options: { readonly isClone: boolean | undefined },
) => Promise<RestoreReport & { readonly warning: string | undefined }>

/** What the node provides to the HTTP API. */
export interface NodeApi {
  readonly catalog: Catalog
  readonly features: readonly HttpFeature[]
  readonly node: NodeView
  readonly settings: HttpSettings
  /** Records when each key was last used. */
  readonly keyUses: KeyUses
  /** Receives individual evaluations and outcomes. */
  readonly events?: EventSink | undefined
  /**
   * Determines whether this node is the first in the mesh to accept a name with this number or a greater one. Clients
   * without a response send their batch again, to any node.
   */
  readonly claim: Claim
  /** Remembers the number of clients beyond the end of a node. */
  readonly census?:
    | Pick<ClientCensus, 'beforeStart' | 'feedFrom' | 'ofStopped' | 'hasFinalCensus' | 'listCrashed' | 'listGroups'>
    | undefined
  /** Copies the database, with everything that the node serves. Missing if it stores nothing. */
  readonly backUp?: (() => Promise<FileHandle>) | undefined
  /** Missing if the node stores nothing. */
  readonly restore?: RestoreUpload | undefined
  /** Asks another node. Resolves with undefined if it does not answer. */
  readonly askNode?: ((address: string, question: object) => Promise<unknown>) | undefined
  /** Returns the package of a client. By default, a checkout packs it and others read the packed file. */
  readonly readClientPackage?: ((file: string) => Promise<Buffer>) | undefined
  /**
   * Processes a frame from a peer. Returns false if the frame does not come from this mesh. Such frames are counted and
   * dropped.
   */
  readonly receiveBulk: (body: Buffer) => boolean
  /**
   * Returns the claimed sender from the first bytes of a frame, null if it is not in this mesh, or undefined if more
   * bytes are needed.
   */
  readonly identifyBulkSender: (beginning: Buffer) => FrameSender | null | undefined
}

/** What routes can use. Each route picks the services that it needs. */
export interface RouteServices extends NodeApi {
  readonly logger: Pick<Logger, 'info' | 'warn'>
  readonly logError: ErrorLog
  /** The program version. */
  readonly version: string
  /** All routes of the node. Complete once the server listens. */
  readonly routes: readonly CollectedRoute[]
  readonly registry: Registry

  /** The source of `request.ip`. */
  readonly addresses: ClientAddresses
  /** undefined if the node is open. */
  readonly callers: Callers | undefined
  /** True if requests need a key. */
  readonly keyed: boolean
  /** Requests per minute for keys without a limit of their own. 0 means no limit. */
  readonly rateLimitPerMinute: number
  /** True while the key of the request is valid, and the node is not too far behind to serve it. */
  readonly isAdmitted: (request: FastifyRequest) => boolean
  /** Returns the result of `peerAgreement`. */
  readonly peerHeaders: () => Readonly<Record<string, string>>
  /** Returns the token for the URL of the event stream, where clients cannot send a key. Undefined on an open node. */
  readonly streamToken: (caller: Caller | null) => string | undefined
  readonly headersForPages: CorsHeaders

  readonly meter: EvaluationMeter
  readonly outcomes: OutcomeObserver
  readonly reports: ReportedSequences

  readonly freshness: Freshness
  /** See neighbors.ts. */
  readonly nodes: () => NodeHeaders
  readonly recent: RecentChanges
  readonly changes: ChangeRounds
  readonly peerProgress: PeerProgress
  readonly frames: Frames
  readonly updates: Updates
  readonly streams: EventStreams
  /** The clients that keep flags in memory. */
  readonly clients: ConnectedClients
  /** Returns whether this node and its clients have a version of a flag. */
  readonly reachHere: (question: ReceiptQuestion) => Promise<NodeReceipt>
  readonly translations: Translations
  readonly sdkUses: SdkUses
  readonly anonymous: AnonymousRequests
  readonly warningCollector: WarningCollector
  readonly documents: ResponseCache
  readonly budgets: Budgets
  readonly reads: ReadQueues
}
