import { renameSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { makeDirectory } from './node-process.ts'

/** A test can replace `Date.now`. */
const realNow = Date.now
const hourMs = 3_600_000

/** The wall clock of all nodes that start with `env`. It begins at a full hour. */
export class MovedTime {
  readonly #file = join(makeDirectory(), 'clock')
  readonly env = { MOVED_CLOCK: this.#file, NODE_OPTIONS: `--import ${new URL('moved-clock.mjs', import.meta.url)}` }
  #offsetMs = 0

  constructor() {
    this.passHours(1)
  }

  get nowMs(): number {
    return realNow() + this.#offsetMs
  }

  passDays(days: number): void {
    this.passHours(24 * days)
  }

  /** Moves to a full hour, at which nodes remove what has expired. */
  passHours(hours: number): void {
    this.#offsetMs += hours * hourMs - (this.nowMs % hourMs) + 10
    writeFileSync(`${this.#file}.next`, String(this.#offsetMs))
    renameSync(`${this.#file}.next`, this.#file)
  }
}
