import type { Logger } from 'pino'
import type { Catalog } from '../../catalog/ports.ts'
import type { NodeView } from '../ports.ts'
import type { ResponseCache } from '../server/response-cache.ts'
import type { SdkUses } from './sdk-uses.ts'
import { type SdkFormat, type SdkTranslator, TranslationCache, type Translations } from './translation-cache.ts'

/** Dependencies of the documents that providers poll. */
export interface PolledDeps {
  readonly documents: ResponseCache
  readonly logger: Pick<Logger, 'warn'>
  readonly node: NodeView
  readonly sdkUses: SdkUses
  readonly translations: Translations
}

/** The properties of formats in which a flag contains copies of the flags that it depends on. */
export const selfContained = {
  omitsInvalid: true,
  textIn: (item: unknown) => JSON.stringify(item).length,
  parentsOf: () => [],
} as const

/** `current` identifies the current answers of the node. */
export function createTranslations(
  catalog: Catalog,
  current: () => string,
  formats: readonly SdkFormat[],
): Translations {
  const caches = new Map<object, unknown>()
  return {
    formats: formats.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    in<Item>(format: SdkTranslator<Item>) {
      if (!caches.has(format)) caches.set(format, new TranslationCache(format, catalog, current))
      return caches.get(format) as TranslationCache<Item>
    },
  }
}
