import type { Outcome } from '../support/generators/driver.ts'
import type { Step } from '../support/generators/steps.ts'
import type { Previews } from './checks/previews.ts'
import type { Difference, State } from './state.ts'
import type { World } from './world.ts'

/** A step that has run. */
export interface Transition {
  readonly world: World
  readonly step: Step
  readonly outcome: Outcome
  readonly previews: Previews
  /** Both are evaluated at the same time. */
  readonly before: State
  readonly after: State
  readonly differences: readonly Difference[]
  /** Selects one of several items, for checks that are too slow for all. Equal in each run of the step. */
  pick<Item>(items: readonly Item[]): Item | undefined
}

/** Yields a sentence for each violation. Details follow the first colon. */
export type Check = (transition: Transition) => AsyncIterable<string> | Iterable<string>
