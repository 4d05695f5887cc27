import type { SdkFormat } from '../../http/compat/translation-cache.ts'
import { selfContained } from '../../http/compat/translations.ts'
import { exportGoff } from './model/export-goff.ts'
import type { GoffFlag } from './model/goff-document.ts'

/** The format of GO Feature Flag and its providers. */
export const goffFormat: SdkFormat<GoffFlag> = {
  ...selfContained,
  name: 'goff',
  server: 'GO Feature Flag',
  algorithms: ['goff'],
  translate: exportGoff,
}
