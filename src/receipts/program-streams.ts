import type { StreamClient } from './stream-client.ts'

/** Milliseconds after which a live client has certainly applied what its stream has sent. */
const appliedMs = 1_000
/** Just below the 5 s between two reports of a LaunchDarkly SDK, so that a process sends at most one in this time. */
const oneReportMs = 4_900

/**
 * The streams of the processes that share an identity, such as the forked workers of a server. Their reports do not
 * name the process. They confirm all streams when as many connections have reported within `oneReportMs`.
 */
export class ProgramStreams extends Set<StreamClient> {
  /** The monotonic time at which the newest stream opened. */
  openedMs = 0
  /** The monotonic time of the last report on each connection. */
  readonly #reportedMs = new Map<object, number>()

  reported(connection: object, nowMs: number): void {
    this.#reportedMs.delete(connection)
    this.#reportedMs.set(connection, nowMs)
    for (const [other, atMs] of this.#reportedMs) {
      if (this.#reportedMs.size <= this.size && atMs > nowMs - oneReportMs) break
      this.#reportedMs.delete(other)
    }
    const [firstMs = nowMs] = this.#reportedMs.values()
    if (this.#reportedMs.size < this.size) return
    for (const stream of this) {
      stream.seenMs = firstMs
      if (firstMs - stream.sentMs > appliedMs) stream.currentMs = stream.sentMs
    }
  }
}
