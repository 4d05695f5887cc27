import type { PeerProgress } from './peer-progress.ts'

/**
 * Schedules a stream's reload events, which carry no flags and make the client fetch them from any node. Each event
 * waits briefly for the peers. If it goes out before they serve the change, it is sent again once they do.
 */
export class ReloadEvents {
  readonly #progress: PeerProgress
  /** The value of `releases` when an event began to wait. */
  #heldAt: number | undefined
  /** The value of `recoveries` at the last event. */
  #recoveries: number | undefined
  /** The monotonic times at which the last event left, and until which the peers then served the changes. */
  #early: { readonly sentMs: number; readonly servedMs: number } | undefined

  constructor(progress: PeerProgress) {
    this.#progress = progress
  }

  /** True while the next event must wait. */
  hold(): boolean {
    if (this.#progress.checkServed()) return false
    this.#heldAt ??= this.#progress.releases
    if (this.#heldAt < this.#progress.releases) return false
    void this.#progress.nextRelease()
    return true
  }

  /** Call it after an event for a change, and at the start of a stream whose client has loaded its flags. */
  onSent(): void {
    const isEarly = !this.#progress.checkServed()
    this.#heldAt = undefined
    this.#recoveries = this.#progress.recoveries
    this.#early = isEarly ? { sentMs: performance.now(), servedMs: this.#progress.servedMs } : undefined
  }

  /** True if the stream must repeat its last event now. Call `onRepeated` afterwards. */
  isRepeatDue(): boolean {
    const progress = this.#progress
    if (this.#early) return progress.checkServed() || progress.servedMs >= this.#early.sentMs
    return (this.#recoveries ?? progress.recoveries) < progress.recoveries
  }

  onRepeated(): void {
    this.#early = undefined
    this.#recoveries = this.#progress.recoveries
  }

  /** The client has the changes until this monotonic time, from whichever node it has loaded. */
  get coveredMs(): number {
    return this.#early?.servedMs ?? Number.POSITIVE_INFINITY
  }
}
