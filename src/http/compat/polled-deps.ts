import type { Logger } from 'pino'
import type { NodeView } from '../ports.ts'
import type { ResponseCache } from '../server/response-cache.ts'
import type { SdkUses } from './sdk-uses.ts'
import type { Translations } from './translations.ts'

/** Dependencies of the documents that providers poll. */
export interface PolledDeps {
  readonly documents: ResponseCache
  readonly logger: Pick<Logger, 'warn'>
  readonly node: NodeView
  readonly sdkUses: SdkUses
  readonly translations: Translations
}
