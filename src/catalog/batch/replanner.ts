import type { RegisterChange } from '../../base/register.ts'
import { partName } from '../../base/register-keys.ts'

class PlanOutdated extends Error {}

/**
 * Plans a batch again if a peer meanwhile changes a switch that the batch deletes, as a rename does. A tombstone counts
 * as having seen the write that it replaces, so it would end a switch-off that the plan knows nothing about.
 */
export class Replanner {
  /** The switches that peers have changed during each attempt. */
  readonly #attempts = new Set<Set<string>>()

  /** `attempt` must call `check` with its registers directly before it writes them. */
  async run<Result>(
    attempt: (check: (registers: readonly RegisterChange[]) => void) => Promise<Result>,
  ): Promise<Result> {
    for (;;) {
      const changed = new Set<string>()
      this.#attempts.add(changed)
      try {
        return await attempt((registers) => {
          if (registers.some(({ key, value }) => value === null && changed.has(key))) throw new PlanOutdated()
        })
      } catch (error) {
        if (!(error instanceof PlanOutdated)) throw error
      } finally {
        this.#attempts.delete(changed)
      }
    }
  }

  onPeerChange(registerKeys: readonly string[]): void {
    for (const changed of this.#attempts)
      for (const key of registerKeys) if (partName(key).startsWith('switch|')) changed.add(key)
  }
}
