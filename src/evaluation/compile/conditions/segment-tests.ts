import type { SegmentDefinition } from '../../model/model.ts'
import { collectSegmentReferences, findReachable, ReferenceChains } from '../../model/references.ts'
import { type Compilation, createCompilation, type Resolver, type SegmentTest, type Test } from '../compilation.ts'
import { decideOnce } from '../deciding.ts'
import { testWholeSegment } from '../explain/whole-trace.ts'
import { compileAttribute, stringifySubject } from './attribute.ts'
import { compileCondition } from './conditions.ts'
import { compileHideId } from './hidden-ids.ts'

const readTargetingKey = compileAttribute('targetingKey')

/** A segment to compile. `segment` is undefined if it was deleted or is unreadable. */
export interface SegmentSource {
  readonly register: { readonly live: boolean; readonly broken: string }
  readonly segment: SegmentDefinition | undefined
}

interface Compiled extends SegmentTest {
  readonly fault: string
}

/**
 * A namespace's compiled segments, shared by all flags. Each is compiled on first use and cached until it or a segment
 * that it refers to changes.
 */
export class SegmentTests {
  readonly #source: (key: string) => SegmentSource | undefined
  readonly #compiled: Map<string, Compiled>
  readonly #dependents: Map<string, Set<string>>

  /**
   * Copies the compiled segments of `from`, which must have the same source. Each copy may record dependents of the
   * other; invalidating too much only costs time.
   */
  constructor(source: (key: string) => SegmentSource | undefined, from?: SegmentTests) {
    this.#source = source
    this.#compiled = new Map(from ? from.#compiled : [])
    this.#dependents = new Map(from ? from.#dependents : [])
  }

  /** Returns the test of a segment, or the reason why it is unusable. */
  find(key: string): SegmentTest | string {
    return this.#find(key)
  }

  /** Returns the issue of a segment, or ''. */
  findFault(key: string): string {
    const compiled = this.#find(key)
    return typeof compiled === 'string' ? compiled : compiled.fault
  }

  /** Returns these segments and all segments that they refer to, directly or indirectly. */
  behind(keys: Iterable<string>): ReadonlySet<string> {
    return findReachable(keys, this.#named)
  }

  changed(key: string): void {
    this.#chains.clear()
    this.#compiled.delete(key)
    for (const dependent of this.#dependents.get(key) ?? []) this.#compiled.delete(dependent)
    this.#dependents.delete(key)
  }

  readonly #named = (key: string): Iterable<string> => {
    const segment = this.#source(key)?.segment
    return segment ? collectSegmentReferences(segment).segments.keys() : []
  }

  readonly #chains = new ReferenceChains(this.#named)

  readonly #resolver: Resolver = { ...noFlagsInSegments, segment: (key) => this.find(key) }

  #find(key: string): Compiled | string {
    const known = this.#compiled.get(key)
    if (known) return known
    const source = this.#source(key)
    if (!source?.register.live) return `refers to the segment "${key}", which does not exist`
    if (!source.segment) return `refers to the segment "${key}", whose register ${source.register.broken}`
    if (this.#chains.isEndless(key)) return `refers to the segment "${key}", whose references are circular or too deep`
    return this.#compile(key, source.segment)
  }

  #compile(key: string, segment: SegmentDefinition): Compiled {
    for (const named of this.behind(this.#named(key))) {
      const dependents = this.#dependents.get(named)
      if (dependents) dependents.add(key)
      else this.#dependents.set(named, new Set([key]))
    }
    const compilation = createCompilation(this.#resolver)
    const test = decideOnce(compileSegment(segment, compilation, `segment:${key}.`))
    const { changesAnytime } = compilation
    const compiled = {
      test,
      changesAnytime,
      fault: compilation.faults.map(({ path, message }) => `${path} ${message}`).join('; '),
    }
    this.#compiled.set(key, compiled)
    return compiled
  }
}

/**
 * Compiles the membership of a segment: `excluded` takes precedence over `included`, and `included` over `if`. A
 * segment without any of them is empty. Never throws. `at` is the path for issues and traces, '' for the segment
 * itself.
 */
export function compileSegment(segment: SegmentDefinition, compilation: Compilation, at = ''): Test {
  const included = toUserSet(segment.included)
  const excluded = toUserSet(segment.excluded)
  const hide = compileHideId(segment.idSalt)
  const test = segment.if ? compileCondition(segment.if, `${at}if`, compilation) : undefined
  return (context, nowMs, trace) => {
    const subject = stringifySubject(readTargetingKey(context))
    if (subject !== undefined) {
      const id = hide ? hide(segment.idsIgnoreCase ? subject.toLowerCase() : subject) : subject
      const listed = excluded.has(id) ? 'excluded' : included.has(id) ? 'included' : undefined
      if (listed) {
        const outcome = listed === 'included'
        if (trace) trace.push({ kind: 'listed', at: at + listed, subject: 'targetingKey', actual: subject, outcome })
        return outcome
      }
    }
    if (!test) return false
    if (trace) return testWholeSegment(segment, at, (steps) => test(context, nowMs, steps), trace)
    return test(context, nowMs, trace)
  }
}

const noUsers: readonly string[] = []
const userSets = new WeakMap<readonly string[], ReadonlySet<string>>()

/** Returns the same set for the same list, so that previewing a change does not copy a long segment. */
export function toUserSet(users = noUsers): ReadonlySet<string> {
  const set = userSets.get(users) ?? new Set(users)
  userSets.set(users, set)
  return set
}

/**
 * A segment cannot refer to a flag, because segments apply to all environments and flag results differ between them.
 */
export const noFlagsInSegments = {
  flag: () => 'is not allowed in segments, because the result of a flag depends on the environment',
} as const
