import { noSegments, type SdkFormat, type SegmentTexts } from '../../translation/sdk-format.ts'
import type { ExportedSegment } from './model/export-document.ts'
import { exportFlag } from './model/export-flag.ts'

/** A flag as LaunchDarkly's server SDKs fetch it, with the segments that it needs. */
export interface ServerFlag {
  /** JSON without the version and the opening brace. See `withVersion`. */
  readonly text: string
  /** In the same form. */
  readonly segments: SegmentTexts
  readonly parents: readonly string[]
}

/** Cached, because flags share segments. */
const segmentTexts = new WeakMap<ExportedSegment, string>()

function serializeSegment(segment: ExportedSegment): string {
  const text = segmentTexts.get(segment) ?? JSON.stringify(segment).slice(1)
  segmentTexts.set(segment, text)
  return text
}

/** Adds the version to a flag or segment. */
export function withVersion(text: string, version: number): string {
  return `{"version":${version},${text}`
}

/** The format of LaunchDarkly's server SDKs. */
export const launchDarklyFormat: SdkFormat<ServerFlag> = {
  name: 'launchdarkly',
  algorithms: ['launchdarkly'],
  server: 'LaunchDarkly',
  omitsInvalid: true,
  translate(flag, { environment }, source) {
    const made = exportFlag(flag, environment, source)
    if (typeof made === 'string') return made
    const { flag: exported, segments } = made
    return {
      text: JSON.stringify(exported).slice(1),
      segments:
        segments.size === 0
          ? noSegments
          : new Map([...segments].map(([key, segment]) => [key, serializeSegment(segment)])),
      parents: exported.prerequisites.map(({ key }) => key),
    }
  },
  serialize: ({ text }) => text,
  getSegments: ({ segments }) => segments,
  listParents: ({ parents }) => parents,
}
