import { createRequire } from 'node:module'
import type { UnleashContext } from '../../../scripts/unleash/sdk.ts'
import type { VariantResult } from './unleash-results.ts'

/** Unleash's own evaluator without its network layer. */
export interface UnleashClient {
  isEnabled(feature: string, context: UnleashContext): boolean
  getVariant(feature: string, context: UnleashContext): VariantResult
}

interface Repository {
  getToggle(name: string): unknown
  getSegment(id: number): unknown
}

interface EvaluatorClass {
  new (
    repository: Repository,
    strategies: readonly unknown[],
  ): {
    isEnabled(feature: string, context: unknown, fallback: () => boolean): boolean
    getVariant(feature: string, context: unknown): VariantResult & { readonly featureEnabled: boolean }
  }
}

// Internal modules of the package.
const require = createRequire(import.meta.url)
const { default: Evaluator } = require('unleash-client/lib/client.js') as { default: EvaluatorClass }
const { defaultStrategies } = require('unleash-client/lib/strategy/index.js') as { defaultStrategies: unknown[] }

export function createUnleashClient(state: {
  readonly features: readonly object[]
  readonly segments?: readonly object[]
}): UnleashClient {
  const features = new Map(state.features.map((feature) => [(feature as { name: string }).name, feature]))
  const segments = new Map((state.segments ?? []).map((segment) => [(segment as { id: number }).id, segment]))
  const client = new Evaluator(
    { getToggle: (name) => features.get(name), getSegment: (id) => segments.get(id) },
    defaultStrategies,
  )
  return {
    isEnabled: (feature, context) => client.isEnabled(feature, context, () => false),
    getVariant(feature, context) {
      // Removes a duplicate field of the client.
      const { featureEnabled: _, ...response } = client.getVariant(feature, context)
      return response
    },
  }
}
