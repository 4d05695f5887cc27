import { type NodeApi, rejection } from '../connection/node-api.ts'
import { objectIn } from '../connection/response-body.ts'
import { FlagsClientError, toClientError } from '../errors.ts'

/** Milliseconds until the next report to a node that does not support them. */
const unknownMs = 3_600_000

/** A report as an object or as JSON. */
export type Report = object | string

export interface OutboxDeps {
  /** Returns the next report, or undefined if there is none. */
  readonly next: () => Report | undefined
  /** Called after each confirmation. */
  readonly onDone?: () => void
  /** Receives the reason if a node rejects the content of a report. */
  readonly onRejected: (reason: FlagsClientError) => void
}

/** Sends reports to one route in sequence. Repeats each until a node accepts it. */
export class Outbox {
  readonly #path: string
  readonly #deps: OutboxDeps
  /** Reports without confirmation, the oldest first. The first one can be in transit. */
  readonly reports: Report[] = []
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
    const { onDone, onRejected } = this.#deps
    try {
      for (let [report] = this.fill(1); report; [report] = this.fill(1)) {
        const rejection = await send(api, node, this.#path, report)
        if (rejection === 'all') {
          this.#rest(unknownMs)
          return new FlagsClientError('REFUSED', `${node} rejects the reports of this client.`)
        }
        this.reports.shift()
        this.#failures = 0
        onDone?.()
        if (rejection) onRejected(new FlagsClientError('DROPPED', rejection))
      }
      return undefined
    } catch (error) {
      const failure = toClientError(error, '')
      const { retryAfterMs = everyMs * 2 ** this.#failures++ } = failure
      this.#rest(Math.min(retryAfterMs, unknownMs))
      return failure
    }
  }

  #rest(ms: number): void {
    this.#restsUntilMs = Date.now() + ms
  }
}

/**
 * Sends a report. Returns `all` if the node does not support such reports or does not accept them from this key.
 * Returns the reason if the node rejects the content, because a retry would fail too.
 */
function send(api: NodeApi, node: string, path: string, body: Report): Promise<string | undefined> {
  return api.ask(node, { path, body }, async (response) => {
    const { status } = response
    if (status === 429 || status >= 500) throw await rejection(node, response)
    if ([401, 403, 404, 405].includes(status)) {
      // Reading the response frees the connection for the next request.
      await response.text()
      return 'all'
    }
    if (!response.ok) return `Reports are lost: ${(await rejection(node, response)).message}`
    const { malformed = 0, errors = [] }: ReceivedResponse = objectIn(await response.text())
    return malformed > 0 ? `${malformed} events are invalid: ${JSON.stringify(errors[0])}.` : undefined
  })
}

interface ReceivedResponse {
  readonly malformed?: number
  readonly errors?: readonly unknown[]
}
