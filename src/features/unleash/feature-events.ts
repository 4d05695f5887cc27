import { unleashHydrationBytesMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { shareFrames } from '../../http/compat/share-frames.ts'
import { frameText } from '../../http/stream/sse.ts'
import type { Translation, TranslationChanges } from '../../translation/translation.ts'
import { type ServerFeature, serializeFeature } from './sdk-format.ts'

type Features = Translation<ServerFeature>

/** The JSON of a feature or segment. */
interface Definition {
  readonly kind: 'feature' | 'segment'
  readonly text: string
}

/** Returns the response of `/features` in parts. */
export function featuresParts(all: Features): Iterable<string> {
  return listParts('"version":2', serializeFeatures(all), all.segments.values())
}

/** Returns the response of `/delta` in parts. */
export function* deltaParts(all: Features): Iterable<string> {
  yield '{"events":['
  yield* listParts(hydration(), serializeFeatures(all), all.segments.values())
  yield ']}'
}

function serializeFeatures({ items }: Features): Iterable<string> {
  return items.values().map(serializeFeature)
}

/** Returns an object with the properties `head`, features and segments. */
function* listParts(head: string, features: Iterable<string>, segments: Iterable<string>): Iterable<string> {
  yield `{${head},"features":[`
  yield* separated(features)
  yield '],"segments":['
  yield* separated(segments)
  yield ']}'
}

function* separated(texts: Iterable<string>): Iterable<string> {
  let separator = ''
  for (const text of texts) {
    yield separator + text
    separator = ','
  }
}

/** Returns the first properties of the event that replaces all features and segments. */
function hydration(): string {
  return `"type":"hydration","eventId":${eventId()}`
}

/** Returns a number that increases and fits 32 bits. */
function eventId(): number {
  return Math.floor(nodeTime.wallMs() / 1_000)
}

/**
 * Returns the next frame for a stream at this state. Splits long content into several events, because the Python and
 * Ruby SDKs cannot fall back to polling.
 */
export const frameSince = shareFrames<ServerFeature>({
  *all(all, isFirst) {
    const parts = inParts(listDefinitions(all), ({ text }) => text)
    const first = parts.next().value ?? []
    const ofKind = (kind: Definition['kind']) => first.filter((one) => one.kind === kind).map(({ text }) => text)
    const greeting = [...listParts(hydration(), ofKind('feature'), ofKind('segment'))].join('')
    yield buildFrame(all, [greeting], isFirst ? 'unleash-connected' : undefined)
    for (const part of parts) yield buildFrame(all, part.map(update))
  },
  changed: (all, changes) => inParts(listEvents(changes), (text) => text).map((part) => buildFrame(all, part)),
})

function buildFrame({ state }: Features, events: readonly string[], name = 'unleash-updated'): string {
  return frameText(name, state, `{"events":[${events.join()}]}`)
}

/** Returns all features, each after the segments that it needs. */
function* listDefinitions({ items, segments }: Features): Iterable<Definition> {
  const sent = new Set<string>()
  for (const feature of items.values()) {
    for (const id of feature.segments.keys()) {
      if (!sent.has(id)) yield { kind: 'segment', text: segments.get(id) as string }
      sent.add(id)
    }
    yield { kind: 'feature', text: feature.text }
  }
}

/** Splits a list into parts that fit one event each. */
function* inParts<Item>(items: Iterable<Item>, serialize: (item: Item) => string): Generator<Item[], undefined> {
  let part: Item[] = []
  let bytes: number = 0
  for (const item of items) {
    // Includes the event around the feature.
    const itemBytes = Buffer.byteLength(serialize(item)) + 100
    if (part.length > 0 && bytes + itemBytes > unleashHydrationBytesMax) {
      yield part
      part = []
      bytes = 0
    }
    part.push(item)
    bytes += itemBytes
  }
  if (part.length > 0) yield part
}

function update({ kind, text }: Definition): string {
  return `{"type":"${kind}-updated","eventId":${eventId()},"${kind}":${text}}`
}

/** Segments arrive before the features that need them, and leave after them. */
function* listEvents({ items, segments }: TranslationChanges<ServerFeature>): Iterable<string> {
  for (const text of segments.updated.values()) yield update({ kind: 'segment', text })
  for (const { text } of items.updated.values()) yield update({ kind: 'feature', text })
  for (const [featureName, { project }] of items.removed)
    yield JSON.stringify({ type: 'feature-removed', eventId: eventId(), featureName, project })
  for (const id of segments.removed.keys())
    yield JSON.stringify({ type: 'segment-removed', eventId: eventId(), segmentId: Number(id) })
}
