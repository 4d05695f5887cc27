import type { SdkFormat } from '../../translation/sdk-format.ts'
import { exportGoff } from './model/export-goff.ts'
import type { GoffFlag } from './model/goff-document.ts'

/** The format of GO Feature Flag and its providers. */
export const goffFormat: SdkFormat<GoffFlag> = {
  name: 'goff',
  server: 'GO Feature Flag',
  algorithms: ['goff'],
  omitsInvalid: true,
  translate: exportGoff,
  translateForKnownUsers: (flag, scope, source) => exportGoff(flag, scope, source, { ignoresKeyless: true }),
  serialize: (flag) => JSON.stringify(flag),
}
