import { allNamespaces, parseRulesetKey } from '../../base/register-keys.ts'
import { provideAllLibraries } from '../compile/all-libraries.ts'
import type { CompiledFlag } from '../compile/compiled-flag.ts'
import type { OtherFlags } from '../model/dependents.ts'
import type { Flag, FlagDefinition, Segment } from '../model/model.ts'
import type { LastWrites } from './assemble-flag.ts'
import { NamespaceRules, type RulesetSize } from './namespace-rules.ts'
import { Preparation } from './preparation.ts'
import type { Generation } from './registers.ts'
import type { FlagStop } from './stops.ts'
import type { AppliedChange, RegisterValue } from './versions.ts'

export type { AppliedChange, CompiledFlag, RegisterValue }

/** All flags and segments, assembled from registers and compiled. Evaluates from memory. */
export interface Ruleset {
  /** Applies changed registers. Compiles affected flags on their next use. Never throws. */
  apply(changes: Iterable<RegisterValue>): AppliedChange
  /** Starts a change that is too large for one turn of the event loop. Only one at a time. */
  prepare(): Preparation
  /** Compiles flags that changed and were not used since, one per step. */
  compile(): Generator<undefined, void>
  /** Compiles the flags of one environment, one per step. Returns undefined if `all` needs little time anyway. */
  compileEnvironment(namespace: string, environment: string): Generator<undefined, void> | undefined
  /** Compiles segments, one part per step. Otherwise the first flag that uses long segments compiles them at once. */
  compileSegments(namespace: string): Generator<undefined, void>
  /** Searches the changed flags and segments for errors, one per step, so that `size` and `invalidFlags` are quick. */
  findInvalid(): Generator<undefined, void>
  /** Returns the keys of the flags with an error in any environment. */
  invalidFlags(namespace: string): ReadonlySet<string>
  /** Returns the error of a flag in one environment, or ''. Unlike `find`, it does not keep the compiled flag. */
  findFault(namespace: string, environment: string, key: string): string
  /** Identifies what an environment serves. Changes in other environments do not affect it. Equal on all nodes. */
  version(namespace: string, environment: string): string
  find(namespace: string, environment: string, key: string): CompiledFlag | undefined
  /** Returns all flags of a namespace in one environment, sorted by key. The array is stable until the next change. */
  all(namespace: string, environment: string): readonly CompiledFlag[]
  /**
   * Returns the effective environment: `default` if the requested one was not created, and no flag of the namespace
   * names it.
   */
  environment(namespace: string, asked: string): string
  /** Returns the environments in which flags without settings are disabled, sorted. */
  startingOff(namespace: string): readonly string[]
  /** Returns the context that `lintFlag` needs. */
  others(namespace: string): OtherFlags
  flag(namespace: string, key: string): Flag | undefined
  /** Returns when the effective settings of a flag were written, or undefined if it does not exist. */
  lastWrites(namespace: string, key: string, environment: string): LastWrites | undefined
  /** Returns the stops of a flag, oldest first, also of a deleted one. Without a key, those of all flags. */
  stops(namespace: string, key?: string): readonly FlagStop[]
  /** Returns the stamp of the newest write in any namespace, or ''. */
  latestStamp(): string
  /** Returns the stops of all namespaces. */
  allStops(): readonly FlagStop[]
  /** Returns the environments in which a flag is off only because a stop overrides its stored switch. */
  overridden(namespace: string, key: string): readonly string[]
  /** Sorted by key. */
  flags(namespace: string): readonly Flag[]
  segment(namespace: string, key: string): Segment | undefined
  /** Returns a text that identifies the content of a segment together with its parts. See `computeVersion`. */
  segmentVersion(namespace: string, key: string): string | undefined
  /** Sorted by key. */
  segments(namespace: string): readonly Segment[]
  /** Returns whether the namespace has flags or segments. */
  isUsed(namespace: string): boolean
  /** Returns the names of all namespaces with flags or segments, sorted. */
  namespaces(): readonly string[]
  /** Returns the generation for a write, for `splitFlag` and similar functions. */
  generation(kind: 'flag' | 'segment', namespace: string, key: string): Generation
  /** Compiles a definition as if it were stored. */
  draft(definition: FlagDefinition, environment: string): CompiledFlag
  size(): RulesetSize
  /** Returns the stored size of all flags and segments. */
  bytes(): number
}

/** Flags that take about 10 ms to compile. */
const compiledAtOnceMax = 400

export function createRuleset(): Ruleset {
  provideAllLibraries()
  const rules = new Map<string, NamespaceRules>()
  const nothing = new NamespaceRules('')
  let preparation: Preparation | undefined

  function getRules(namespace: string): NamespaceRules {
    return rules.get(namespace) ?? rules.get(allNamespaces) ?? nothing
  }

  function take(change: RegisterValue, touched: Map<string, NamespaceRules>): void {
    const name = parseRulesetKey(change.key)
    if (!name) return
    let home = rules.get(name.namespace)
    if (!home) {
      home = new NamespaceRules(name.namespace)
      rules.set(name.namespace, home)
    }
    touched.set(name.namespace, home)
    home.take(name, change)
    preparation?.onApplied(change)
  }

  return {
    apply(changes) {
      const touched = new Map<string, NamespaceRules>()
      for (const change of changes) take(change, touched)
      for (const [namespace, home] of touched.has(allNamespaces) ? rules : touched)
        if (home.follow(rules.get(allNamespaces))) touched.set(namespace, home)
      const applied = [...touched].map(([namespace, home]) => [namespace, home.assemble()] as const)
      return { namespaces: new Map(applied.filter(([, { flags, segments }]) => flags.size > 0 || segments.size > 0)) }
    },
    prepare() {
      preparation = new Preparation(rules)
      return preparation
    },
    *compile() {
      for (const home of [...rules.values()]) yield* home.compile()
    },
    compileEnvironment(namespace, environment) {
      if (getRules(namespace).countUncompiled(environment) <= compiledAtOnceMax) return undefined
      return (function* () {
        yield* getRules(namespace).compileSegments()
        for (const { key } of getRules(namespace).flags()) {
          getRules(namespace).rules(environment).find(key)
          yield
        }
      })()
    },
    compileSegments: (namespace) => getRules(namespace).compileSegments(),
    *findInvalid() {
      for (const home of rules.values()) yield* home.findInvalid()
    },
    invalidFlags: (namespace) => getRules(namespace).invalidFlags(),
    findFault: (namespace, environment, key) => getRules(namespace).findFault(environment, key),
    version: (namespace, environment) => getRules(namespace).getEnvironmentVersion(environment),
    find: (namespace, environment, key) => rules.get(namespace)?.rules(environment).find(key),
    all: (namespace, environment) => getRules(namespace).rules(environment).all(),
    environment: (namespace, asked) => getRules(namespace).environment(asked),
    startingOff: (namespace) => getRules(namespace).startingOff,
    others: getRules,
    flag: (namespace, key) => getRules(namespace).flag(key),
    lastWrites: (namespace, key, environment) => getRules(namespace).lastWrites(key, environment),
    stops: (namespace, key) => getRules(namespace).stops(key),
    latestStamp: () => rules.values().reduce((max, { latestStamp }) => (latestStamp > max ? latestStamp : max), ''),
    allStops: () => [...rules.values()].flatMap((home) => home.stops()),
    overridden: (namespace, key) => getRules(namespace).overridden(key),
    flags: (namespace) => getRules(namespace).flags(),
    segment: (namespace, key) => getRules(namespace).segment(key),
    segmentVersion: (namespace, key) => getRules(namespace).segmentVersion(key),
    segments: (namespace) => getRules(namespace).segments(),
    isUsed: (namespace) => !getRules(namespace).isEmpty(),
    namespaces: () => [...rules].flatMap(([name, home]) => (home.isEmpty() ? [] : [name])).sort(),
    generation: (kind, namespace, key) => getRules(namespace).generation(kind, key),
    draft: (definition, environment) => getRules(definition.namespace).draft(definition, environment),
    bytes: () => [...rules.values()].reduce((sum, home) => sum + home.bytes, 0),
    size() {
      const sizes = [...rules.values()].map((home) => home.size())
      const sum = (of: 'flags' | 'segments' | 'faults') => sizes.reduce((total, size) => total + size[of], 0)
      return {
        flags: sum('flags'),
        segments: sum('segments'),
        get faults() {
          return sum('faults')
        },
      }
    },
  }
}
