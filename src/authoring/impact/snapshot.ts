import { createCompilation } from '../../evaluation/compile/compilation.ts'
import type { CompiledFlag } from '../../evaluation/compile/compiled-flag.ts'
import { compileCondition } from '../../evaluation/compile/conditions/conditions.ts'
import { noFlagsInSegments, SegmentTests } from '../../evaluation/compile/conditions/segment-tests.ts'
import type { Condition, EvaluationContext, FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { EnvironmentRules, type NamespaceSource } from '../../evaluation/ruleset/environment-rules.ts'

export type Matches = (context: EvaluationContext, atMs: number) => boolean

/** Both sides of a change. */
export type Sides<T> = readonly [before: T, after: T]

/** A namespace before or after a change. It compiles flags as the live ruleset does, but later writes cannot alter it. */
export class Snapshot {
  readonly flags: ReadonlyMap<string, FlagDefinition>
  readonly segments: ReadonlyMap<string, SegmentDefinition>
  readonly #rules = new Map<string, EnvironmentRules>()

  constructor(flags: ReadonlyMap<string, FlagDefinition>, segments: ReadonlyMap<string, SegmentDefinition>) {
    this.flags = flags
    this.segments = segments
  }

  compileFlag(key: string, environment: string): CompiledFlag | undefined {
    const flag = this.flags.get(key)
    const rules = this.#rules.getOrInsertComputed(environment, () => new EnvironmentRules(environment, this.#source))
    return flag && rules.draft(flag)
  }

  /** A condition that fails for a context does not match it. */
  compileCondition(condition: Condition): Matches {
    const resolver = { ...noFlagsInSegments, segment: this.#source.segmentTest }
    const test = compileCondition(condition, '', createCompilation(resolver))
    return (context, atMs) => {
      try {
        return test(context, atMs, undefined)
      } catch {
        return false
      }
    }
  }

  /** Returns these segments and all that they refer to. */
  expandSegments(keys: Iterable<string>): ReadonlySet<string> {
    return this.#tests.behind(keys)
  }

  readonly #tests = new SegmentTests((key) => {
    const segment = this.segments.get(key)
    return segment && { register: { live: true, broken: '' }, segment }
  })

  readonly #source: NamespaceSource = {
    flag: (key) => {
      const definition = this.flags.get(key)
      return definition && { definition, version: '', explainUnusable: () => '', notice: '' }
    },
    keys: () => [...this.flags.keys()].sort(),
    segment: (key) => this.segments.get(key),
    segmentTest: (key) => this.#tests.find(key),
    segmentsBehind: (keys) => this.#tests.behind(keys),
  }
}
