import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import { isCompared } from '../../../evaluation/model/is-compared.ts'
import type { Flag, FlagDefinition, Serve } from '../../../evaluation/model/model.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import type { ComparisonDeps } from './comparison.ts'
import {
  type Comparison,
  findBanditComparison,
  findExperimentComparison,
  findGuardComparison,
  findGuardDeadlineMs,
  findStepComparison,
  type Sha256,
  storedOrigin,
} from './comparison.ts'

/** A rollout with guards, a bandit or waiting steps in one environment. */
export interface ComparedRollout {
  readonly flag: Flag
  readonly environment: string
  /** The id of its comparison. */
  readonly id: string
}

export interface InForce {
  /** All flags with comparisons, in each of their environments. */
  readonly compared: readonly Omit<ComparedRollout, 'id'>[]
  /** The ids of all comparisons. */
  readonly ids: ReadonlySet<string>
  readonly guarded: readonly ComparedRollout[]
  readonly bandits: readonly ComparedRollout[]
  /** The releases whose next step waits, in each environment that serves them. */
  readonly waiting: readonly ComparedRollout[]
}

interface Found {
  readonly compared: Omit<ComparedRollout, 'id'>[]
  readonly ids: Set<string>
  readonly guarded: ComparedRollout[]
  readonly bandits: ComparedRollout[]
  readonly waiting: ComparedRollout[]
}

/** The active comparisons of all flags and environments. Updated when the ruleset changes or one of them ends. */
export class ActiveComparisons {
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
    findOrigin = storedOrigin(ruleset),
  ) {
    this.#ruleset = ruleset
    this.#deps = { findOrigin, sha256 }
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
    const guards = findGuardComparison(flag, environment, this.#deps)
    if (!guards || nowMs >= findGuardDeadlineMs(guards)) return undefined
    this.#nextEndMs = Math.min(this.#nextEndMs, findGuardDeadlineMs(guards))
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
    const experiment = findExperimentComparison(flag, environment, this.#deps.sha256)
    const guards = this.#findActiveGuards(flag, environment, nowMs)
    const bandit = findBanditComparison(flag, environment, this.#deps.sha256)
    const step = findStepComparison(flag, environment, this.#deps)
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
