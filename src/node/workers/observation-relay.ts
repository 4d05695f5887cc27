import type { Exposures, Observation } from '../../http/fast-path/worker-api.ts'
import { type EvaluationMeter, type EvaluationRequest, isExposure } from '../../http/metering/evaluation-meter.ts'
import type { ConnectedClients } from '../../http/stream/clients.ts'

/** Milliseconds for which observations wait. Waking the main thread takes longer than an evaluation. */
const waitMs = 10

/** Collects the exposures and polls of a worker, and sends them to the main thread in batches. */
export class ObservationRelay {
  readonly #send: (json: string) => void
  readonly #waiting: Observation[] = []
  /** The request of the last exposure. Its flags share one copy of the context. */
  #last: { readonly request: EvaluationRequest; readonly exposures: Exposures } | undefined

  /** `send` receives a list of observations as JSON, which threads exchange faster than objects. */
  constructor(send: (json: string) => void) {
    this.#send = send
  }

  readonly enroll: EvaluationMeter['enroll'] = (flag, evaluation, request) => {
    if (!isExposure(flag, evaluation, request)) return
    if (this.#last?.request !== request) {
      const [{ namespace, environment }, { context, nowMs, trust }] = [flag, request]
      const exposures = { scope: { namespace, environment }, request: { context, nowMs, trust }, served: [] }
      this.#last = { request, exposures }
      this.#add(exposures)
    }
    this.#last.exposures.served.push([flag.key, evaluation.variation])
  }

  readonly polled: ConnectedClients['polled'] = ({ caller, ...contact }, poll) => {
    this.#add({ poll: [{ ...contact, caller: caller && { id: caller.id, name: caller.name } }, poll] })
  }

  flush(): void {
    this.#last = undefined
    if (this.#waiting.length > 0) this.#send(JSON.stringify(this.#waiting.splice(0)))
  }

  #add(observation: Observation): void {
    if (this.#waiting.push(observation) === 1) setTimeout(() => this.flush(), waitMs)
  }
}
