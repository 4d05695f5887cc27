import { shareFrames } from '../../http/compat/share-frames.ts'
import { frameParts, frameText } from '../../http/stream/sse.ts'
import type { Translation, TranslationChanges } from '../../translation/translation.ts'
import { type ServerFlag, withVersion } from './launchdarkly-format.ts'

let lastVersion = 0
const versions = new WeakMap<object, number>()

/**
 * Returns the `version` for all flags and segments in a translation, which is the number of translations so far. SDKs
 * ignore a change unless its version is higher than theirs, and the Java SDK only reads 31 bits. A new connection
 * replaces everything regardless of versions.
 */
export function getTranslationVersion(translation: Translation<ServerFlag>): number {
  const version = versions.get(translation) ?? ++lastVersion
  versions.set(translation, version)
  return version
}

/** Returns an object with all flags in parts. */
export function flagParts(translation: Translation<ServerFlag>): Generator<string> {
  const texts = translation.items.entries().map(([key, { text }]) => [key, text] as const)
  return objectParts(texts, getTranslationVersion(translation))
}

/** Returns the document with all flags and segments in parts. */
export function* documentParts(translation: Translation<ServerFlag>): Generator<string> {
  yield '{"flags":'
  yield* flagParts(translation)
  yield ',"segments":'
  yield* objectParts(translation.segments, getTranslationVersion(translation))
  yield '}'
}

function* objectParts(texts: Iterable<readonly [key: string, text: string]>, version: number): Generator<string> {
  let separator = '{'
  for (const [key, text] of texts) {
    yield `${separator}${JSON.stringify(key)}:${withVersion(text, version)}`
    separator = ','
  }
  yield separator === '{' ? '{}' : '}'
}

/** Returns the event for a server SDK that has last received this state: all flags, or each change. */
export const serverFrameSince = shareFrames<ServerFlag>({
  all: (all) => frameParts('put', all.state, putParts(all)),
  changed: (all, changes) => orderChanges(changes).map((change) => buildFrame(change, all)),
})

function* putParts(all: Translation<ServerFlag>): Generator<string> {
  yield '{"path":"/","data":'
  yield* documentParts(all)
  yield '}'
}

/** A new, changed or removed flag or segment. */
export interface Change {
  readonly kind: 'flag' | 'segment'
  readonly key: string
  /** undefined if it was removed. */
  readonly text?: string
}

/** SDKs apply changes one by one, so segments arrive before the flags that need them, and leave after them. */
export function* orderChanges({ items, segments }: TranslationChanges<ServerFlag>): Generator<Change> {
  for (const [key, text] of segments.updated) yield { kind: 'segment', key, text }
  for (const [key, { text }] of items.updated) yield { kind: 'flag', key, text }
  for (const key of items.removed.keys()) yield { kind: 'flag', key }
  for (const key of segments.removed.keys()) yield { kind: 'segment', key }
}

function buildFrame({ kind, key, text }: Change, all: Translation<ServerFlag>): string {
  const version = getTranslationVersion(all)
  const path = JSON.stringify(`/${kind}s/${key}`)
  if (text === undefined) return frameText('delete', all.state, `{"path":${path},"version":${version}}`)
  return frameText('patch', all.state, `{"path":${path},"data":${withVersion(text, version)}}`)
}
