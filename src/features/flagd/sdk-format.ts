import type { SdkFormat } from '../../http/compat/translation-cache.ts'
import { selfContained } from '../../http/compat/translations.ts'
import { type ExportedFlagd, exportFlagd } from './model/export-flagd.ts'

/** The format of flagd and its providers. */
export const flagdFormat: SdkFormat<ExportedFlagd> = {
  ...selfContained,
  name: 'flagd',
  server: 'flagd',
  algorithms: ['flagd'],
  translate: exportFlagd,
}

/** The same for engines in which shorter conditions have the same result. */
export const shortFlagdFormat: SdkFormat<ExportedFlagd> = {
  ...flagdFormat,
  translate: (flag, scope, source) => exportFlagd(flag, scope, source, { hasStrictIn: true }),
}
