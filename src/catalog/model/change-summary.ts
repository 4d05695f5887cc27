import { resourceKey } from '../../base/register-keys.ts'
import type { Flag, Segment } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { BatchReport, ResourceChange } from './resource-change.ts'
import { withoutProvenance } from './resource-change.ts'
import { findWholeKey, joinParts, type ReadSegment } from './segment-parts.ts'

type Resource = Pick<ResourceChange, 'kind' | 'namespace' | 'key'>

/** Changes as users see them, where a split segment counts as one (see `long-segments.ts`). */
export class ChangeSummary {
  readonly #changes: ReadonlyMap<string, ResourceChange>
  readonly #stored: (namespace: string, key: string) => Segment | undefined

  /** `stored` returns a stored segment. */
  constructor(changes: readonly ResourceChange[], stored: (namespace: string, key: string) => object | undefined) {
    this.#changes = new Map(changes.map((one) => [resourceKey(one.kind, one.namespace, one.key), one]))
    this.#stored = stored as (namespace: string, key: string) => Segment | undefined
  }

  /** Returns one change per flag and segment, without the users of parts. */
  list(): readonly ResourceChange[] {
    return [...this.#wholeChanges()]
  }

  /** Returns the definitions of a change of `list`, with all users. */
  withUsers(change: ResourceChange): ResourceChange {
    const { kind, namespace, before, after } = change
    const joined = (definition: object | null, read: ReadSegment) =>
      definition && withoutProvenance(kind === 'flag' ? (definition as Flag) : joinParts(definition as Segment, read))
    return {
      ...change,
      before: joined(before, (key) => this.#stored(namespace, key)),
      after: joined(after, (key) => this.#find(namespace, key)),
    }
  }

  /** Counts the changes, one per step. `named` are the flags and segments of the request, which can be unchanged. */
  *count(named: readonly Resource[]): Generator<undefined, BatchReport> {
    const toResourceId = (one: Resource) => resourceKey(one.kind, one.namespace, this.#resolveKey(one))
    const counts = { created: 0, updated: 0, unchanged: 0, deleted: 0 }
    const counted = new Set<string>()
    for (const change of this.#wholeChanges()) {
      yield
      if (recordsOnly(change)) continue
      counted.add(toResourceId(change))
      counts[change.before === null ? 'created' : change.after === null ? 'deleted' : 'updated']++
    }
    for (const id of named.values().map(toResourceId)) {
      if (!counted.has(id)) counts.unchanged++
      counted.add(id)
      yield
    }
    return counts
  }

  *#wholeChanges(): Iterable<ResourceChange> {
    const found = new Set<string>()
    for (const change of this.#changes.values()) {
      const { kind, namespace } = change
      const key = this.#resolveKey(change)
      const id = resourceKey(kind, namespace, key)
      if (found.has(id)) continue
      found.add(id)
      const stored = this.#stored(namespace, key) ?? null
      yield this.#changes.get(id) ?? { kind, namespace, key, before: stored, after: stored }
    }
  }

  #resolveKey({ kind, namespace, key }: Resource): string {
    if (kind === 'flag') return key
    return findWholeKey(key, (one) => this.#find(namespace, one) ?? this.#stored(namespace, one))
  }

  #find(namespace: string, key: string): Segment | undefined {
    const change = this.#changes.get(resourceKey('segment', namespace, key))
    return change ? ((change.after ?? undefined) as Segment | undefined) : this.#stored(namespace, key)
  }
}

/** Returns whether a change keeps the definition, as the switch-off of a flag that is already off does. */
function recordsOnly({ kind, before, after }: ResourceChange): boolean {
  return kind === 'flag' && before !== null && sameJson(withoutProvenance(before as Flag), after)
}
