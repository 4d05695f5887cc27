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
}

/** The format that Unleash's server SDKs fetch. */
export const unleashFormat: SdkFormat<ServerFeature> = {
  name: 'unleash',
  server: 'Unleash',
  algorithms: ['unleash', 'unleashVariants'],
  translate(flag, scope, source) {
    const lists = new SharedLists(source.segmentKeys)
    return serverFeatureOf(exportFeature(flag, scope, source, lists), lists.used)
  },
  textOf: ({ text }) => text,
  segmentsOf: ({ segments }) => segments,
  parentsOf: ({ parents = [] }) => parents,
}

/** The same for SDKs that do not know segments. Each feature contains a copy of its lists. */
export const inlineUnleashFormat: SdkFormat<ServerFeature> = {
  ...unleashFormat,
  translate: (flag, scope, source) => serverFeatureOf(exportFeature(flag, scope, source), noSegments),
}

function serverFeatureOf(feature: ExportedFeature | string, segments: SegmentTexts): ServerFeature | string {
  if (typeof feature === 'string') return feature
  return {
    text: JSON.stringify(feature),
    project: feature.project,
    segments: segments.size === 0 ? noSegments : segments,
    parents: feature.dependencies?.map((dependency) => dependency.feature),
  }
}
