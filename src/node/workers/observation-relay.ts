import type { Expose } from '../../counters/metering/enrollment.ts'
import type { Weights } from '../../evaluation/compile/serve/split.ts'
import type { CompiledFlag } from '../../evaluation/ruleset/ruleset.ts'
import type { Exposures, Observations } from '../../http/workers/worker-api.ts'
import type { Poll } from '../../receipts/client.ts'

/** Observations are batched because waking the main thread costs more than an evaluation. */
const waitMs = 10

/** Collects the exposures and polls of a worker, and sends them to the main thread in batches. */
export class ObservationRelay {
  readonly #send: (json: string) => void
  #batch: Observations | undefined
  /** The exposures of the batch. Environments can share the weights of a flag. */
  readonly #exposures = new Map<CompiledFlag, Map<Weights, Exposures>>()

  /** `send` receives the observations as JSON, which threads exchange faster than objects. */
  constructor(send: (json: string) => void) {
    this.#send = send
  }

  readonly expose: Expose = (flag, { variation, weights, subject, bucket }, nowMs, visitor) => {
    const rollouts = this.#exposures.getOrInsertComputed(flag, () => new Map())
    const { subjects } = rollouts.getOrInsertComputed(weights, () => {
      const { namespace, environment, key } = flag
      const exposures = { flag: { namespace, environment, key }, weights, nowMs, subjects: [] }
      this.#openBatch().exposures.push(exposures)
      return exposures
    })
    subjects.push([variation, subject, bucket, visitor ?? null])
  }

  readonly polled = (poll: Poll): void => {
    this.#openBatch().polls.push(poll)
  }

  flush(): void {
    if (this.#batch) this.#send(JSON.stringify(this.#batch))
    this.#batch = undefined
    this.#exposures.clear()
  }

  #openBatch(): Observations {
    if (!this.#batch) setTimeout(() => this.flush(), waitMs)
    this.#batch ??= { exposures: [], polls: [] }
    return this.#batch
  }
}
