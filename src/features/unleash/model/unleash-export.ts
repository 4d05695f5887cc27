import { z } from 'zod'
import {
  constraint,
  dependency,
  type Located,
  segment,
  type UnleashFeature,
  type UnleashSegment,
  type UnleashStrategy,
  variant,
} from './unleash-document.ts'

/*
 * Exports of administrators: tables with references between them, in versions 3 and 4 and in the current version.
 * (Versions 1 and 2 have no environments, and have the format that clients fetch.)
 */

const featureRow = z.object({
  name: z.string(),
  description: z.string().nullish(),
  type: z.string().nullish(),
  project: z.string().nullish(),
  stale: z.boolean().nullish(),
  impressionData: z.boolean().nullish(),
  enabled: z.boolean().nullish(),
  variants: z.array(variant).nullish(),
})

const strategyRow = z.object({
  id: z.string().nullish(),
  name: z.string().nullish(),
  strategyName: z.string().nullish(),
  title: z.string().nullish(),
  featureName: z.string(),
  environment: z.string().nullish(),
  parameters: z.record(z.string(), z.unknown()).nullish(),
  constraints: z.array(constraint.nullable()).nullish(),
  segments: z.array(z.int()).nullish(),
  variants: z.array(variant).nullish(),
  sortOrder: z.number().nullish(),
  disabled: z.boolean().nullish(),
})

const environmentRow = z.object({
  featureName: z.string(),
  environment: z.string(),
  enabled: z.boolean(),
  variants: z.array(variant).nullish(),
})

export const unleashExport = z.object({
  features: z.array(featureRow),
  featureStrategies: z.array(strategyRow).nullish(),
  featureEnvironments: z.array(environmentRow),
  segments: z.array(segment).nullish(),
  featureStrategySegments: z.array(z.object({ featureStrategyId: z.string(), segmentId: z.int() })).nullish(),
  featureTags: z
    .array(z.object({ featureName: z.string(), tagType: z.string().nullish(), tagValue: z.string() }))
    .nullish(),
  dependencies: z.array(z.object({ feature: z.string(), dependencies: z.array(dependency) })).nullish(),
})

export type UnleashExport = z.infer<typeof unleashExport>

/** A feature in one environment. */
export interface FeatureEnvironment {
  readonly environment: string
  readonly feature: UnleashFeature
}

/** A feature in all its environments. */
export interface ExportedFeature {
  readonly origin: string
  /** The shared properties, with the strategies and variants of all environments, to determine the variations. */
  readonly whole: UnleashFeature
  readonly environments: readonly FeatureEnvironment[]
  readonly tags: readonly string[]
}

/** Joins the tables of an export. */
export function assembleFeatures(tables: UnleashExport): ExportedFeature[] {
  const strategies = group(tables.featureStrategies ?? [], ({ featureName }) => featureName)
  const environments = group(tables.featureEnvironments, ({ featureName }) => featureName)
  const tags = group(tables.featureTags ?? [], ({ featureName }) => featureName)
  const parents = group(tables.dependencies ?? [], ({ feature }) => feature)
  const segments = group(tables.featureStrategySegments ?? [], ({ featureStrategyId }) => featureStrategyId)
  return tables.features.map((row, index) => {
    const own = strategies.get(row.name) ?? []
    const dependencies = (parents.get(row.name) ?? []).flatMap((one) => one.dependencies)
    const toStrategy = (one: (typeof own)[number]): UnleashStrategy => ({
      ...one,
      name: one.name ?? one.strategyName ?? 'default',
      segments: [...(one.segments ?? []), ...(segments.get(one.id ?? '') ?? []).map(({ segmentId }) => segmentId)],
    })
    const inEnvironments = (environments.get(row.name) ?? []).map(({ environment, enabled, variants }) => {
      const here = own.filter((one) => !one.disabled && (one.environment ?? environment) === environment)
      const ordered = here.toSorted(byOrder).map(toStrategy)
      const shared = variants?.length ? variants : row.variants
      // In an export, a feature without strategies is off. In the format that clients fetch, it would be on.
      const feature = {
        ...row,
        enabled: enabled && ordered.length > 0,
        strategies: ordered,
        variants: shared,
        dependencies,
      }
      return { environment, feature }
    })
    const whole: UnleashFeature = {
      ...row,
      enabled: false,
      strategies: inEnvironments.flatMap(({ feature }) => feature.strategies),
      variants: inEnvironments.flatMap(({ feature }) => feature.variants ?? []),
      dependencies,
    }
    return {
      origin: `features[${index}]`,
      whole,
      environments: inEnvironments,
      tags: (tags.get(row.name) ?? []).map(({ tagType, tagValue }) => `${tagType ?? 'simple'}:${tagValue}`),
    }
  })
}

/** Sorts strategies as Unleash does. Current exports omit the order, so the older strategy comes first. */
function byOrder(a: z.infer<typeof strategyRow>, b: z.infer<typeof strategyRow>): number {
  return (a.sortOrder ?? 0) - (b.sortOrder ?? 0) || (a.id ?? '').localeCompare(b.id ?? '')
}

export function indexSegments({ segments }: UnleashExport): Map<number, Located<UnleashSegment>> {
  return new Map((segments ?? []).map((part, index) => [part.id, { part, origin: `segments[${index}]` }]))
}

function group<Row>(rows: readonly Row[], by: (row: Row) => string): Map<string, Row[]> {
  const groups = new Map<string, Row[]>()
  for (const row of rows) {
    const key = by(row)
    const found = groups.get(key)
    if (found) found.push(row)
    else groups.set(key, [row])
  }
  return groups
}
