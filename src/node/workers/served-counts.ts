import type { Served, ServedEvaluations } from '../../http/fast-path/worker-api.ts'
import { BufferedCounts, type ResultCounts } from '../../http/metering/buffered-counts.ts'
import type { CountedEvaluation, EvaluationMeter, EvaluationRequest } from '../../http/metering/evaluation-meter.ts'
import type { CountedFlag } from '../../http/metering/flag-tally.ts'
import type { ConnectionCuts } from '../../http/transport/http-server.ts'

type Count = { -readonly [Name in keyof ServedEvaluations]: ServedEvaluations[Name] }

/** Evaluations of a worker since its last report. */
export class ServedCounts {
  readonly cuts: ConnectionCuts = { tooMany: 0, pipelined: 0, unread: 0 }
  readonly #evaluations = new Map<CountedFlag, Count[]>()
  #requests = 0
  #seconds = 0

  request = (seconds: number): void => {
    this.#requests++
    this.#seconds += seconds
  }

  count = (flag: CountedFlag, evaluation: CountedEvaluation, { userAgent }: EvaluationRequest): void =>
    this.#add(flag, evaluation, { times: 1, userAgent })

  countAll = (counts: ResultCounts, numbers: Int32Array, { userAgent }: EvaluationRequest): void => {
    this.#untold.count(counts, numbers, userAgent)
  }

  readonly #add: EvaluationMeter['add'] = (flag, { variation, reason }, { times, userAgent }) => {
    const counts = this.#evaluations.get(flag) ?? []
    if (counts.length === 0) this.#evaluations.set(flag, counts)
    let count = counts.find(({ evaluation }) => evaluation.variation === variation && evaluation.reason === reason)
    if (!count) {
      const { namespace, environment, key } = flag
      count = { flag: { namespace, environment, key }, evaluation: { variation, reason }, userAgent, times: 0 }
      counts.push(count)
    }
    count.times += times
    count.userAgent = userAgent
  }

  readonly #untold = new BufferedCounts(this.#add)

  /** Returns undefined if there were none. */
  drain(): Omit<Served, 'keys'> | undefined {
    this.#untold.tell()
    const cuts = { ...this.cuts }
    const evaluations = [...this.#evaluations.values()].flat()
    const answered = { requests: this.#requests, seconds: this.#seconds, cuts, evaluations }
    if (answered.requests + cuts.tooMany + cuts.pipelined === 0) return undefined
    Object.assign(this.cuts, { tooMany: 0, pipelined: 0, unread: 0 })
    this.#evaluations.clear()
    this.#requests = 0
    this.#seconds = 0
    return answered
  }
}
