export class OutOfBudget extends Error {}

/** Work between two pauses. It takes well under a millisecond. */
const unitsPerStep = 200

/** Bounds the work for one impact. A unit is about one evaluation, comparison or hash. */
export class Budget {
  #left: number
  #sincePause = 0

  constructor(units: number) {
    this.#left = units
  }

  /** Returns true if it is time to pause: `if (budget.spend(2)) yield`. Throws OutOfBudget. */
  spend(units: number): boolean {
    this.#left -= units
    if (this.#left < 0) throw new OutOfBudget()
    this.#sincePause += units
    if (this.#sincePause < unitsPerStep) return false
    this.#sincePause = 0
    return true
  }
}

/** Converts the steps that the compiler estimates for a flag or condition. */
export function toUnits(steps: number): number {
  return 1 + steps / 20
}
