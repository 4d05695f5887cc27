import type { Logger } from 'pino'
import type { SdkUses } from '../../translation/sdk-uses.ts'
import type { Translations } from '../../translation/translations.ts'
import type { ResponseCache } from '../server/response-cache.ts'

/** Dependencies of the documents that providers poll. */
export interface PolledDeps {
  readonly documents: ResponseCache
  readonly logger: Pick<Logger, 'warn'>
  readonly sdkUses: SdkUses
  readonly translations: Translations
}
