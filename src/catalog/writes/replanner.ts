import type { RegisterChange } from '../../base/register.ts'
import { partName } from '../../base/register-keys.ts'

/** Claims flags, given as results of `resourceKey`. Throws if the write has to start over. */
export type Claim = (flags: Iterable<string>, registers?: readonly RegisterChange[]) => void

interface Attempt {
  readonly ended: Promise<void>
  /** Its position among all attempts that have ended. Infinite until then. */
  endNumber: number
  readonly flags: Set<string>
  /** The switch registers that peers have changed during the attempt. */
  readonly peerSwitches: Set<string>
}

export class PlanOutdated extends Error {}

/**
 * Starts a write over if a flag has changed between its reads and its store. That can only happen because switch-offs
 * skip the queue. Invariants:
 * 1. A write claims its flags when it stores them, so planning a large batch delays no switch-off.
 * 2. A claim fails if another write has had the flag at any time since the attempt began.
 * 3. The next attempt waits in line for the same flags before it reads, so it cannot starve.
 */
export class Replanner {
  readonly #attempts = new Set<Attempt>()
  readonly #lastClaims = new Map<string, Attempt>()
  #endCount = 0

  async run<Result>(work: (claim: Claim) => Promise<Result>): Promise<Result> {
    const flags = new Set<string>()
    for (;;) {
      const { promise: ended, resolve: end } = Promise.withResolvers<void>()
      const attempt: Attempt = { ended, endNumber: Number.POSITIVE_INFINITY, flags, peerSwitches: new Set() }
      this.#attempts.add(attempt)
      try {
        if (flags.size > 0) await this.#waitInLine(attempt)
        return await work(this.#buildClaim(attempt))
      } catch (error) {
        if (!(error instanceof PlanOutdated)) throw error
      } finally {
        attempt.endNumber = ++this.#endCount
        this.#attempts.delete(attempt)
        if (this.#attempts.size === 0) this.#lastClaims.clear()
        end()
      }
    }
  }

  onPeerChange(registerKeys: readonly string[]): void {
    for (const { peerSwitches } of this.#attempts)
      for (const key of registerKeys) if (partName(key).startsWith('switch|')) peerSwitches.add(key)
  }

  /** Lines up for all flags in one step, which rules out deadlocks. */
  async #waitInLine(attempt: Attempt): Promise<void> {
    const earlier = new Set(attempt.flags.values().map((flag) => this.#lastClaims.get(flag)?.ended))
    for (const flag of attempt.flags) this.#lastClaims.set(flag, attempt)
    await Promise.all(earlier)
  }

  #buildClaim(attempt: Attempt): Claim {
    const endedBefore = this.#endCount
    return (flags, registers = []) => {
      const added = [...flags].filter((flag) => !attempt.flags.has(flag))
      for (const flag of added) attempt.flags.add(flag)
      const overlaps = added.some((flag) => (this.#lastClaims.get(flag)?.endNumber ?? 0) > endedBefore)
      // A peer's stop survives the merge, unless we delete its switch: a tombstone counts as having seen it.
      const deletesPeerSwitch = registers.some(({ key, value }) => value === null && attempt.peerSwitches.has(key))
      if (overlaps || deletesPeerSwitch) throw new PlanOutdated()
      for (const flag of added) this.#lastClaims.set(flag, attempt)
    }
  }
}
