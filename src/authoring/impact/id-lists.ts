import { mapInSteps, type Steps } from '../../base/pauses/steps.ts'
import { stringifySubject } from '../../evaluation/compile/conditions/attribute.ts'
import { toUserSet } from '../../evaluation/compile/conditions/segment-tests.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { toSharedKey } from '../../evaluation/model/override-keys.ts'
import { readPartKeys } from '../../evaluation/model/part-keys.ts'
import { formatName } from '../description/format-value.ts'
import type { Budget } from './budget.ts'
import type { Sides, Snapshot } from './snapshot.ts'

/** Longer lists are sampled. */
const sampleSize = 1_000

type Parts = readonly ReadonlySet<string>[]

/** The users that a segment lists, or a flag's individual targets. */
export class IdList {
  readonly attribute: string
  readonly parts: Parts
  readonly size: number
  /** Set for a segment's users, such as `added to segment beta`. */
  readonly label: string | undefined

  constructor(attribute: string, parts: Parts, label?: string) {
    this.attribute = attribute
    this.parts = parts
    this.size = parts.reduce((sum, { size }) => sum + size, 0)
    this.label = label
  }

  get isSampled(): boolean {
    return this.label !== undefined && this.size > sampleSize
  }

  has(value: unknown): boolean {
    if (Array.isArray(value)) return value.some((item) => this.has(item))
    const id = stringifySubject(value)
    return id !== undefined && this.parts.some((part) => part.has(id))
  }

  *ids(): Generator<string> {
    for (const part of this.parts) yield* part
  }
}

/** Returns one list for each attribute and variation. */
export function listTargets({ overrides = {} }: FlagDefinition): readonly IdList[] {
  return Object.entries(overrides).flatMap(([attribute, variations]) => {
    const byVariation = Map.groupBy(Object.keys(variations), (id) => variations[id])
    return Array.from(byVariation.values(), (ids) => new IdList(attribute, [new Set(ids)]))
  })
}

const labels = {
  included: ['listed in', 'added to', 'removed from'],
  excluded: ['excluded from', 'newly excluded from', 'no longer excluded from'],
} as const

/** Reads each segment's users once, however many flags use it. */
export class SegmentLists {
  readonly #snapshots: Sides<Snapshot>
  readonly #budget: Budget
  readonly #lists = new Map<string, readonly IdList[]>()
  readonly #numbers = new Map<IdList, number>()
  /** By the numbers of their lists. */
  readonly #samples = new Map<string, readonly string[]>()

  constructor(snapshots: Sides<Snapshot>, budget: Budget) {
    this.#snapshots = snapshots
    this.#budget = budget
  }

  /** Returns the users that a segment has listed so far, and those that the change adds and removes. */
  *read(keys: Sides<string>): Steps<readonly IdList[]> {
    const id = JSON.stringify(keys)
    const lists = this.#lists.get(id) ?? [
      ...(yield* this.#compare(keys, 'included')),
      ...(yield* this.#compare(keys, 'excluded')),
    ]
    this.#lists.set(id, lists)
    return lists
  }

  /** Returns all IDs of short lists, and a sample from every overlap of long ones. */
  *pickIds(lists: readonly IdList[]): Steps<readonly string[]> {
    const long = lists.filter(({ isSampled }) => isSampled)
    const name = long.map((list) => this.#numbers.getOrInsert(list, this.#numbers.size)).join()
    const sample = this.#samples.get(name) ?? (yield* this.#sample(long))
    this.#samples.set(name, sample)
    return sample.concat(...lists.filter(({ isSampled }) => !isSampled).map((list) => [...list.ids()]))
  }

  *#compare(keys: Sides<string>, property: keyof typeof labels): Steps<readonly IdList[]> {
    const before = yield* readParts(this.#snapshots[0], keys[0], property)
    const after = yield* readParts(this.#snapshots[1], keys[1], property)
    const name = formatName(toSharedKey(keys[0]))
    return [before, yield* this.#subtract(after, before), yield* this.#subtract(before, after)]
      .map((parts, index) => new IdList('targetingKey', parts, `${labels[property][index]} segment ${name}`))
      .filter(({ size }) => size > 0)
  }

  /** Only reads the parts that differ. Most of their IDs are in the other side's part at the same position. */
  *#subtract(parts: Parts, others: Parts): Steps<Parts> {
    if (others.every(({ size }) => size === 0)) return parts
    const rest = new Set<string>()
    for (const [index, part] of parts.entries()) {
      if (others.includes(part)) continue
      for (const id of part) {
        const hasStayed = others[index]?.has(id)
        if (!hasStayed && !others.some((other) => other.has(id))) rest.add(id)
        if (this.#budget.spend(hasStayed ? 1 : lookupCost(others))) yield
      }
    }
    return [rest]
  }

  *#sample(lists: readonly IdList[]): Steps<readonly string[]> {
    if (lists.length < 2) return lists.flatMap((list) => list.ids().take(sampleSize).toArray())
    const overlaps = new Map<string, Set<string>>()
    for (const list of lists) {
      const cost = lookupCost(lists.flatMap((other) => (other === list ? [] : other.parts)))
      for (const id of list.ids()) {
        const overlap = lists.map((other) => other === list || other.has(id)).join()
        const ids = overlaps.getOrInsertComputed(overlap, () => new Set())
        if (ids.size < sampleSize) ids.add(id)
        if (this.#budget.spend(cost)) yield
      }
    }
    return [...overlaps.values()].flatMap((ids) => [...ids])
  }
}

/** Ten lookups take about as long as an evaluation. */
function lookupCost(parts: Parts): number {
  return 1 + parts.length / 10
}

function readParts({ segments }: Snapshot, key: string, property: keyof typeof labels): Steps<Parts> {
  const keys = [key, ...readPartKeys(segments.get(key) ?? {})]
  return mapInSteps(keys, (name) => toUserSet(segments.get(name)?.[property]))
}
