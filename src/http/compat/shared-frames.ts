import type { Translation } from './translation-cache.ts'

/** Returns the frame for a stream that has last received the state `sent`, or '' for none. null if nothing changed. */
export type FrameSince<Item> = (translation: Translation<Item>, sent: string) => Buffer | null

/** Creates each frame once, because streams of a scope with the same state receive the same bytes. */
export function sharedFrames<Item>(make: FrameSince<Item>): FrameSince<Item> {
  const frames = new WeakMap<Translation<Item>, Map<string, Buffer | null>>()
  return (translation, sent) => {
    const made = frames.get(translation) ?? new Map<string, Buffer | null>()
    frames.set(translation, made)
    let frame = made.get(sent)
    if (frame === undefined) {
      frame = make(translation, sent)
      made.set(sent, frame)
    }
    return frame
  }
}

/** Items that differ between two versions. */
export interface ItemChanges<Item> {
  /** New and changed items, keyed by flag. */
  readonly updated: ReadonlyMap<string, Item>
  readonly removed: ReadonlyMap<string, Item>
}

export function changesBetween<Item>(
  before: ReadonlyMap<string, Item>,
  after: ReadonlyMap<string, Item>,
): ItemChanges<Item> {
  return {
    updated: new Map([...after].filter(([key, item]) => before.get(key) !== item)),
    removed: new Map([...before].filter(([key]) => !after.has(key))),
  }
}
