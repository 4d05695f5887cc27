import type { Importers } from '../formats/read-vendor.ts'
import { translateFlagd } from './flagd/model/translate-flagd.ts'
import { translateGoff } from './goff/model/translate-goff.ts'
import { translateLaunchDarkly } from './launchdarkly/model/translate-launchdarkly.ts'
import { translateUnleash } from './unleash/model/translate-unleash.ts'

/** The vendor formats that can be imported. */
export const importers: Importers = {
  flagd: translateFlagd,
  goff: translateGoff,
  launchdarkly: translateLaunchDarkly,
  unleash: translateUnleash,
}
