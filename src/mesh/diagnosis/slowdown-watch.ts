import type { MeshLogger } from '../transport/logger.ts'

/** A smaller slowdown follows a single pause or a lost probe, and ends within seconds. */
const reportedMin = 4

/** Logs and counts major slowdowns, during which the node takes longer to detect crashes. */
export class SlowdownWatch {
  readonly #logger: MeshLogger
  #isSlow = false
  count = 0

  constructor(logger: MeshLogger) {
    this.#logger = logger
  }

  get isSlow(): boolean {
    return this.#isSlow
  }

  onChange(slowdown: number): void {
    if (!this.#isSlow && slowdown >= reportedMin) {
      this.#isSlow = true
      this.count++
      this.#logger.info({ slowdown }, 'membership slowed down because of overload or packet loss')
    } else if (this.#isSlow && slowdown === 1) {
      this.#isSlow = false
      this.#logger.info({ slowdown }, 'membership returned to its usual speed')
    }
  }
}
