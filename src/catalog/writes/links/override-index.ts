import type { DefinitionSource } from '../../../evaluation/model/dependents.ts'
import type { SegmentDefinition } from '../../../evaluation/model/model.ts'
import { parseOverrideKey } from '../../../evaluation/model/override-keys.ts'
import type { ResourceChange } from '../../model/resource-change.ts'

/** The environments that override each segment, by its shared key. */
type Overrides = ReadonlyMap<string, readonly string[]>

/** The ruleset keeps its list of segments until one of them changes, so flag writes reuse the index. */
const storedOverrides = new WeakMap<readonly SegmentDefinition[], Overrides>()

/** A namespace's overrides as they will be after a write. */
export class OverrideIndex {
  /** The environments that gain or lose an override. */
  readonly changing = new Set<string>()
  readonly #stored: Overrides
  readonly #changed = new Map<string, readonly string[]>()

  constructor(stored: Pick<DefinitionSource, 'segments'>, namespace: string, changes: readonly ResourceChange[]) {
    this.#stored = storedOverrides.getOrInsertComputed(stored.segments(namespace), indexOverrides)
    for (const { kind, key, after } of changes) {
      const override = kind === 'segment' && parseOverrideKey(key)
      if (!override || override.isPart) continue
      const { sharedKey, environment } = override
      const names = this.listEnvironments(sharedKey)
      if (names.includes(environment) === (after !== null)) continue
      this.changing.add(environment)
      this.#changed.set(sharedKey, after ? [...names, environment] : names.filter((name) => name !== environment))
    }
  }

  listEnvironments(sharedKey: string): readonly string[] {
    return this.#changed.get(sharedKey) ?? this.#stored.get(sharedKey) ?? []
  }
}

function indexOverrides(segments: readonly SegmentDefinition[]): Overrides {
  const overrides = new Map<string, string[]>()
  for (const { key } of segments) {
    const override = parseOverrideKey(key)
    if (override && !override.isPart) overrides.getOrInsert(override.sharedKey, []).push(override.environment)
  }
  return overrides
}
