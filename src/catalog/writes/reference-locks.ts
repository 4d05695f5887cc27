import type { Steps } from '../../base/pauses/steps.ts'
import { resourceKey } from '../../base/register-keys.ts'
import type { Existing } from '../../evaluation/compile/check/check-references.ts'
import { isForPages } from '../../evaluation/model/available-to.ts'
import { referencesOf } from '../../evaluation/model/dependents.ts'
import { defaultEnvironment, settingsIn } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import type { References } from '../../evaluation/model/references.ts'
import { flagReferences, segmentReferences } from '../../evaluation/model/references.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import { idOf } from './pending-write.ts'

type Kind = ResourceChange['kind']
type Target = Pick<ResourceChange, 'kind' | 'namespace' | 'key'>

/** The effect of a write on the references between flags and segments. */
export interface ReferenceChange {
  /** The ids of what it creates, deletes, makes available to other clients, or gives a new reference. */
  readonly changed: ReadonlySet<string>
  /** The targets of their references, by their ids. */
  readonly targets: ReadonlyMap<string, Target>
}

interface Lock {
  readonly changed: ReadonlySet<string>
  /** The ids of the targets, and of all that these refer to. */
  readonly needed: ReadonlySet<string>
  readonly released: Promise<void>
}

/** The error of a write that must wait for another one. See `retryWhileLocked`. */
class ReferencesLocked extends Error {
  readonly released: Promise<void>

  constructor(released: Promise<void>) {
    super('Another write changes the same references.')
    this.released = released
  }
}

/**
 * Separates writes that are valid alone, but would leave a missing reference or a circle together. Checks read only
 * the visible ruleset, so they cannot find this. Invariants:
 * 1. From its checks until it is visible, no other local write deletes what the new references of a write lead to, or
 *    adds a reference there.
 * 2. All other writes run in parallel and share a commit. A switch-off never waits here.
 * 3. A write takes its `KeyLocks` first, so that deadlocks are impossible.
 */
export class ReferenceLocks {
  readonly #stored: Existing
  readonly #locks = new Set<Lock>()

  constructor(stored: Existing) {
    this.#stored = stored
  }

  /** Starts `write` immediately, or rejects without it. Call it within `retryWhileLocked`. */
  async run<Result>({ changed, targets }: ReferenceChange, write: () => Promise<Result>): Promise<Result> {
    if (changed.size === 0) return write()
    const needed = this.#findReachable(targets)
    for (const other of this.#locks)
      if (!needed.isDisjointFrom(other.changed) || !changed.isDisjointFrom(other.needed))
        throw new ReferencesLocked(other.released)
    const { promise: released, resolve: release } = Promise.withResolvers<void>()
    const lock = { changed, needed, released }
    this.#locks.add(lock)
    try {
      return await write()
    } finally {
      this.#locks.delete(lock)
      release()
    }
  }

  #findReachable(targets: ReferenceChange['targets']): ReadonlySet<string> {
    const reached = new Map(targets)
    // The iteration includes entries that it adds to the map.
    for (const { kind, namespace, key } of reached.values()) {
      const definition = this.#stored[kind](namespace, key)
      if (definition) addTargets(reached, namespace, referencesOf(definition))
    }
    return new Set(reached.keys())
  }
}

/** Repeats an attempt after each write that `ReferenceLocks` has found in its way. */
export async function retryWhileLocked<Result>(attempt: () => Promise<Result>): Promise<Result> {
  for (;;) {
    try {
      return await attempt()
    } catch (error) {
      if (!(error instanceof ReferencesLocked)) throw error
      await error.released
    }
  }
}

export function* findReferenceChange(changes: readonly ResourceChange[]): Steps<ReferenceChange> {
  const changed = new Set<string>()
  const targets = new Map<string, Target>()
  for (const change of changes) {
    yield
    if (!affectsReferences(change)) continue
    changed.add(idOf(change))
    if (change.after)
      addTargets(targets, change.namespace, referencesOf(change.after as FlagDefinition | SegmentDefinition))
  }
  return { changed, targets }
}

function addTargets(
  targets: Map<string, Target>,
  namespace: string,
  keys: Record<`${Kind}s`, readonly string[]>,
): void {
  for (const kind of ['flag', 'segment'] as const)
    for (const key of keys[`${kind}s`]) targets.set(resourceKey(kind, namespace, key), { kind, namespace, key })
}

function affectsReferences({ kind, before, after }: ResourceChange): boolean {
  if (!before || !after) return true
  if (kind === 'segment')
    return gainsReference(segmentReferences(before as SegmentDefinition), segmentReferences(after as SegmentDefinition))
  const earlier = before as FlagDefinition
  const later = after as FlagDefinition
  if (isForPages(earlier) !== isForPages(later)) return true
  const referencesIn = (flag: FlagDefinition, environment: string) =>
    flagReferences(settingsIn(flag, environment).targeting)
  const environments = [defaultEnvironment, ...Object.keys({ ...earlier.environments, ...later.environments })]
  return environments.some((name) => gainsReference(referencesIn(earlier, name), referencesIn(later, name)))
}

function gainsReference(before: References, after: References): boolean {
  return (['flags', 'segments'] as const).some((kind) => after[kind].keys().some((key) => !before[kind].has(key)))
}
