import { changesSince, type Translation, type TranslationChanges } from '../../translation/translation.ts'
import { encodeParts } from '../server/response-cache.ts'
import type { FollowedTranslation } from './follow-state.ts'

/** Returns the next frame for a stream whose last state is `sent` ('' if it is new), or null if nothing changed. */
export type FrameSince<Item> = (translation: Translation<Item>, sent: string) => Promise<Buffer | null>

/** A protocol's events. Each function returns its text in chunks that are cheap to produce. */
export interface TranslationEvents<Item> {
  /** Replaces all flags of an SDK. `isFirst` is true at the start of a stream. */
  all(translation: Translation<Item>, isFirst: boolean): Iterable<string>
  changed(translation: Translation<Item>, changes: TranslationChanges<Item>): Iterable<string>
}

/** Builds each frame once, because all streams with the same scope and state receive the same bytes. */
export function shareFrames<Item>(events: TranslationEvents<Item>): FrameSince<Item> {
  const frames = new WeakMap<Translation<Item>, Map<string, Promise<Buffer>>>()
  return async (translation, sent) => {
    if (translation.state === sent) return null
    // All states that the translation does not remember lead to the same frame.
    const from = sent === '' || translation.steps.some((step) => step.from === sent) ? sent : 'unknown'
    const made = frames.getOrInsertComputed(translation, () => new Map())
    return made.getOrInsertComputed(from, () => {
      const changes = changesSince(translation, from)
      return encodeParts(changes ? events.changed(translation, changes) : events.all(translation, from === ''))
    })
  }
}

/** Returns the `update` of a stream whose state is that of its translation. */
export function createUpdater<Item>(frameSince: FrameSince<Item>): FollowedTranslation<Item>['update'] {
  return async (translation, sent) => ({ state: translation.state, frame: await frameSince(translation, sent) })
}
