import { assignedAttribute, formatAssignment } from '../evaluation/model/existing-users.ts'
import type { EvaluationContext } from '../evaluation/model/model.ts'
import type { Scope } from './connection/node-api.ts'
import type { AssignmentStorage } from './options.ts'

/** A result of a flag, with the name of the variation here or in OFREP. */
interface Served {
  readonly key: string
  readonly variation?: string | undefined
  readonly variant?: string | undefined
  readonly reason?: string | undefined
}

/** Stores the variations that rollouts assign to users, and adds them to contexts as the `assigned` attribute. */
export class Assignments {
  readonly #storage: AssignmentStorage
  /** Separates the clients of one page. */
  readonly #scope: Scope
  readonly #onFailure: (issue: string) => void

  constructor(storage: AssignmentStorage, scope: Scope, onFailure: (issue: string) => void) {
    this.#storage = storage
    this.#scope = scope
    this.#onFailure = onFailure
  }

  /**
   * Returns the context with the stored variations of its user. After a sign-in, the user also takes over those of
   * `formerTargetingKey`. Returns the same context without a user, or if the application has added the variations.
   */
  addTo(context: EvaluationContext): EvaluationContext {
    const { targetingKey, formerTargetingKey } = context
    if (!targetingKey || context[assignedAttribute] !== undefined) return context
    const own = this.load(targetingKey)
    const taken = formerTargetingKey ? omitAssignments(this.load(`${formerTargetingKey}`), own) : []
    const assigned = [...own, ...taken]
    if (taken.length > 0) this.save(targetingKey, assigned)
    return { ...context, [assignedAttribute]: assigned }
  }

  /** Stores the variations that rollouts have served for a context from `addTo`. */
  store(context: EvaluationContext, results: readonly Served[]): void {
    const held = context[assignedAttribute] as readonly string[]
    const served = results.flatMap(({ key, variant, variation = variant, reason }) =>
      reason === 'SPLIT' && variation !== undefined ? [formatAssignment(key, variation)] : [],
    )
    if (served.some((one) => !held.includes(one)))
      this.save(`${context.targetingKey}`, [...omitAssignments(held, served), ...served])
  }

  /** Returns the variations of a subject. One line per flag, because names contain no control characters. */
  load(subject: string): readonly string[] {
    try {
      return this.#storage.getItem(this.#toStorageKey(subject))?.split('\n') ?? []
    } catch (error) {
      this.#fail(error)
      return []
    }
  }

  save(subject: string, assigned: readonly string[]): void {
    try {
      this.#storage.setItem(this.#toStorageKey(subject), assigned.join('\n'))
    } catch (error) {
      this.#fail(error)
    }
  }

  #fail(error: unknown): void {
    this.#onFailure(`storage of assignments: ${error instanceof Error ? error.message : error}`)
  }

  #toStorageKey(subject: string): string {
    const { namespace, environment } = this.#scope
    return `flags/${namespace}/${environment}/${subject}`
  }
}

/** Returns the assignments of flags that are not in `others`. */
export function omitAssignments(assigned: readonly string[], others: readonly string[]): readonly string[] {
  const flags = new Set(others.map(parseFlagKey))
  return assigned.filter((one) => !flags.has(parseFlagKey(one)))
}

export function parseFlagKey(assigned: string): string {
  return assigned.slice(0, assigned.indexOf('='))
}
