import { referenceDepthMax } from '../../base/limits.ts'
import type { Condition, SegmentDefinition, Targeting } from './model.ts'

/** The referenced flags and segments, each with the path of its first reference. */
export interface References {
  readonly flags: ReadonlyMap<string, string>
  readonly segments: ReadonlyMap<string, string>
}

export const noReferences: References = { flags: new Map(), segments: new Map() }

interface Found {
  readonly flags: Map<string, string>
  readonly segments: Map<string, string>
}

/** Returns the references of a flag in one environment. `locate` returns the paths of its properties. */
export function collectFlagReferences(
  targeting: Targeting,
  locate: (property: keyof Targeting) => string = (property) => property,
): References {
  const { prerequisites = [], rules = [] } = targeting
  // Most flags have no references, so their paths are not needed.
  if (prerequisites.length === 0 && !rules.some((rule) => namesOthers(rule.if))) return noReferences
  const found: Found = { flags: new Map(), segments: new Map() }
  for (const [index, { flag }] of prerequisites.entries()) {
    note(found.flags, flag, `${locate('prerequisites')}[${index}].flag`)
  }
  for (const [index, rule] of rules.entries()) search(rule.if, `${locate('rules')}[${index}].if`, found)
  return found
}

export function collectSegmentReferences(segment: SegmentDefinition): References {
  const found: Found = { flags: new Map(), segments: new Map() }
  if (segment.if) search(segment.if, 'if', found)
  return found
}

function namesOthers(condition: Condition): boolean {
  if ('all' in condition) return condition.all.some(namesOthers)
  if ('any' in condition) return condition.any.some(namesOthers)
  if ('not' in condition) return namesOthers(condition.not)
  return 'segment' in condition || 'flag' in condition
}

function search(condition: Condition, at: string, found: Found): void {
  if ('all' in condition)
    for (const [index, inner] of condition.all.entries()) search(inner, `${at}.all[${index}]`, found)
  else if ('any' in condition)
    for (const [index, inner] of condition.any.entries()) search(inner, `${at}.any[${index}]`, found)
  else if ('not' in condition) search(condition.not, `${at}.not`, found)
  else if ('segment' in condition) note(found.segments, condition.segment, `${at}.segment`)
  else if ('flag' in condition) note(found.flags, condition.flag, `${at}.flag`)
}

function note(paths: Map<string, string>, key: string, path: string): void {
  if (!paths.has(key)) paths.set(key, path)
}

/** Returns all keys that are reachable from the start keys, which are included. */
export function findReachable(start: Iterable<string>, next: (key: string) => Iterable<string>): Set<string> {
  const reached = new Set(start)
  // Iterating over a set includes elements that are added meanwhile.
  for (const key of reached) for (const named of next(key)) reached.add(named)
  return reached
}

/** Returns the reachable keys from which `target` is reachable. */
export function findAncestors(
  target: string,
  start: Iterable<string>,
  next: (key: string) => Iterable<string>,
): ReadonlySet<string> {
  const namedBy = new Map<string, string[]>()
  for (const key of findReachable(start, next)) {
    for (const named of next(key)) {
      const users = namedBy.get(named)
      if (users) users.push(key)
      else namedBy.set(named, [key])
    }
  }
  return findReachable([target], (key) => namedBy.get(key) ?? [])
}

/** Deeper chains count as endless. */
const recursionMax = 1_000

/**
 * Finds chains of references with more than `referenceDepthMax` links, including circular ones. The result does not
 * depend on the starting point or on earlier compilations, so all nodes agree. Caches the result for each key until a
 * change.
 */
export class ReferenceChains {
  readonly #next: (key: string) => Iterable<string>
  /** The longest chain from a key. Infinity for circular references. */
  readonly #lengths = new Map<string, number>()
  readonly #open = new Set<string>()
  /** Keys evaluated at the limit of the recursion. The result is not valid for keys further down the chain. */
  readonly #tentative: string[] = []
  #gaveUp = false

  constructor(next: (key: string) => Iterable<string>) {
    this.#next = next
  }

  isEndless(key: string): boolean {
    return this.#lengthFrom(key) > referenceDepthMax
  }

  /** Must be called when references change. */
  clear(): void {
    this.#lengths.clear()
  }

  #settle(): void {
    for (const key of this.#tentative) this.#lengths.delete(key)
    this.#tentative.length = 0
    this.#gaveUp = false
  }

  #lengthFrom(key: string): number {
    const known = this.#lengths.get(key)
    if (known !== undefined) return known
    if (this.#open.has(key)) return Number.POSITIVE_INFINITY
    if (this.#open.size >= recursionMax) {
      this.#gaveUp = true
      return Number.POSITIVE_INFINITY
    }
    this.#open.add(key)
    let longest = 0
    for (const named of this.#next(key)) longest = Math.max(longest, this.#lengthFrom(named))
    this.#open.delete(key)
    this.#lengths.set(key, longest + 1)
    if (this.#gaveUp) this.#tentative.push(key)
    if (this.#open.size === 0) this.#settle()
    return longest + 1
  }
}
