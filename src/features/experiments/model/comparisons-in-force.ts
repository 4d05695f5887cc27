import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import { isCompared } from '../../../evaluation/model/is-compared.ts'
import type { Flag, FlagDefinition, Serve } from '../../../evaluation/model/model.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import type { ComparisonDeps } from './comparison.ts'
import {
  banditIn,
  type Comparison,
  experimentIn,
  guardedIn,
  judgedUntilMs,
  type Sha256,
  stepIn,
  storedOrigin,
} from './comparison.ts'

/** A rollout with guards, a bandit or waiting steps in one environment. */
export interface Compared {
  readonly flag: Flag
  readonly environment: string
  /** The id of its comparison. */
  readonly id: string
}

export interface InForce {
  /** All flags with comparisons, in each of their environments. */
  readonly compared: readonly Omit<Compared, 'id'>[]
  /** The ids of all comparisons. */
  readonly ids: ReadonlySet<string>
  readonly guarded: readonly Compared[]
  readonly bandits: readonly Compared[]
  /** The releases whose next step waits, in each environment that serves them. */
  readonly waiting: readonly Compared[]
}

interface Found {
  readonly compared: Omit<Compared, 'id'>[]
  readonly ids: Set<string>
  readonly guarded: Compared[]
  readonly bandits: Compared[]
  readonly waiting: Compared[]
}

/** The active comparisons of all flags and environments. Updated when the ruleset changes or one of them ends. */
export class ComparisonsInForce {
  readonly #ruleset: Pick<Ruleset, 'flags' | 'namespaces' | 'lastWrites' | 'others'>
  readonly #deps: ComparisonDeps
  /** By the list of a namespace, which stays the same while its flags do. */
  readonly #compared = new WeakMap<readonly Flag[], readonly Flag[]>()
  #root: string | undefined
  #nextEndMs = Number.POSITIVE_INFINITY
  #found: InForce = { compared: [], ids: new Set(), guarded: [], bandits: [], waiting: [] }

  constructor(
    ruleset: Pick<Ruleset, 'flags' | 'namespaces' | 'lastWrites' | 'others'>,
    sha256: Sha256,
    originOf = storedOrigin(ruleset),
  ) {
    this.#ruleset = ruleset
    this.#deps = { originOf, sha256 }
  }

  /** Returns the comparisons for a version of the ruleset. */
  at(root: string, nowMs: number): InForce {
    if (root !== this.#root || nowMs >= this.#nextEndMs) {
      this.#nextEndMs = Number.POSITIVE_INFINITY
      this.#root = root
      const found = { compared: [], ids: new Set<string>(), guarded: [], bandits: [], waiting: [] }
      for (const namespace of this.#ruleset.namespaces()) this.#collectComparisons(namespace, nowMs, found)
      this.#found = found
    }
    return this.#found
  }

  #findActiveGuards(flag: Flag, environment: string, nowMs: number): Comparison | undefined {
    const guards = guardedIn(flag, environment, this.#deps)
    if (!guards || nowMs >= judgedUntilMs(guards)) return undefined
    this.#nextEndMs = Math.min(this.#nextEndMs, judgedUntilMs(guards))
    return guards
  }

  #collectComparisons(namespace: string, nowMs: number, found: Found): void {
    const flags = this.#ruleset.flags(namespace)
    // Most flags have no comparisons, and there can be 10,000 flags.
    const compared = this.#compared.getOrInsertComputed(flags, () => flags.filter(mayCompare))
    if (compared.length === 0) return
    const environments = new Set([defaultEnvironment, ...this.#ruleset.others(namespace).environments.keys()])
    for (const flag of compared) for (const environment of environments) this.#collect(flag, environment, nowMs, found)
  }

  #collect(flag: Flag, environment: string, nowMs: number, { compared, ids, guarded, bandits, waiting }: Found): void {
    const experiment = experimentIn(flag, environment, this.#deps.sha256)
    const guards = this.#findActiveGuards(flag, environment, nowMs)
    const bandit = banditIn(flag, environment, this.#deps.sha256)
    const step = stepIn(flag, environment, this.#deps)
    for (const comparison of [experiment, guards, bandit, step]) if (comparison) ids.add(comparison.id)
    if (experiment ?? guards ?? bandit) compared.push({ flag, environment })
    if (guards) guarded.push({ flag, environment, id: guards.id })
    if (bandit) bandits.push({ flag, environment, id: bandit.id })
    if (step) waiting.push({ flag, environment, id: step.id })
  }
}

/** True if the flag has an experiment, a guard, a bandit or waiting steps in any environment. */
export function mayCompare({ experiment, fallthrough, environments = {} }: FlagDefinition): boolean {
  if (experiment !== undefined || hasComparison(fallthrough)) return true
  for (const name in environments) if (hasComparison(environments[name]?.fallthrough)) return true
  return false
}

function hasComparison(serve: Serve | undefined): boolean {
  return serve !== undefined && 'rollout' in serve && isCompared(serve.rollout, undefined)
}
