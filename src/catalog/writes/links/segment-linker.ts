import { repointCondition, repointRules } from '../../../authoring/edits/repoint-segments.ts'
import { withEnvironmentSettings } from '../../../authoring/edits/with-settings.ts'
import type { Steps } from '../../../base/pauses/steps.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listFlagEnvironments,
} from '../../../evaluation/model/effective-settings.ts'
import type { Flag, FlagDefinition, Segment, SegmentDefinition } from '../../../evaluation/model/model.ts'
import { parseOverrideKey, toOverrideKey, toSharedKey } from '../../../evaluation/model/override-keys.ts'
import { collectFlagReferences } from '../../../evaluation/model/references.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import { type ResourceChange, withoutProvenance } from '../../model/resource-change.ts'
import { type Definitions, resourceId, untouched } from '../pending-write.ts'
import { parseForkKey } from './fork-keys.ts'
import { OverrideIndex } from './override-index.ts'
/**
 * Maintains one invariant during a write: a segment reference points to its environment's override if there is one, and
 * otherwise to the shared segment.
 */
export class SegmentLinker {
  readonly #stored: Definitions
  readonly #changes: readonly ResourceChange[]
  /** Both by namespace. */
  readonly #segmentChanges: ReadonlyMap<string, readonly ResourceChange[]>
  readonly #indexes = new Map<string, OverrideIndex>()

  constructor(stored: Definitions, changes: readonly ResourceChange[]) {
    this.#stored = stored
    this.#changes = changes
    this.#segmentChanges = Map.groupBy(
      changes.filter(({ kind }) => kind === 'segment'),
      ({ namespace }) => namespace,
    )
  }

  /** Returns the same object if all of its references are right. */
  link(change: ResourceChange): ResourceChange {
    const { kind, before, after } = change
    if (!after) return change
    const linked =
      kind === 'flag'
        ? this.#linkFlag(after as FlagDefinition, before as FlagDefinition | null)
        : this.#linkSegment(after as SegmentDefinition)
    return linked === after ? change : { ...change, after: linked }
  }

  /** Returns changes for the flags and segments outside the write that refer to an override that it adds or removes. */
  *linkDependents(): Steps<readonly ResourceChange[]> {
    const dependents: ResourceChange[] = []
    for (const namespace of this.#segmentChanges.keys()) {
      if (this.#getIndex(namespace).changing.size === 0) continue
      const others = untouched(this.#stored, new Set(this.#changes.map(resourceId)))
      for (const kind of ['flag', 'segment'] as const)
        for (const before of others[`${kind}s`](namespace)) {
          yield
          const unchanged = {
            kind,
            namespace,
            key: before.key,
            before,
            after: withoutProvenance(before as Flag | Segment),
          }
          const linked = this.link(unchanged)
          if (linked !== unchanged) dependents.push(linked)
        }
    }
    return dependents
  }

  #linkSegment(segment: SegmentDefinition): SegmentDefinition {
    if (!segment.if) return segment
    const environment = parseOverrideKey(segment.key)?.environment ?? defaultEnvironment
    const linked = repointCondition(segment.if, (key) => this.#resolve(segment.namespace, key, environment))
    return sameJson(linked, segment.if) ? segment : { ...segment, if: linked }
  }

  #linkFlag(after: FlagDefinition, before: FlagDefinition | null): FlagDefinition {
    const keys = [after, ...Object.values(after.environments ?? {})].flatMap((own) => [
      ...collectFlagReferences(own).segments.keys(),
    ])
    if (keys.length === 0) return after
    const index = this.#getIndex(after.namespace)
    const overriding = keys.flatMap((key) => index.listEnvironments(toSharedKey(key)))
    let flag = after
    for (const name of new Set([...listFlagEnvironments(after), ...overriding])) {
      const { rules = [] } = getEffectiveSettings(flag, name).targeting
      const linked = repointRules(rules, (key) => this.#resolve(after.namespace, key, name))
      if (sameJson(linked, rules)) continue
      const isChanging = index.changing.has(name)
      // An older node can leave a wrong link behind. Repairing it in passing could make a switch-off need approval.
      if (before && !isChanging && sameJson(rules, getEffectiveSettings(before, name).targeting.rules)) continue
      const inheritsAgain = isChanging && sameJson(linked, flag.rules)
      flag = withEnvironmentSettings(flag, name, { rules: inheritsAgain ? undefined : linked })
    }
    return flag
  }

  #resolve(namespace: string, key: string, environment: string): string {
    if (parseOverrideKey(key)?.isPart) return key
    const isOverridden = (name: string) => this.#getIndex(namespace).listEnvironments(name).includes(environment)
    const sharedKey = toSharedKey(key)
    if (isOverridden(sharedKey)) return toOverrideKey(sharedKey, environment)
    // Scripts can still know an imported override as `KEY.ENVIRONMENT`.
    const original = parseForkKey(key, environment)
    return original && isOverridden(original) && !this.#exists(namespace, key)
      ? toOverrideKey(original, environment)
      : sharedKey
  }

  #exists(namespace: string, key: string): boolean {
    return Boolean(
      this.#stored.segment(namespace, key) ?? this.#segmentChanges.get(namespace)?.some((one) => one.key === key),
    )
  }

  #getIndex(namespace: string): OverrideIndex {
    return this.#indexes.getOrInsertComputed(
      namespace,
      () => new OverrideIndex(this.#stored, namespace, this.#segmentChanges.get(namespace) ?? []),
    )
  }
}
