/**
 * The time during which this process was running, counted in ticks of its owner's timer. A paused process receives
 * nothing, so every timeout that waits for a peer or the disk uses this clock. A pause of any length counts as one tick.
 */
export class RunningClock {
  readonly tickMs: number
  #nowMs = 0

  constructor(tickMs: number) {
    this.tickMs = tickMs
  }

  get nowMs(): number {
    return this.#nowMs
  }

  tick(): void {
    this.#nowMs += this.tickMs
  }

  since(startMs: number): number {
    return this.#nowMs - startMs
  }
}
