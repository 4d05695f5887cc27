import { changesBetween, sharedFrames } from '../../http/compat/shared-frames.ts'
import type { Translation } from '../../http/compat/translation-cache.ts'
import { jsonFrame } from '../../http/stream/sse.ts'
import { type ServerFlag, versioned } from './launchdarkly-format.ts'

type Items = ReadonlyMap<string, ServerFlag>

let lastVersion = 0
const versions = new WeakMap<object, number>()

/**
 * Returns the `version` of all flags and segments in a translation: the number of translations so far. SDKs ignore a
 * change unless its version is higher than theirs, and the SDK for Java reads only 31 bits. A new connection replaces
 * everything regardless of versions.
 */
export function versionOf(translation: Translation<ServerFlag>): number {
  const version = versions.get(translation) ?? ++lastVersion
  versions.set(translation, version)
  return version
}

/** Returns the segments that the flags need. */
function segmentsOf(items: Items): Map<string, string> {
  return new Map([...items.values()].flatMap(({ segments }) => [...segments]))
}

/** Returns an object with all flags in parts. */
export function flagParts(translation: Translation<ServerFlag>): Generator<string> {
  const texts = [...translation.items].map(([key, { text }]) => [key, text] as const)
  return objectParts(texts, versionOf(translation))
}

/** Returns the document with all flags and segments in parts. */
export function* documentParts(translation: Translation<ServerFlag>): Generator<string> {
  yield '{"flags":'
  yield* flagParts(translation)
  yield ',"segments":'
  yield* objectParts(segmentsOf(translation.items), versionOf(translation))
  yield '}'
}

function* objectParts(texts: Iterable<readonly [key: string, text: string]>, version: number): Generator<string> {
  let separator = '{'
  for (const [key, text] of texts) {
    yield `${separator}${JSON.stringify(key)}:${versioned(text, version)}`
    separator = ','
  }
  yield separator === '{' ? '{}' : '}'
}

/** Returns the event for a server SDK that has last received this state: all flags, or each change. */
export const serverFrameSince = sharedFrames<ServerFlag>((all, sent) => {
  if (all.state === sent) return null
  const before = all.earlier.find(({ state }) => state === sent)
  if (!before) return jsonFrame('put', all.state, `{"path":"/","data":${[...documentParts(all)].join('')}}`)
  const changes = changesSince(before.items, all.items)
  return changes.length === 0 ? null : Buffer.concat(changes.map((change) => frameOf(change, all)))
})

/** A new, changed or removed flag or segment. */
export interface Change {
  readonly kind: 'flag' | 'segment'
  readonly key: string
  /** undefined if it was removed. */
  readonly text?: string
}

/** SDKs apply changes one by one, so segments arrive before the flags that need them, and leave after them. */
export function changesSince(before: Items, items: Items): Change[] {
  const { updated, removed } = changesBetween(before, items)
  const segments = changesBetween(segmentsOf(before), segmentsOf(items))
  const changed = [...updated].filter(([key, { text }]) => before.get(key)?.text !== text)
  return [
    ...[...segments.updated].map(([key, text]): Change => ({ kind: 'segment', key, text })),
    ...changed.map(([key, { text }]): Change => ({ kind: 'flag', key, text })),
    ...[...removed.keys()].map((key): Change => ({ kind: 'flag', key })),
    ...[...segments.removed.keys()].map((key): Change => ({ kind: 'segment', key })),
  ]
}

function frameOf({ kind, key, text }: Change, all: Translation<ServerFlag>): Buffer {
  const version = versionOf(all)
  const path = JSON.stringify(`/${kind}s/${key}`)
  if (text === undefined) return jsonFrame('delete', all.state, `{"path":${path},"version":${version}}`)
  return jsonFrame('patch', all.state, `{"path":${path},"data":${versioned(text, version)}}`)
}
