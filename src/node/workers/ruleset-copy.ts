import { runAtOnce } from '../../base/pauses/steps.ts'
import { yieldEvery } from '../../base/pauses/yield-every.ts'
import type { Preparation } from '../../evaluation/ruleset/preparation.ts'
import { createRuleset, type RegisterValue, type Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { RulesetChange } from './protocol.ts'

/** The copy of the ruleset in a worker. */
export class RulesetCopy {
  readonly ruleset: Ruleset = createRuleset()
  /** The root of the ruleset. */
  root = ''
  /** The number of the newest active change. */
  appliedChange = -1
  #preparation: Preparation | undefined
  /** Set while received changes are being compiled. */
  #compiling: Promise<void> | undefined
  #hasMore = false
  /** The newest change. `root` and `appliedChange` have its values when all earlier changes are active. */
  #newest: Pick<RulesetChange, 'root' | 'number'> = { root: '', number: -1 }
  #finishing = 0

  /** Prepares a part of a large change, which `take` activates. */
  prepare(registers: readonly RegisterValue[]): void {
    this.#preparation ??= this.ruleset.prepare()
    runAtOnce(this.#preparation.take(registers))
    this.#hasMore = true
    this.#compiling ??= this.#compile(this.#preparation)
  }

  /** Resolves when the change is active. */
  async take({ registers, isWhole, root, number }: RulesetChange): Promise<void> {
    this.ruleset.apply(registers)
    this.#newest = { root, number }
    if (isWhole) {
      this.#finishing++
      await this.#compiling
      this.#preparation?.finish()
      this.#preparation = undefined
      this.#finishing--
    }
    this.#settle()
  }

  /** Receives the number of a change that does not affect the ruleset. */
  noteChange(number: number): void {
    this.#newest = { ...this.#newest, number }
    this.#settle()
  }

  #settle(): void {
    if (this.#finishing > 0) return
    this.root = this.#newest.root
    this.appliedChange = this.#newest.number
  }

  async #compile(preparation: Preparation): Promise<void> {
    while (this.#hasMore) {
      this.#hasMore = false
      await yieldEvery(preparation.compile())
    }
    this.#compiling = undefined
  }
}
