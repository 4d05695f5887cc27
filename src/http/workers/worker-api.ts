import { nodeTime } from '../../base/node-time.ts'
import type { Scope } from '../../base/scope.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { AnonymousCount, AnonymousCounter } from '../../counters/metering/anonymous-count.ts'
import type { CountedEvaluation } from '../../counters/metering/enrollment.ts'
import type { EvaluationMeter } from '../../counters/metering/evaluation-meter.ts'
import type { CountedFlag } from '../../counters/metering/flag-tally.ts'
import type { Visitor } from '../../counters/metering/page-subjects.ts'
import type { Weights } from '../../evaluation/compile/serve/split.ts'
import type { Poll } from '../../receipts/client.ts'
import type { ConnectedClients } from '../../receipts/connected-clients.ts'
import type { Caller, Callers } from '../access/callers.ts'
import type { ConnectionCuts } from '../transport/http-server.ts'
import type { App } from '../types.ts'
import type { RelayedStreams } from './relayed-streams.ts'

declare module 'fastify' {
  interface FastifyInstance {
    readonly workers: WorkerApi
  }
}

/** What the main thread offers to evaluation workers (docs/decisions/035). */
export interface WorkerApi {
  readonly streams: Pick<RelayedStreams, 'connect'>
  /** Returns the holder of a key that was accepted before. Returns null if it is unknown or has a rate limit. */
  findKeyHolder(key: PresentedKey): KeyHolder | null
  /** Adds the counts of a worker since its last call. */
  count(answered: Served): void
  /** Counts the confirmations that clients have sent to a worker. */
  confirm(texts: readonly string[]): void
  /** Records the exposures and polls of requests that a worker has answered. */
  record(observations: Observations): void
  /** Returns the result of `peerAgreement`. */
  peerHeaders(): Readonly<Record<string, string>>
}

/** What only the main thread can record, because it applies to the whole node. */
export interface Observations {
  readonly exposures: Exposures[]
  readonly polls: Poll[]
}

/** The variations that one rollout has assigned within a few milliseconds. */
export interface Exposures {
  readonly flag: CountedFlag
  readonly weights: Weights
  readonly nowMs: number
  readonly subjects: [variation: string, subject: string, bucket: number, visitor: Visitor | null][]
}

/** The secret of a key, or the id of a browser key. */
export interface PresentedKey {
  readonly form: 'secret' | 'id'
  readonly text: string
}

export interface KeyHolder {
  readonly caller: Caller
  readonly rank: number
  readonly isConfined: boolean
  /** Wall clock at which the key expires or its stream token changes. */
  readonly untilMs: number
  readonly streamToken: string | undefined
}

export interface Served {
  readonly requests: number
  readonly seconds: number
  readonly cuts: Readonly<ConnectionCuts>
  readonly evaluations: readonly ServedEvaluations[]
  readonly missing: readonly (readonly [flag: CountedFlag, times: number])[]
  /** Requests for environments that no flag names. */
  readonly unnamed: readonly (readonly [scope: Scope, times: number])[]
  readonly ofApps: readonly (readonly [scope: Scope, count: AnonymousCount])[]
  /** Ids of the used keys, with the wall clock of their last use. */
  readonly keys: readonly (readonly [id: string, lastUsedMs: number])[]
}

export interface ServedEvaluations {
  readonly flag: CountedFlag
  readonly counts: readonly (CountedEvaluation & { readonly times: number })[]
  /** The labels of the clients. */
  readonly clients: readonly string[]
}

interface WorkerDeskDeps {
  readonly anonymous: AnonymousCounter
  readonly callers: Callers | undefined
  readonly catalog: Pick<Catalog, 'ruleset'>
  readonly meter: Pick<EvaluationMeter, 'add' | 'countMissing' | 'expose' | 'unnamedEnvironments'>
  readonly cuts: ConnectionCuts
  readonly clients: Pick<ConnectedClients, 'answer' | 'polled'>
  readonly relayedStreams: WorkerApi['streams']
  readonly peerHeaders: WorkerApi['peerHeaders']
  readonly countHot: (requests: number, seconds: number) => void
}

const hourMs = 3_600_000

export function allowWorkers(app: App, deps: WorkerDeskDeps): void {
  const { anonymous, callers, catalog, meter, cuts, clients, countHot, peerHeaders } = deps

  function expose({ flag: { namespace, environment, key }, weights, nowMs, subjects }: Exposures): void {
    const flag = catalog.ruleset.find(namespace, environment, key)
    // The flag can have changed since the worker evaluated it.
    const variations = catalog.ruleset.flag(namespace, key)?.variations ?? {}
    if (!flag || !weights.ranges.every(({ variation }) => Object.hasOwn(variations, variation))) return
    for (const [variation, subject, bucket, visitor] of subjects)
      meter.expose(flag, { variation, weights, subject, bucket }, nowMs, visitor ?? undefined)
  }

  app.decorate('workers', {
    streams: deps.relayedStreams,
    peerHeaders,
    record({ exposures, polls }) {
      for (const ofRollout of exposures) expose(ofRollout)
      for (const poll of polls) clients.polled(poll)
    },
    findKeyHolder({ form, text }) {
      const nowMs = nodeTime.wallMs()
      const credential = form === 'id' ? callers?.recallPage(text, nowMs) : callers?.recall(text, nowMs)
      // The main thread counts all requests of keys with a limit.
      if (!credential || credential.limit > 0) return null
      const { caller, rank, isConfined, expiresAtMs } = credential
      const untilMs = Math.min(expiresAtMs, (Math.floor(nowMs / hourMs) + 1) * hourMs)
      return { caller, rank, isConfined, untilMs, streamToken: callers?.streamToken(caller, nowMs) }
    },
    count({ requests, seconds, cuts: more, evaluations, missing, unnamed, ofApps, keys }) {
      countHot(requests, seconds)
      cuts.tooMany += more.tooMany
      cuts.pipelined += more.pipelined
      for (const served of evaluations) addEvaluations(meter, served)
      for (const [flag, times] of missing) meter.countMissing(flag, times)
      for (const [scope, times] of unnamed) meter.unnamedEnvironments.count(scope, nodeTime.wallMs(), times)
      for (const [scope, count] of ofApps) anonymous.add(scope, count, nodeTime.wallMs())
      for (const [id, usedMs] of keys) callers?.uses.noteUse(id, usedMs)
    },
    confirm(texts) {
      for (const text of texts) clients.answer(text)
    },
  })
}

function addEvaluations(meter: Pick<EvaluationMeter, 'add'>, { flag, counts, clients }: ServedEvaluations): void {
  for (const count of counts) meter.add(flag, count, { times: count.times, userAgent: undefined })
  const [first] = counts
  if (first) for (const userAgent of clients) meter.add(flag, first, { times: 0, userAgent })
}
