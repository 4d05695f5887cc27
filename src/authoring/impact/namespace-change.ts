import type { Steps } from '../../base/pauses/steps.ts'
import { type DefinitionSource, findTransitiveDependents } from '../../evaluation/model/dependents.ts'
import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { readPartKeys } from '../../evaluation/model/part-keys.ts'
import type { Budget } from './budget.ts'
import { compareFlag, type FlagImpact } from './compare-flag.ts'
import { collectInputs } from './flag-inputs.ts'
import { listFlagNotes } from './flag-notes.ts'
import { SegmentLists } from './id-lists.ts'
import type { ImpactPlace } from './impact.ts'
import { type Sides, Snapshot } from './snapshot.ts'
import type { Search } from './value-groups.ts'

/** A flag or segment before and after a write. Null means that it does not exist. */
export interface DefinitionChange {
  readonly kind: 'flag' | 'segment'
  readonly namespace: string
  readonly key: string
  readonly before: object | null
  readonly after: object | null
}

/** What it costs to read a flag's settings, and to set up a comparison, in the units of `Budget`. */
const readCost = 50
const setupCost = 300

/** The part of a write that concerns one namespace. */
export class NamespaceChange {
  /** The changed flags, and those that depend on a changed flag or segment. */
  readonly keys: readonly string[]
  readonly #search: Search
  /** By the settings that were compared, which many environments share. */
  readonly #compared = new Map<string, FlagImpact>()

  constructor(keys: readonly string[], search: Search) {
    this.keys = keys
    this.#search = search
  }

  static *read(
    stored: DefinitionSource,
    namespace: string,
    changes: readonly DefinitionChange[],
    budget: Budget,
  ): Steps<NamespaceChange> {
    const [flags, segments] = [stored.flags(namespace), stored.segments(namespace)]
    const { flag: flagChanges = [], segment: segmentChanges = [] } = Object.groupBy(changes, ({ kind }) => kind)
    function* takeSnapshot(side: 'before' | 'after'): Steps<Snapshot> {
      return new Snapshot(yield* overlay(flags, flagChanges, side), yield* overlay(segments, segmentChanges, side))
    }
    const snapshots = [yield* takeSnapshot('before'), yield* takeSnapshot('after')] as const
    const dependents = yield* findTransitiveDependents(
      { flags: () => flags, segments: () => segments },
      namespace,
      changes,
    )
    const keys = withoutAliases([...new Set([...flagChanges, ...dependents].map(({ key }) => key))], snapshots)
    return new NamespaceChange(keys, { snapshots, budget, segmentLists: new SegmentLists(snapshots, budget) })
  }

  /** Throws OutOfBudget. */
  *compare(place: ImpactPlace, nowMs: number): Steps<FlagImpact> {
    const { key, environment } = place
    const {
      snapshots: [before, after],
      budget,
    } = this.#search
    const notes = [...listFlagNotes([before.flags.get(key), after.flags.get(key)], environment, nowMs)]
    const inputs = [collectInputs(before, key, environment), collectInputs(after, key, environment)] as const
    const settings = inputs.map(({ flags }) => JSON.stringify(flags))
    const id = settings.join()
    if (budget.spend(readCost + id.length / 100)) yield
    const segments = inputs.flatMap((side) =>
      side.segments.flatMap((segment) => [segment.key, ...readPartKeys(segment)]),
    )
    const hasSameSegments = segments.every((name) => before.segments.get(name) === after.segments.get(name))
    if (settings[0] === settings[1] && hasSameSegments) return { changes: [], notes }

    if (!this.#compared.has(id) && budget.spend(setupCost)) yield
    const impact = this.#compared.get(id) ?? (yield* compareFlag(this.#search, place, inputs, nowMs))
    this.#compared.set(id, impact)
    const relevant = notes.filter(({ code }) => code !== 'OFF' || impact.changes.length === 0)
    return { changes: impact.changes, notes: [...relevant, ...impact.notes] }
  }
}

function* overlay<Definition extends FlagDefinition | SegmentDefinition>(
  stored: readonly Definition[],
  changes: readonly DefinitionChange[],
  side: 'before' | 'after',
): Steps<ReadonlyMap<string, Definition>> {
  const definitions = new Map<string, Definition>()
  for (const definition of stored) {
    definitions.set(definition.key, definition)
    if (definitions.size % 2_000 === 0) yield
  }
  for (const { key, [side]: definition } of changes) {
    if (definition) definitions.set(key, definition as Definition)
    else definitions.delete(key)
  }
  return definitions
}

/** A renamed flag is compared under its old key while it is being renamed, and under its new key from then on. */
function withoutAliases(keys: readonly string[], [before, after]: Sides<Snapshot>): readonly string[] {
  const newKeys = new Set(keys.flatMap((key) => (before.flags.has(key) ? findRenameTarget(after.flags.get(key)) : [])))
  return keys.filter((key) => {
    if (!before.flags.has(key)) return !newKeys.has(key)
    return !(findRenameTarget(before.flags.get(key)) && findRenameTarget(after.flags.get(key)))
  })
}
