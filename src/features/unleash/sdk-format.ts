import { noSegments, type SdkFormat, type SegmentTexts } from '../../translation/sdk-format.ts'
import { type ExportedFeature, exportFeature } from './model/export-feature.ts'
import { SharedLists } from './model/shared-lists.ts'

/** A feature as Unleash's server SDKs fetch it, with the segments that it needs. */
export interface ServerFeature {
  /** JSON. */
  readonly text: string
  readonly project: ExportedFeature['project']
  /** By id. */
  readonly segments: SegmentTexts
  readonly parents: readonly string[] | undefined
  /** For SDKs without segments, if it needs any: the feature with its lists in place, and its size as JSON. */
  readonly inline?: { readonly feature: ExportedFeature; readonly characters: number }
}

/** The format that Unleash's server SDKs fetch. */
export const unleashFormat: SdkFormat<ServerFeature> = {
  name: 'unleash',
  server: 'Unleash',
  algorithms: ['unleash', 'unleashVariants'],
  translate(flag, scope, source) {
    const lists = new SharedLists(source.segmentKeys)
    return toServerFeature(exportFeature(flag, scope, source, lists), lists.used)
  },
  serialize: ({ text }) => text,
  getSegments: ({ segments }) => segments,
  listParents: ({ parents = [] }) => parents,
}

/**
 * The same for SDKs that do not know segments. Each feature contains a copy of its lists, which can be many times
 * the stored data. The translation only measures these copies, and `serializeFeature` makes them for a response.
 */
export const inlineUnleashFormat: SdkFormat<ServerFeature> = {
  ...unleashFormat,
  translate(flag, scope, source) {
    const lists = new SharedLists(source.segmentKeys)
    const shared = toServerFeature(exportFeature(flag, scope, source, lists), lists.used)
    if (typeof shared === 'string' || lists.used.size === 0) return shared
    const feature = exportFeature(flag, scope, source) as ExportedFeature
    return { ...shared, inline: { feature, characters: shared.text.length + lists.copiedCharacters } }
  },
  // The prefix gives the two formats different entity tags.
  serialize: ({ text, inline }) => (inline ? `inline ${text}` : text),
  measure: measureFeature,
}

export function measureFeature({ text, inline }: ServerFeature): number {
  return inline?.characters ?? text.length
}

export function serializeFeature({ text, inline }: ServerFeature): string {
  return inline ? JSON.stringify(inline.feature) : text
}

function toServerFeature(feature: ExportedFeature | string, segments: SegmentTexts): ServerFeature | string {
  if (typeof feature === 'string') return feature
  return {
    text: JSON.stringify(feature),
    project: feature.project,
    segments: segments.size === 0 ? noSegments : segments,
    parents: feature.dependencies?.map((dependency) => dependency.feature),
  }
}
