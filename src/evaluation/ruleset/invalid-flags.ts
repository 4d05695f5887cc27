import { defaultEnvironment } from '../model/effective-settings.ts'
import type { FlagDefinition } from '../model/model.ts'
import { collectFlagReferences, findReachable } from '../model/references.ts'
import type { AssembledFlag } from './assemble-flag.ts'
import { EnvironmentRules, type NamespaceSource } from './environment-rules.ts'

/** The stored flags and segments of one namespace. */
export interface StoredSource extends NamespaceSource {
  flag(key: string): AssembledFlag | undefined
}

/**
 * Tracks the flags in a namespace that have an error in any environment. A flag is rechecked when it or one of its
 * references changes, and only in the environments where they have their own rules.
 */
export class InvalidFlags {
  readonly #source: StoredSource
  readonly #invalid: Set<string>
  /** Undefined before the first check, which covers all flags. */
  #unchecked: Set<string> | undefined
  /** The flags that refer to a definition directly, by `flag KEY` or `segment KEY`. Outdated entries only cost time. */
  readonly #dependents: Map<string, Set<string>>
  /** What the current check has found out about referenced flags. */
  readonly #rules = new Map<string, EnvironmentRules>()
  readonly #outlines = new Map<string, Record<'own' | 'flags', readonly string[]>>()

  /** Continues with the results of `from`, which must have the same source. */
  constructor(source: StoredSource, from?: InvalidFlags) {
    this.#source = source
    this.#invalid = new Set(from ? from.#invalid : [])
    const unchecked = from ? from.#unchecked : undefined
    this.#unchecked = unchecked && new Set(unchecked)
    this.#dependents = new Map(from ? from.#dependents : [])
  }

  changed(kind: 'flag' | 'segment', key: string): void {
    this.#forgetCheck()
    const unchecked = this.#unchecked
    if (!unchecked) return
    if (kind === 'flag') unchecked.add(key)
    const names = [`${kind} ${key}`]
    // The loop includes the entries that it adds.
    for (const name of names) {
      for (const dependent of this.#dependents.get(name) ?? []) {
        unchecked.add(dependent)
        names.push(`flag ${dependent}`)
      }
      this.#dependents.delete(name)
    }
  }

  /** Checks the outdated flags, one per step. Changes during the pauses are checked too. */
  *check(): Generator<undefined, void> {
    this.#unchecked ??= new Set(this.#source.keys())
    for (const key of this.#unchecked) {
      this.#unchecked.delete(key)
      this.#invalid.delete(key)
      if (this.#isInvalid(key)) this.#invalid.add(key)
      yield
    }
    this.#forgetCheck()
  }

  keys(): ReadonlySet<string> {
    for (const _ of this.check());
    return this.#invalid
  }

  #isInvalid(key: string): boolean {
    const flag = this.#source.flag(key)
    if (!flag) return false
    const { flags, segments } = collectReferences(flag.definition)
    for (const name of flags) this.#noteDependent(`flag ${name}`, key)
    for (const name of this.#source.segmentsBehind(segments)) this.#noteDependent(`segment ${name}`, key)
    // A flag that refers to others can differ wherever they do.
    const environments = flags.length > 0 ? this.#environmentsBehind(key) : flag.environmentsWithRules
    return [defaultEnvironment, ...environments].some((name) => this.#getRules(name).compileAlone(flag).fault !== '')
  }

  #getRules(environment: string): EnvironmentRules {
    return this.#rules.getOrInsertComputed(environment, () => new EnvironmentRules(environment, this.#source))
  }

  #environmentsBehind(key: string): ReadonlySet<string> {
    const environments = new Set<string>()
    findReachable([key], (name) => {
      const flag = this.#source.flag(name)
      if (!flag) return []
      const { own, flags } = this.#outlines.getOrInsertComputed(name, () => ({
        own: flag.environmentsWithRules,
        flags: collectReferences(flag.definition).flags,
      }))
      for (const environment of own) environments.add(environment)
      return flags
    })
    return environments
  }

  #forgetCheck(): void {
    this.#rules.clear()
    this.#outlines.clear()
  }

  #noteDependent(name: string, dependent: string): void {
    this.#dependents.getOrInsertComputed(name, () => new Set()).add(dependent)
  }
}

/** Returns the references in all environments. */
function collectReferences(flag: FlagDefinition): Record<'flags' | 'segments', readonly string[]> {
  const all = [flag, ...Object.values(flag.environments ?? {})].map((targeting) => collectFlagReferences(targeting))
  return {
    flags: all.flatMap(({ flags }) => [...flags.keys()]),
    segments: all.flatMap(({ segments }) => [...segments.keys()]),
  }
}
