import { type NodeApi, retryMsMax, toResponseError } from '../connection/node-api.ts'
import { parseObject } from '../connection/response-body.ts'
import { FlagsClientError, toClientError } from '../errors.ts'

/** A report as an object or as JSON. */
export type Report = object | string

export interface OutboxDeps {
  /** Returns the next report, or undefined if there is none. */
  readonly next: () => Report | undefined
  /** Called after each confirmation. */
  readonly onDone?: () => void
  readonly onDelay: (failure: FlagsClientError) => void
  /** Receives the reason if a node rejects the content of a report. */
  readonly onRejected: (reason: FlagsClientError) => void
}

/** Sends reports to one route in order, retrying each until a node accepts it. */
export class Outbox {
  readonly #path: string
  readonly #deps: OutboxDeps
  /** Reports without confirmation, the oldest first. The first one can be in transit. */
  readonly reports: Report[] = []
  /** Why the first report is still waiting. */
  failure: FlagsClientError | undefined
  #failures = 0
  #restsUntilMs = 0

  constructor(path: string, deps: OutboxDeps) {
    this.#path = path
    this.#deps = deps
  }

  /** Adds reports to `reports` until there are `most`, and returns them. */
  fill(most: number): readonly Report[] {
    for (let report: Report | undefined; this.reports.length < most; this.reports.push(report)) {
      report = this.#deps.next()
      if (!report) break
    }
    return this.reports
  }

  /**
   * Sends all reports. After a failure, the next call continues, after a delay that doubles each time and starts with
   * `everyMs`. `isUrgent` skips the delay. Resolves with the failure, if any.
   */
  async send(
    api: NodeApi,
    node: string,
    { everyMs, isUrgent }: { readonly everyMs: number; readonly isUrgent: boolean },
  ): Promise<FlagsClientError | undefined> {
    if (!isUrgent && Date.now() < this.#restsUntilMs) return undefined
    const { onDone, onDelay, onRejected } = this.#deps
    try {
      for (let [report] = this.fill(1); report; [report] = this.fill(1)) {
        const rejection = await deliver(api, node, this.#path, report)
        this.reports.shift()
        this.#failures = 0
        this.failure = undefined
        onDone?.()
        if (rejection) onRejected(new FlagsClientError('DROPPED', rejection))
      }
      return undefined
    } catch (error) {
      const failure = toClientError(error, '')
      const { retryAfterMs = everyMs * 2 ** this.#failures++ } = failure
      this.#restsUntilMs = Date.now() + Math.min(retryAfterMs, retryMsMax)
      if (!this.failure) onDelay(failure)
      this.failure = failure
      return failure
    }
  }
}

/** Attempts before a rejected report is dropped. */
const rejectionsMax = 3
/** A report that every node accepts without counting anything. */
const probe = '{"events":[{}]}'

/**
 * Returns the reason if events are lost, and throws if the report needs a retry. A rejection may come from a broken
 * proxy, so it only counts while a node accepts the probe.
 */
async function deliver(api: NodeApi, node: string, path: string, body: Report): Promise<string | undefined> {
  for (let attempt = 1; ; attempt++) {
    const { rejected, malformed = 0, errors = [] } = await send(api, node, path, body)
    if (!rejected) return malformed > 0 ? `${malformed} events are invalid: ${JSON.stringify(errors[0])}.` : undefined
    if (attempt === rejectionsMax) return `Reports are lost: ${rejected.message}`
    if ((await send(api, node, '/track', probe)).rejected) throw rejected
  }
}

function send(api: NodeApi, node: string, path: string, body: Report): Promise<ReceivedResponse> {
  return api.ask(node, { path, body }, async (response) => {
    if (response.status === 202) return parseObject(await response.text())
    const rejected = await toResponseError(node, response)
    if ([400, 413, 422].includes(response.status)) return { rejected }
    throw rejected
  })
}

interface ReceivedResponse {
  readonly rejected?: FlagsClientError
  readonly malformed?: number
  readonly errors?: readonly unknown[]
}
