import type { Now } from '../base/clock.ts'
import type { RegisterChange } from '../base/register.ts'
import type { Collection } from '../replica/ports.ts'
import type { CounterSource, RunId } from './counter-register.ts'

/** Shortest time between two flushes, with any budget. */
const flushMsMin = 5_000
/** Longest time between two flushes, with any budget. A crash loses the counts since the last one. */
const flushMsMax = 60_000
/** Overhead of a register on the network in bytes: stamps, headers, and announcements to peers that already have it. */
const registerOverheadBytes = 400

/** Corrections of a running clock are smaller. */
const leapMsMin = 2_000

export interface FlushOptions {
  /** Returns a new id at each call. */
  readonly newRun: () => RunId
  readonly collection: Pick<Collection, 'publish' | 'peers'>
  /** Bytes per second that a node may send for counters: its own and those that it forwards. */
  readonly bytesPerSecond: number
}

/** Publishes counters as often as the budget allows. */
export class Flush {
  readonly #collection: FlushOptions['collection']
  readonly #bytesPerSecond: number
  readonly #newRun: () => RunId
  readonly #sources: CounterSource[] = []
  /** Wall clock minus monotonic clock at the last flush. */
  #offsetMs = Number.POSITIVE_INFINITY

  constructor({ collection, bytesPerSecond, newRun }: FlushOptions) {
    this.#newRun = newRun
    this.#collection = collection
    this.#bytesPerSecond = bytesPerSecond
  }

  /** Adds a source whose counters are published from now on. */
  add(source: CounterSource): void {
    this.#sources.push(source)
  }

  /**
   * Lets all sources continue in a new run. A virtual machine can continue twice from one snapshot of its memory, and
   * both processes would then write to the same registers.
   */
  changeRun(now: Now): void {
    const run = this.#newRun()
    for (const source of this.#sources) source.changeRun(run, now)
  }

  /** Changes the run if the process was suspended, or continues from an earlier snapshot. */
  checkRun(now: Now): void {
    const offsetMs = now.wallMs - now.monotonicMs
    if (offsetMs - this.#offsetMs > leapMsMin) this.changeRun(now)
    this.#offsetMs = offsetMs
  }

  /** Publishes the changes. Returns the milliseconds until the next flush. */
  run(now: Now, isLast = false): number {
    this.checkRun(now)
    const changes = this.#sources.flatMap((source) => source.flush(now, isLast))
    if (changes.length > 0) this.#collection.publish(now, changes)
    const bytes = changes.reduce((sum, change) => sum + measureChange(change), 0)
    // On average, each node sends as much as it receives: these bytes from every peer at every flush.
    const affordedMs = (1_000 * bytes * this.#collection.peers().length) / this.#bytesPerSecond
    const untilMinuteMs = flushMsMax - (now.wallMs % flushMsMax)
    return Math.min(Math.max(flushMsMin, affordedMs), Math.max(flushMsMin, untilMinuteMs))
  }
}

function measureChange({ key, value }: RegisterChange): number {
  return registerOverheadBytes + key.length + (value?.length ?? 0)
}
