import { ExposureMemory } from './exposure-memory.ts'
import { ExposureQueue } from './exposure-queue.ts'

/** A count of identical evaluations, in the format of `POST /usage`. */
export interface UsageCount {
  readonly flag: string
  /** '' if there is none, and `on (forced)` for an override. */
  readonly variation: string
  /** In the terms of OpenFeature. */
  readonly reason: string
  count: number
}

/** Maximum counted flags, so that programs with generated keys cannot fill the memory. */
const flagsMax = 10_000
/** Maximum length of a flag key. Nodes reject reports with longer ones. */
const keyCharactersMax = 128
/** Maximum combinations of variation and reason per flag. */
const countsMax = 100

/** Counts evaluations until they are drained. Only clients that evaluate locally have one. */
export class UsageTally {
  readonly exposures = new ExposureMemory()

  /** Returns the queue of events for this client. */
  createQueue(onDropped: (count: number) => void): ExposureQueue {
    return new ExposureQueue(onDropped)
  }

  readonly #flags = new Map<string, UsageCount[]>()

  /**
   * Runs for every evaluation. A flag has few counts, and comparing their texts is fast because they are mostly the
   * same objects.
   */
  add(flag: string, { variation = '', reason }: { variation?: string | undefined; reason: string }): void {
    const counts = this.#flags.get(flag)
    if (counts) {
      for (const held of counts) {
        if (held.variation === variation && held.reason === reason) {
          held.count++
          return
        }
      }
      if (counts.length < countsMax) counts.push({ flag, variation, reason, count: 1 })
    } else if (this.#flags.size < flagsMax && flag.length <= keyCharactersMax)
      this.#flags.set(flag, [{ flag, variation, reason, count: 1 }])
  }

  get isEmpty(): boolean {
    return this.#flags.size === 0
  }

  /** Returns and resets up to `most` counts. */
  drain(most: number): UsageCount[] {
    const drained: UsageCount[] = []
    for (const [flag, counts] of this.#flags) {
      if (drained.length + counts.length > most) break
      drained.push(...counts)
      this.#flags.delete(flag)
    }
    return drained
  }
}
