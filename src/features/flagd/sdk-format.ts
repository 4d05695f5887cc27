import { conditionText } from '../../formats/json-logic/flag-logic.ts'
import type { SdkFormat } from '../../translation/sdk-format.ts'
import { type ExportedFlagd, exportFlagd } from './model/export-flagd.ts'
import { messageTextMax } from './model/share-conditions.ts'

/** The format of flagd and its providers. */
export const flagdFormat: SdkFormat<ExportedFlagd> = {
  name: 'flagd',
  server: 'flagd',
  algorithms: ['flagd'],
  omitsInvalid: true,
  documentTextMax: messageTextMax,
  translate: exportFlagd,
  serialize: ({ flag }) => JSON.stringify(flag),
  getSegments: ({ evaluators }) =>
    new Map(Object.entries(evaluators).map(([name, condition]) => [name, conditionText(condition)])),
}

/** A more compact `flagdFormat`, for engines where shorter conditions give the same result. */
export const shortFlagdFormat: SdkFormat<ExportedFlagd> = {
  ...flagdFormat,
  translate: (flag, scope, source) => exportFlagd(flag, scope, source, { hasStrictIn: true }),
}
