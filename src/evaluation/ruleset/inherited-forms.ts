import type { CompiledFlag } from '../compile/compiled-flag.ts'
import { getEffectiveSettings } from '../model/effective-settings.ts'
import type { AssembledFlag } from './assemble-flag.ts'
import type { SharedForms } from './environment-rules.ts'

/** Compiles a flag's inherited rules just twice: once for the environments where it is on, and once for the rest. */
export class InheritedForms implements SharedForms {
  readonly #flag: (key: string) => AssembledFlag | undefined
  readonly #on: Map<string, CompiledFlag>
  readonly #off: Map<string, CompiledFlag>

  constructor(flag: (key: string) => AssembledFlag | undefined, from?: InheritedForms) {
    this.#flag = flag
    this.#on = new Map(from ? from.#on : [])
    this.#off = new Map(from ? from.#off : [])
  }

  find(key: string, environment: string, compile: () => CompiledFlag): CompiledFlag {
    const source = this.#flag(key)
    if (!source || source.hasOwnRules(environment)) return compile()
    const { enabled, switchSchedule } = getEffectiveSettings(source.definition, environment)
    // An environment with a switch of its own does not inherit the schedule.
    if (switchSchedule.length > 0) return compile()
    const forms = enabled ? this.#on : this.#off
    const shared = forms.get(key)
    if (shared) return shared.withEnvironment(environment)
    const flag = compile()
    // The flags that it refers to can differ between environments.
    if (!flag.asksFlags && flag.fault === '') forms.set(key, flag)
    return flag
  }

  drop(key: string): void {
    this.#on.delete(key)
    this.#off.delete(key)
  }

  /** Call it when an environment is removed, because no other may know what a form depends on. */
  clear(): void {
    this.#on.clear()
    this.#off.clear()
  }
}
