import type { SdkFormat } from '../../http/compat/translation-cache.ts'
import { type ExportedFeature, exportFeature } from './model/export-feature.ts'

/** The format that Unleash's server SDKs fetch. */
export const unleashFormat: SdkFormat<ExportedFeature> = {
  name: 'unleash',
  server: 'Unleash',
  algorithms: ['unleash', 'unleashVariants'],
  translate: exportFeature,
  textIn(feature) {
    const constraints = feature.strategies.flatMap((strategy) => strategy.constraints ?? [])
    return constraints.reduce((sum, one) => (one?.values ?? []).reduce((all, { length }) => all + length, sum), 0)
  },
  parentsOf: ({ dependencies = [] }) => dependencies.map(({ feature }) => feature),
}
