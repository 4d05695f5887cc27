import type { SegmentTexts } from './sdk-format.ts'

/** A snapshot of a scope's flags in a vendor's format. */
export interface Translation<Item> {
  /** Identifies the namespace, the environment, the items and the segments. Equal on all nodes. */
  readonly state: string
  /** The environment in force. `default` if no flag names the requested one. */
  readonly environment: string
  /** By flag, sorted. */
  readonly items: ReadonlyMap<string, Item>
  /** The segments that the items need. */
  readonly segments: SegmentTexts
  /** The reason for each flag without an exact translation. SDKs receive an approximation if it is in `items`. */
  readonly missing: ReadonlyMap<string, string>
  /** The last changes, newest first. */
  readonly steps: readonly Step<Item>[]
}

/** One change of a translation. Its maps have the previous values, and undefined for new keys. */
export interface Step<Item> {
  /** The state before the change. */
  readonly from: string
  readonly items: ReadonlyMap<string, Item | undefined>
  readonly segments: ReadonlyMap<string, string | undefined>
}

export interface Differences<Value> {
  /** New and changed values. */
  readonly updated: ReadonlyMap<string, Value>
  readonly removed: ReadonlyMap<string, Value>
}

export interface TranslationChanges<Item> {
  readonly items: Differences<Item>
  readonly segments: Differences<string>
}

/** Returns what has changed since a state, or undefined if the translation does not remember that state. */
export function changesSince<Item>(all: Translation<Item>, state: string): TranslationChanges<Item> | undefined {
  const steps = all.steps.slice(0, all.steps.findIndex(({ from }) => from === state) + 1)
  if (steps.length === 0) return undefined
  // The oldest step comes last, so its values remain.
  return {
    items: differences(new Map(steps.flatMap(({ items }) => [...items])), all.items),
    segments: differences(new Map(steps.flatMap(({ segments }) => [...segments])), all.segments),
  }
}

function differences<Value>(
  before: ReadonlyMap<string, Value | undefined>,
  after: ReadonlyMap<string, Value>,
): Differences<Value> {
  const updated = new Map<string, Value>()
  const removed = new Map<string, Value>()
  for (const [key, earlier] of before) {
    const value = after.get(key)
    if (value !== undefined) updated.set(key, value)
    else if (earlier !== undefined) removed.set(key, earlier)
  }
  return { updated, removed }
}
