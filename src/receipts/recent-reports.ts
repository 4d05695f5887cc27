import { BoundedCache } from '../base/cache/bounded-cache.ts'
import { streamsMax } from '../base/limits.ts'

/** Just below the 5 s between two reports of a LaunchDarkly SDK, so that a process sends at most one in this time. */
export const oneReportMs = 4_900
/** Maximum connections of a program whose reports the node remembers. */
const connectionsMax = 1_000

/** The last reports of each program, whose streams can be at any node. All times are monotonic. */
export class RecentReports {
  /** The time of the last report on each connection, the oldest first. */
  readonly #times = new BoundedCache<string, Map<symbol, number>>(streamsMax)
  /** Stands in for a connection, which must not stay in memory. */
  readonly #names = new WeakMap<object, symbol>()

  add(program: string, connection: object, nowMs: number): void {
    const name = this.#names.getOrInsertComputed(connection, () => Symbol())
    const times = this.#times.get(program) ?? new Map<symbol, number>()
    times.delete(name)
    this.#times.set(program, times.set(name, nowMs))
    for (const [other, atMs] of times) {
      if (times.size <= connectionsMax && atMs > nowMs - oneReportMs) break
      times.delete(other)
    }
  }

  /** Returns the times, the oldest first. */
  of(program: string): readonly number[] {
    return [...(this.#times.get(program)?.values() ?? [])]
  }
}
