import { nodeTime } from '../../base/node-time.ts'
import type { Caller, Callers } from '../access/callers.ts'
import type { CountedEvaluation, EvaluationMeter } from '../metering/evaluation-meter.ts'
import type { CountedFlag } from '../metering/flag-tally.ts'
import type { ConnectedClients } from '../stream/clients.ts'
import type { ConnectionCuts } from '../transport/http-server.ts'
import type { App } from '../types.ts'

declare module 'fastify' {
  interface FastifyInstance {
    readonly workers: WorkerApi
  }
}

/** The interface of the main thread for evaluation workers (docs/decisions/035). */
export interface WorkerApi {
  /** Returns the holder of a secret that was accepted before. Returns null if it is unknown or has a rate limit. */
  holderOf(secret: string): KeyHolder | null
  /** Adds the counts of a worker since its last call. */
  count(answered: Served): void
  /** Counts the confirmations that clients have sent to a worker. */
  confirm(texts: readonly string[]): void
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
  /** Ids of the used keys, with the wall clock of their last use. */
  readonly keys: readonly (readonly [id: string, lastUsedMs: number])[]
}

export interface ServedEvaluations {
  readonly flag: CountedFlag
  readonly evaluation: CountedEvaluation
  /** The most recent client. */
  readonly userAgent: string | undefined
  readonly times: number
}

interface WorkerDeskDeps {
  readonly callers: Callers | undefined
  readonly meter: Pick<EvaluationMeter, 'add'>
  readonly cuts: ConnectionCuts
  readonly clients: Pick<ConnectedClients, 'answer'>
  readonly countHot: (requests: number, seconds: number) => void
}

const hourMs = 3_600_000

export function allowWorkers(app: App, { callers, meter, cuts, clients, countHot }: WorkerDeskDeps): void {
  app.decorate('workers', {
    holderOf(secret) {
      const nowMs = nodeTime.wallMs()
      const credential = callers?.recall(secret, nowMs)
      // The main thread counts all requests of keys with a limit.
      if (!credential || credential.limit > 0) return null
      const { caller, rank, isConfined, expiresAtMs } = credential
      const untilMs = Math.min(expiresAtMs, (Math.floor(nowMs / hourMs) + 1) * hourMs)
      return { caller, rank, isConfined, untilMs, streamToken: callers?.streamToken(caller, nowMs) }
    },
    count({ requests, seconds, cuts: more, evaluations, keys }) {
      countHot(requests, seconds)
      cuts.tooMany += more.tooMany
      cuts.pipelined += more.pipelined
      for (const { flag, evaluation, ...more } of evaluations) meter.add(flag, evaluation, more)
      for (const [id, usedMs] of keys) callers?.uses.noteUse(id, usedMs)
    },
    confirm(texts) {
      for (const text of texts) clients.answer(text)
    },
  })
}
