import type { Logger } from 'pino'
import type { Catalog } from '../../catalog/ports.ts'
import { type ExportedFlagd, exportFlagd } from '../../features/flagd/model/export-flagd.ts'
import { exportGoff } from '../../features/goff/model/export-goff.ts'
import type { GoffFlag } from '../../features/goff/model/goff-document.ts'
import { launchDarklyFormat, type ServerFlag } from '../../features/launchdarkly/launchdarkly-format.ts'
import { type ExportedFeature, exportFeature } from '../../features/unleash/model/export-feature.ts'
import type { NodeView } from '../ports.ts'
import type { ResponseCache } from '../server/response-cache.ts'
import type { SdkUses } from './sdk-uses.ts'
import type { ForeignFormat } from './translation-cache.ts'
import { TranslationCache } from './translation-cache.ts'

/** The format that Unleash's server SDKs fetch. */
export const unleashFormat: ForeignFormat<ExportedFeature> = {
  server: 'Unleash',
  translate: exportFeature,
  textIn(feature) {
    const constraints = feature.strategies.flatMap((strategy) => strategy.constraints ?? [])
    return constraints.reduce((sum, one) => (one?.values ?? []).reduce((all, { length }) => all + length, sum), 0)
  },
  parentsOf: ({ dependencies = [] }) => dependencies.map(({ feature }) => feature),
}

/** Both formats contain copies of other flags, so no flag has parents. */
const shared = {
  omitsInvalid: true,
  textIn: (item: unknown) => JSON.stringify(item).length,
  parentsOf: () => [],
} as const

/** The format of flagd and its providers. */
const flagdFormat: ForeignFormat<ExportedFlagd> = { ...shared, server: 'flagd', translate: exportFlagd }

/** The same for engines in which shorter conditions have the same result. */
const shortFlagdFormat: ForeignFormat<ExportedFlagd> = {
  ...flagdFormat,
  translate: (flag, scope, source) => exportFlagd(flag, scope, source, { hasStrictIn: true }),
}

/** The format of GO Feature Flag and its providers. */
const goffFormat: ForeignFormat<GoffFlag> = { ...shared, server: 'GO Feature Flag', translate: exportGoff }

/** The flags in the formats of other servers, which all routes share. */
export interface Translations {
  readonly flagd: TranslationCache<ExportedFlagd>
  readonly shortFlagd: TranslationCache<ExportedFlagd>
  readonly goff: TranslationCache<GoffFlag>
  readonly launchdarkly: TranslationCache<ServerFlag>
  readonly unleash: TranslationCache<ExportedFeature>
}

/** Dependencies of the documents that providers poll. */
export interface PolledParts {
  readonly documents: ResponseCache
  readonly logger: Pick<Logger, 'warn'>
  readonly node: NodeView
  readonly sdkUses: SdkUses
  readonly translations: Translations
}

/** `current` identifies the current answers of the node. */
export function createTranslations(catalog: Catalog, current: () => string): Translations {
  return {
    flagd: new TranslationCache(flagdFormat, catalog, current),
    shortFlagd: new TranslationCache(shortFlagdFormat, catalog, current),
    goff: new TranslationCache(goffFormat, catalog, current),
    launchdarkly: new TranslationCache(launchDarklyFormat, catalog, current),
    unleash: new TranslationCache(unleashFormat, catalog, current),
  }
}
