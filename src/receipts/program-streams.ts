import { nodeTime } from '../base/node-time.ts'
import { oneReportMs } from './recent-reports.ts'
import type { StreamClient } from './stream-client.ts'

/** Milliseconds after which a live client has certainly applied what its stream has sent. */
const appliedMs = 1_000
/** Milliseconds for which a client loads its flags after its stream has opened. */
const loadsAfterOpenMs = 3_000
/** The same after an event without content. Our clients repeat the load until the nodes have had time to agree. */
const loadsAfterEventMs = 20_000
/** Tolerance for the clocks of other nodes. */
const skewMs = 1_000
/** Periods with loads that a program remembers. They cover more than the minute for which a single poll counts. */
const periodsMax = 4

/**
 * The streams of the processes that share an identity, such as the forked workers of a server. Their reports do not
 * name the process. They confirm all streams when as many connections have reported within `oneReportMs`.
 */
export class ProgramStreams extends Set<StreamClient> {
  /** The monotonic time at which the newest stream opened. */
  openedMs = 0
  /** The wall clock of the same, and that at which a stream last ended. */
  #openedWallMs = 0
  #endedWallMs = 0
  /** The periods in which the streams caused loads, by the wall clock. */
  readonly #loadPeriods: { readonly fromMs: number; untilMs: number }[] = []

  open(stream: StreamClient): void {
    this.add(stream)
    this.openedMs = performance.now()
    this.#openedWallMs = stream.openedWallMs
  }

  close(stream: StreamClient): void {
    this.delete(stream)
    this.#endedWallMs = nodeTime.wallMs()
  }

  /** A stream has sent an event without content. */
  expectLoad(): void {
    const fromMs = nodeTime.wallMs() - skewMs
    const untilMs = fromMs + loadsAfterEventMs
    const last = this.#loadPeriods.at(-1)
    if (last && last.untilMs >= fromMs) last.untilMs = untilMs
    else if (this.#loadPeriods.push({ fromMs, untilMs }) > periodsMax) this.#loadPeriods.shift()
  }

  /** True if polls at these times were loads for a stream, and not another process that only polls. */
  explainsPolls(seenWallMs: number, unchangedWallMs: number): boolean {
    if (this.size === 0 && seenWallMs > this.#endedWallMs) return false
    if (unchangedWallMs < this.#openedWallMs + loadsAfterOpenMs) return true
    return this.#loadPeriods.some(({ fromMs, untilMs }) => fromMs <= unchangedWallMs && unchangedWallMs < untilMs)
  }

  /** Takes the monotonic time of the last report on each connection. */
  takeReports(timesMs: readonly number[]): void {
    const newestFirst = timesMs.toSorted((a, b) => b - a)
    const [newestMs = 0] = newestFirst
    const firstMs = newestFirst[this.size - 1]
    if (firstMs === undefined || newestMs - firstMs >= oneReportMs) return
    for (const stream of this) {
      stream.seenMs = Math.max(stream.seenMs, firstMs)
      if (firstMs - stream.sentMs > appliedMs) stream.currentMs = stream.sentMs
    }
  }
}
