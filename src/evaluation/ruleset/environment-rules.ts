import type { ReferencedFlag, Resolver, SegmentTest } from '../compile/compilation.ts'
import { type CompiledFlag, compileFlag, type FlagSource } from '../compile/compiled-flag.ts'
import { countStepsWithReferences, type ReferenceSource } from '../compile/conditions/steps.ts'
import { getEffectiveSettings } from '../model/effective-settings.ts'
import type { FlagDefinition, SegmentDefinition, Targeting } from '../model/model.ts'
import {
  collectFlagReferences,
  findReachable,
  noReferences,
  ReferenceChains,
  type References,
} from '../model/references.ts'

/** The flags and segments of one namespace. */
export interface NamespaceSource {
  flag(key: string): FlagSource | undefined
  /** Returns the keys of all flags, sorted. */
  keys(): readonly string[]
  segment(key: string): SegmentDefinition | undefined
  /** Returns the test of a segment, or the reason why it is unusable. */
  segmentTest(key: string): SegmentTest | string
  /** Returns these segments and all segments that they refer to, directly or indirectly. */
  segmentsBehind(keys: Iterable<string>): ReadonlySet<string>
}

/** Compiled flags that several environments share. */
export interface SharedForms {
  /** Returns the equal flag of another environment, or the result of `compile`. */
  find(key: string, environment: string, compile: () => CompiledFlag): CompiledFlag
  drop(key: string): void
}

/**
 * The flags of a namespace, compiled for one environment. Compiles a flag on first use and keeps it until it or one of
 * its references changes. Records references before it compiles, including missing ones, so that a change finds its
 * dependents directly.
 */
export class EnvironmentRules {
  readonly #environment: string
  readonly #source: NamespaceSource
  readonly #compiled: Map<string, CompiledFlag>
  /** Maps flags and segments to the flags that must be recompiled when they change. */
  readonly #flagDependents: Map<string, Set<string>>
  readonly #segmentDependents: Map<string, Set<string>>
  readonly #shared: SharedForms | undefined
  #all: readonly CompiledFlag[] | undefined

  /**
   * Copies the compiled flags of `from`, which must have the same source. Each copy may record dependents of the other;
   * invalidating too much only costs time.
   */
  constructor(environment: string, source: NamespaceSource, shared?: SharedForms, from?: EnvironmentRules) {
    this.#shared = shared
    this.#environment = environment
    this.#source = source
    this.#compiled = new Map(from ? from.#compiled : [])
    this.#flagDependents = new Map(from ? from.#flagDependents : [])
    this.#segmentDependents = new Map(from ? from.#segmentDependents : [])
  }

  find(key: string): CompiledFlag | undefined {
    return this.#compiled.get(key) ?? this.#compile(key)
  }

  all(): readonly CompiledFlag[] {
    this.#all ??= this.#source
      .keys()
      .map((key) => this.find(key))
      .filter((flag) => flag !== undefined)
    return this.#all
  }

  /** The number of flags that are compiled. */
  get size(): number {
    return this.#compiled.size
  }

  draft(definition: FlagDefinition): CompiledFlag {
    return this.compileAlone({ definition, version: '', explainUnusable: () => '', notice: '' })
  }

  /** Invalidates and returns the compiled flags that depend on the flag. */
  flagChanged(key: string): Iterable<string> {
    this.#chains.clear()
    this.#drop(key)
    return this.#dropDependents(this.#flagDependents, key)
  }

  /** Invalidates and returns the compiled flags that depend on the segment. */
  segmentChanged(key: string): Iterable<string> {
    return this.#dropDependents(this.#segmentDependents, key)
  }

  readonly #namedFlags = (key: string): Iterable<string> => this.#references(key).flags.keys()

  readonly #chains = new ReferenceChains(this.#namedFlags)

  readonly #resolver: Resolver = {
    segment: (key) => this.#source.segmentTest(key),
    flag: (key) => this.#referencedFlag(key),
  }

  #compile(key: string): CompiledFlag | undefined {
    const source = this.#source.flag(key)
    if (!source) return undefined
    this.#noteUses(key)
    const compile = () => this.compileAlone(source)
    const flag = this.#shared?.find(key, this.#environment, compile) ?? compile()
    this.#compiled.set(key, flag)
    return flag
  }

  #drop(key: string): void {
    this.#compiled.delete(key)
    this.#shared?.drop(key)
  }

  /** Compiles a flag without keeping it. Keeps the flags that it refers to. */
  compileAlone(source: FlagSource): CompiledFlag {
    const { targeting } = getEffectiveSettings(source.definition, this.#environment)
    return compileFlag(
      source,
      this.#environment,
      this.#resolver,
      countStepsWithReferences(targeting, this.#referenceSource),
    )
  }

  readonly #referenceSource: ReferenceSource = {
    flag: (key) => this.#findTargeting(key),
    segment: (key) => this.#source.segment(key),
  }

  #findTargeting(key: string): Targeting | undefined {
    const source = this.#source.flag(key)
    return source && getEffectiveSettings(source.definition, this.#environment).targeting
  }

  /** A flag also depends on the segments of the flags that it refers to. */
  #noteUses(key: string): void {
    const { flags, segments } = this.#references(key)
    const reached = findReachable(flags.keys(), this.#namedFlags)
    const behind = new Set(segments.keys())
    for (const named of reached) {
      noteDependent(this.#flagDependents, named, key)
      for (const segment of this.#references(named).segments.keys()) behind.add(segment)
    }
    for (const named of this.#source.segmentsBehind(behind)) noteDependent(this.#segmentDependents, named, key)
  }

  #referencedFlag(key: string): ReferencedFlag | string {
    if (this.#chains.isEndless(key)) return `refers to the flag "${key}", whose references are circular or too deep`
    return this.find(key) ?? `refers to the flag "${key}", which does not exist`
  }

  #references(key: string): References {
    const targeting = this.#findTargeting(key)
    return targeting ? collectFlagReferences(targeting) : noReferences
  }

  #dropDependents(dependents: Map<string, Set<string>>, key: string): Iterable<string> {
    this.#all = undefined
    const dropped = dependents.get(key) ?? []
    for (const dependent of dropped) this.#drop(dependent)
    dependents.delete(key)
    return dropped
  }
}

function noteDependent(dependents: Map<string, Set<string>>, named: string, dependent: string): void {
  const known = dependents.get(named)
  if (known) known.add(dependent)
  else dependents.set(named, new Set([dependent]))
}
