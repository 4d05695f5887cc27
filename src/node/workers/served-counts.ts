import type { Scope } from '../../base/scope.ts'
import {
  type AnonymousCount,
  type AnonymousCounter,
  addCount,
  noRequests,
} from '../../counters/metering/anonymous-count.ts'
import { BufferedCounts } from '../../counters/metering/buffered-counts.ts'
import type { CountedEvaluation, Enrollment } from '../../counters/metering/enrollment.ts'
import { createEvaluationRecorder, type EvaluationMeter } from '../../counters/metering/evaluation-meter.ts'
import { toTallyKey } from '../../counters/metering/flag-tallies.ts'
import type { CountedFlag } from '../../counters/metering/flag-tally.ts'
import { RecentClients } from '../../counters/metering/recent-clients.ts'
import type { ConnectionCuts } from '../../http/transport/http-server.ts'
import type { Served } from '../../http/workers/worker-api.ts'

interface FlagCounts {
  readonly counts: (CountedEvaluation & { times: number })[]
  readonly clients: RecentClients
}

/** Evaluations of a worker since its last report. */
export class ServedCounts {
  readonly cuts: ConnectionCuts = { tooMany: 0, pipelined: 0, unread: 0 }
  readonly count: EvaluationMeter['count']
  readonly countAll: EvaluationMeter['countAll']
  readonly enroll: Enrollment['enroll']
  readonly enrollAll: Enrollment['enrollAll']
  readonly #evaluations = new Map<CountedFlag, FlagCounts>()
  readonly #missing = new Map<string, [CountedFlag, number]>()
  readonly #unnamed = new Map<string, [Scope, number]>()
  readonly #ofApps = new Map<string, [Scope, AnonymousCount]>()
  #requests = 0
  #seconds = 0

  constructor({ enroll, enrollAll }: Enrollment) {
    this.enroll = enroll
    this.enrollAll = enrollAll
    this.count = createEvaluationRecorder(this.#add, enroll)
    this.countAll = (counts, numbers, request) => {
      this.#buffered.count(counts, numbers, request.userAgent)
      enrollAll(counts, numbers, request)
    }
  }

  readonly request = (seconds: number): void => {
    this.#requests++
    this.#seconds += seconds
  }

  countMissing(flag: CountedFlag): void {
    this.#missing.getOrInsert(toTallyKey(flag), [flag, 0])[1]++
  }

  readonly unnamedEnvironments = {
    count: (scope: Scope): void => {
      this.#unnamed.getOrInsert(toTallyKey({ ...scope, key: '' }), [scope, 0])[1]++
    },
  }

  readonly anonymous: AnonymousCounter = {
    add: (scope, count) =>
      addCount(this.#ofApps.getOrInsert(toTallyKey({ ...scope, key: '' }), [scope, noRequests()])[1], count),
  }

  readonly #add: EvaluationMeter['add'] = (flag, { variation, reason }, { times, userAgent }) => {
    const { counts, clients } = this.#evaluations.getOrInsertComputed(flag, noCounts)
    clients.add(userAgent)
    const count = counts.find((one) => one.variation === variation && one.reason === reason)
    if (count) count.times += times
    else counts.push({ variation, reason, times })
  }

  readonly #buffered = new BufferedCounts(this.#add)

  /** Returns undefined if there were none. */
  drain(): Omit<Served, 'keys'> | undefined {
    this.#buffered.flush()
    const cuts = { ...this.cuts }
    if (this.#requests + cuts.tooMany + cuts.pipelined === 0) return undefined
    const evaluations = Array.from(this.#evaluations, ([{ namespace, environment, key }, { counts, clients }]) => ({
      flag: { namespace, environment, key },
      counts,
      clients: clients.drain(),
    }))
    const missing = [...this.#missing.values()]
    const unnamed = [...this.#unnamed.values()]
    const ofApps = [...this.#ofApps.values()]
    const answered = { requests: this.#requests, seconds: this.#seconds, cuts, evaluations, missing, unnamed, ofApps }
    Object.assign(this.cuts, { tooMany: 0, pipelined: 0, unread: 0 })
    for (const counts of [this.#evaluations, this.#missing, this.#unnamed, this.#ofApps]) counts.clear()
    this.#requests = 0
    this.#seconds = 0
    return answered
  }
}

function noCounts(): FlagCounts {
  return { counts: [], clients: new RecentClients() }
}
