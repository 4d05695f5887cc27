import { allNamespaces, parseRulesetKey } from '../../base/register-keys.ts'
import { NamespaceRules } from './namespace-rules.ts'
import type { AppliedChange, RegisterValue } from './versions.ts'

/**
 * A large ruleset change. It is prepared in steps while the active ruleset keeps serving evaluations, and then takes
 * effect atomically.
 */
export class Preparation {
  readonly #rules: Map<string, NamespaceRules>
  /** The new state of the affected namespaces. */
  readonly #next = new Map<string, NamespaceRules>()
  readonly #touched = new Map<
    string,
    { readonly flags: Map<string, string | null>; readonly segments: Map<string, string | null> }
  >()

  constructor(rules: Map<string, NamespaceRules>) {
    this.#rules = rules
  }

  /** Takes registers, one per step. */
  *take(changes: Iterable<RegisterValue>): Generator<undefined, void> {
    for (const register of changes) {
      const name = parseRulesetKey(register.key)
      if (name) this.#getNextRules(name.namespace).take(name, register)
      yield
    }
  }

  /** Also applies a concurrent change to the prepared state. */
  onApplied(register: RegisterValue): void {
    const name = parseRulesetKey(register.key)
    if (name) this.#next.get(name.namespace)?.take(name, register)
  }

  /** Compiles the new flags, one per step. */
  *compile(): Generator<undefined, void> {
    for (const [namespace, next] of this.#next) {
      next.follow(this.#next.get(allNamespaces) ?? this.#rules.get(allNamespaces))
      yield* next.assembleAhead(this.#getTouched(namespace).flags)
      this.#settle(namespace, next)
      yield* next.compile()
    }
  }

  /** Commits the change. Returns the changed flags and segments. */
  finish(): AppliedChange {
    for (const [namespace, next] of this.#next) {
      this.#settle(namespace, next)
      this.#rules.set(namespace, next)
    }
    this.#next.clear()
    for (const [namespace, home] of this.#rules)
      if (home.follow(this.#rules.get(allNamespaces))) this.#settle(namespace, home)
    return {
      namespaces: new Map([...this.#touched].filter(([, { flags, segments }]) => flags.size + segments.size > 0)),
    }
  }

  #getNextRules(namespace: string): NamespaceRules {
    const next = this.#next.get(namespace) ?? new NamespaceRules(namespace, this.#rules.get(namespace))
    this.#next.set(namespace, next)
    return next
  }

  #getTouched(namespace: string) {
    return this.#touched.getOrInsertComputed(namespace, () => ({ flags: new Map(), segments: new Map() }))
  }

  #settle(namespace: string, next: NamespaceRules): void {
    const { flags, segments } = next.assemble()
    const touched = this.#getTouched(namespace)
    for (const [key, version] of flags) touched.flags.set(key, version)
    for (const [key, version] of segments) touched.segments.set(key, version)
  }
}
