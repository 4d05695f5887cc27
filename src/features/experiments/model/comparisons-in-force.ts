import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, FlagDefinition, Serve } from '../../../evaluation/model/model.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import { banditIn, type Comparison, experimentIn, guardedIn, judgedUntilMs, type Sha256 } from './comparison.ts'

/** A rollout with guards or a bandit in one environment. */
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
}

interface Found {
  readonly compared: Omit<Compared, 'id'>[]
  readonly ids: Set<string>
  readonly guarded: Compared[]
  readonly bandits: Compared[]
}

/** The active comparisons of all flags and environments. Updated when the ruleset changes or one of them ends. */
export class ComparisonsInForce {
  readonly #ruleset: Pick<Ruleset, 'flags' | 'namespaces' | 'lastWrites' | 'others'>
  readonly #sha256: Sha256
  /** By the list of a namespace, which stays the same while its flags do. */
  readonly #compared = new WeakMap<readonly Flag[], readonly Flag[]>()
  #root: string | undefined
  #nextEndMs = Number.POSITIVE_INFINITY
  #found: InForce = { compared: [], ids: new Set(), guarded: [], bandits: [] }

  constructor(ruleset: Pick<Ruleset, 'flags' | 'namespaces' | 'lastWrites' | 'others'>, sha256: Sha256) {
    this.#ruleset = ruleset
    this.#sha256 = sha256
  }

  /** Returns the comparisons for a version of the ruleset. */
  at(root: string, nowMs: number): InForce {
    if (root !== this.#root || nowMs >= this.#nextEndMs) {
      this.#nextEndMs = Number.POSITIVE_INFINITY
      this.#root = root
      const found = { compared: [], ids: new Set<string>(), guarded: [], bandits: [] }
      for (const namespace of this.#ruleset.namespaces()) this.#collectComparisons(namespace, nowMs, found)
      this.#found = found
    }
    return this.#found
  }

  #findActiveGuards(flag: Flag, environment: string, nowMs: number): Comparison | undefined {
    const guards = guardedIn(flag, environment, { ruleset: this.#ruleset, sha256: this.#sha256 })
    if (!guards || nowMs >= judgedUntilMs(guards)) return undefined
    this.#nextEndMs = Math.min(this.#nextEndMs, judgedUntilMs(guards))
    return guards
  }

  #collectComparisons(namespace: string, nowMs: number, { compared: all, ids, guarded, bandits }: Found): void {
    const flags = this.#ruleset.flags(namespace)
    // Most flags have no comparisons, and there can be 10,000 flags.
    const compared = this.#compared.getOrInsertComputed(flags, () => flags.filter(mayCompare))
    if (compared.length === 0) return
    const environments = new Set([defaultEnvironment, ...this.#ruleset.others(namespace).environments.keys()])
    for (const flag of compared) {
      for (const environment of environments) {
        const experiment = experimentIn(flag, environment, this.#sha256)
        const guards = this.#findActiveGuards(flag, environment, nowMs)
        const bandit = banditIn(flag, environment, this.#sha256)
        for (const comparison of [experiment, guards, bandit]) if (comparison) ids.add(comparison.id)
        if (experiment ?? guards ?? bandit) all.push({ flag, environment })
        if (guards) guarded.push({ flag, environment, id: guards.id })
        if (bandit) bandits.push({ flag, environment, id: bandit.id })
      }
    }
  }
}

/** True if the flag has an experiment, a guard or a bandit in any environment. */
export function mayCompare({ experiment, fallthrough, environments = {} }: FlagDefinition): boolean {
  if (experiment !== undefined || hasComparison(fallthrough)) return true
  for (const name in environments) if (hasComparison(environments[name]?.fallthrough)) return true
  return false
}

function hasComparison(serve: Serve | undefined): boolean {
  return serve !== undefined && 'rollout' in serve && Boolean(serve.rollout.guards ?? serve.rollout.bandit)
}
