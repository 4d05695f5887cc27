import type { Scope } from '../base/scope.ts'
import type { SdkFormat, SdkTranslator } from './sdk-format.ts'
import type { TranslatedRuleset } from './translated-flags.ts'
import { TranslationCache } from './translation-cache.ts'

/** The flags in each vendor's format, shared by all routes. */
export interface Translations {
  /** In alphabetical order. */
  readonly formats: readonly SdkFormat[]
  in<Item>(format: SdkTranslator<Item>): TranslationCache<Item>
  /** Returns a hint for each scope in which SDKs of this node lack flags because of their size. */
  hints(isInView: (scope: Scope) => boolean): readonly string[]
}

/** See `TranslationCache` for `flagsMax`. */
export function createTranslations(
  ruleset: TranslatedRuleset,
  formats: readonly SdkFormat[],
  flagsMax: number,
): Translations {
  const caches = new Map<object, TranslationCache<unknown>>()
  const listHints = (cache: TranslationCache<unknown>, isInView: (scope: Scope) => boolean) =>
    cache
      .oversized()
      .filter(isInView)
      .map(({ namespace, environment, flags }) => {
        const place = namespace === 'default' ? environment : `${environment} of the namespace ${namespace}`
        return `${cache.server} SDKs in ${place} do not receive the ${flags} largest flags, because all flags together are too large: update the SDKs, or shorten the lists of users`
      })
  return {
    formats: formats.toSorted((a, b) => (a.name < b.name ? -1 : 1)),
    in: <Item>(format: SdkTranslator<Item>) =>
      caches.getOrInsertComputed(
        format,
        () => new TranslationCache<unknown>(format, ruleset, flagsMax),
      ) as TranslationCache<Item>,
    hints: (isInView) => [...new Set([...caches.values()].flatMap((cache) => listHints(cache, isInView)))],
  }
}
