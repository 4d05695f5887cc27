import { z } from 'zod'
import { vendorText as text } from '../../../formats/metadata.ts'

export const constraint = z.object({
  contextName: z.string(),
  operator: z.string(),
  values: z.array(text).nullish(),
  value: text.nullish(),
  inverted: z.boolean().nullish(),
  caseInsensitive: z.boolean().nullish(),
})

const override = z.object({ contextName: z.string(), values: z.array(text) })

/** A number or its text. The translation checks whether it must be whole. */
const weight = z
  .union([
    z.number(),
    z
      .string()
      .regex(/^\d+(?:\.\d+)?$/, 'must be a number')
      .transform(Number),
  ])
  .pipe(z.number().min(0))

export const variant = z.object({
  name: z.string(),
  weight,
  payload: z
    .object({ type: z.string(), value: text })
    .nullish()
    .transform((payload) => payload ?? undefined),
  stickiness: z.string().nullish(),
  overrides: z.array(override).nullish(),
})

const strategy = z.object({
  name: z.string(),
  title: text.nullish(),
  parameters: z.record(z.string(), z.unknown()).nullish(),
  constraints: z.array(constraint.nullable()).nullish(),
  segments: z.array(z.int()).nullish(),
  variants: z.array(variant).nullish(),
})

export const dependency = z.object({
  feature: z.string(),
  enabled: z.boolean().nullish(),
  variants: z.array(z.string()).nullish(),
})

const feature = z.object({
  name: z.string(),
  enabled: z.boolean().default(false),
  description: text.nullish(),
  type: text.nullish(),
  project: text.nullish(),
  stale: z.boolean().nullish(),
  impressionData: z.boolean().nullish(),
  strategies: z.array(strategy).nullish(),
  variants: z.array(variant).nullish(),
  dependencies: z.array(dependency).nullish(),
})

export const segment = z.object({
  id: z.int(),
  name: z.string().nullish(),
  constraints: z.array(constraint.nullable()).nullish(),
})

/** A change in the streaming API of Unleash. */
const event = z.union([
  z.object({ type: z.literal('hydration'), features: z.array(feature), segments: z.array(segment).optional() }),
  z.object({ type: z.literal('feature-updated'), feature }),
  z.object({ type: z.literal('feature-removed'), featureName: z.string() }),
  z.object({ type: z.literal('segment-updated'), segment }),
  z.object({ type: z.literal('segment-removed'), segmentId: z.int() }),
])

/**
 * The response of `GET /api/client/features`, reduced to what affects evaluations. `/api/client/delta` contains the
 * same as a series of changes.
 */
export const unleashFeatures = z.object({ features: z.array(feature), segments: z.array(segment).nullish() })
export const unleashEvents = z.object({ events: z.array(event) })

export type UnleashConstraint = z.infer<typeof constraint>
export type UnleashVariant = z.infer<typeof variant>
export type UnleashStrategy = z.infer<typeof strategy>
export type UnleashDependency = z.infer<typeof dependency>
export type UnleashFeature = z.infer<typeof feature>
export type UnleashSegment = z.infer<typeof segment>

/** Features and segments with their paths in the document. */
export interface UnleashState {
  readonly features: ReadonlyMap<string, Located<UnleashFeature>>
  readonly segments: ReadonlyMap<number, Located<UnleashSegment>>
}

export interface Located<Part> {
  readonly part: Part
  readonly origin: string
}

/**
 * Returns the state in a document, or the result of its changes. The last of several entries with the same name counts.
 */
export function readState(document: z.infer<typeof unleashFeatures> | z.infer<typeof unleashEvents>): UnleashState {
  const features = new Map<string, Located<UnleashFeature>>()
  const segments = new Map<number, Located<UnleashSegment>>()
  const take = (part: UnleashFeature, origin: string) => features.set(part.name, { part, origin })
  const takeSegment = (part: UnleashSegment, origin: string) => segments.set(part.id, { part, origin })
  const takeAll = (at: string, all: readonly UnleashFeature[], allSegments: readonly UnleashSegment[] | null = []) => {
    for (const [index, one] of all.entries()) take(one, `${at}features[${index}]`)
    for (const [index, one] of (allSegments ?? []).entries()) takeSegment(one, `${at}segments[${index}]`)
  }
  if ('features' in document) {
    takeAll('', document.features, document.segments)
    return { features, segments }
  }
  for (const [index, change] of document.events.entries()) {
    const at = `events[${index}].`
    if (change.type === 'hydration') {
      features.clear()
      segments.clear()
      takeAll(at, change.features, change.segments)
    } else if (change.type === 'feature-updated') take(change.feature, `${at}feature`)
    else if (change.type === 'feature-removed') features.delete(change.featureName)
    else if (change.type === 'segment-updated') takeSegment(change.segment, `${at}segment`)
    else segments.delete(change.segmentId)
  }
  return { features, segments }
}
