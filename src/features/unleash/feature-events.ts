import { unleashHydrationBytesMax } from '../../base/limits.ts'
import { nodeTime } from '../../base/node-time.ts'
import { changesBetween, sharedFrames } from '../../http/compat/shared-frames.ts'
import { eventFrame } from '../../http/stream/sse.ts'
import type { ExportedFeature } from './model/export-feature.ts'

/** Returns an event with all features, or with the first part of many. */
export function hydration(features: readonly ExportedFeature[]): object {
  return { type: 'hydration', eventId: eventId(), features, segments: [] }
}

/** Returns a number that increases and fits 32 bits. */
function eventId(): number {
  return Math.floor(nodeTime.wallMs() / 1_000)
}

/**
 * Returns the frame for a stream that has last received the features of this state. Splits long content into several
 * events, because the SDKs for Python and Ruby cannot switch to polling.
 */
export const frameSince = sharedFrames<ExportedFeature>((all, sent) => {
  if (all.state === sent) return null
  const before = all.earlier.find(({ state }) => state === sent)
  const frame = (events: readonly object[], name = 'unleash-updated') => eventFrame(name, all.state, { events })
  if (before) {
    const changes = eventsBetween(before.items, all.items)
    return changes.length === 0 ? null : Buffer.concat(inParts(changes).map((part) => frame(part)))
  }
  const [first = [], ...more] = inParts([...all.items.values()])
  const greeting = frame([hydration(first)], sent === '' ? 'unleash-connected' : undefined)
  return Buffer.concat([greeting, ...more.map((features) => frame(features.map(update)))])
})

/** Splits a list into parts that fit one event each. */
function inParts<Item extends object>(items: readonly Item[]): Item[][] {
  const parts: Item[][] = []
  let bytes = Number.POSITIVE_INFINITY
  for (const item of items) {
    // Includes the event around the feature.
    const itemBytes = Buffer.byteLength(JSON.stringify(item)) + 100
    bytes += itemBytes
    if (bytes <= unleashHydrationBytesMax) parts.at(-1)?.push(item)
    else {
      parts.push([item])
      bytes = itemBytes
    }
  }
  return parts
}

function update(feature: ExportedFeature): object {
  return { type: 'feature-updated', eventId: eventId(), feature }
}

function eventsBetween(...versions: Parameters<typeof changesBetween<ExportedFeature>>): object[] {
  const { updated, removed } = changesBetween(...versions)
  const removals = [...removed.values()].map(({ name: featureName, project }) => ({
    type: 'feature-removed',
    eventId: eventId(),
    featureName,
    project,
  }))
  return [...[...updated.values()].map(update), ...removals]
}
