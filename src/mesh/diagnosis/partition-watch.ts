/** A partition is detected one member at a time, so deaths this close together may share a cause. */
const windowMs = 10_000
/** A single death is not a partition. */
const deathsMin = 2
/** More machines than would plausibly fail independently. */
const shareMin = 1 / 3

/**
 * Counts suspected partitions: a third of the mesh, and at least two members, died within a short time. They cannot be
 * distinguished from crashes, so the count only informs operators.
 */
export class PartitionWatch {
  #deathsMs: number[] = []
  #countedMs = Number.NEGATIVE_INFINITY
  #suspected = 0

  /** A member died and `liveCount` others are alive, including this node. `nowMs` is monotonic. */
  onDeath(nowMs: number, liveCount: number): void {
    this.#deathsMs = [...this.#deathsMs.filter((atMs) => nowMs - atMs <= windowMs), nowMs]
    const deaths = this.#deathsMs.length
    const isSuspect = deaths >= deathsMin && deaths >= shareMin * (liveCount + deaths)
    // Later deaths within `windowMs` belong to the same partition.
    if (isSuspect && nowMs - this.#countedMs > windowMs) this.#suspected++
    if (isSuspect) this.#countedMs = nowMs
  }

  get suspected(): number {
    return this.#suspected
  }
}
