import { describeNextStep, describeSettings, formatVariation } from '../../authoring/description/settings-text.ts'
import { uncapitalize } from '../../authoring/description/words.ts'
import { getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { resolveDefaultResult } from '../../evaluation/model/served.ts'
import { formatExactTime } from '../components/format.ts'
import { texts } from '../texts.ts'

/** Describes what users get at a time, within a sentence: `production is on for 75%`. */
export function describeServed(flag: FlagDefinition, environment: string, atMs: number): string {
  return texts.proposals.serves(uncapitalize(describeSettings(flag, environment, atMs)), environment)
}

/** Describes what users get, and the next step: `On for 40% (60% from Thu 09:00 CET)`. */
export function describeState(flag: FlagDefinition, environment: string, nowMs: number): string {
  const next = describeNextStep(flag, environment, nowMs, formatExactTime)
  const off = resolveDefaultResult(flag, environment, nowMs).enabled ? undefined : describeOffValue(flag, environment)
  return `${off ?? describeSettings(flag, environment, nowMs)}${next ? ` (${next})` : ''}`
}

/** Names what a flag serves while it is off: `Off, serving control`. Returns undefined if "off" says it all. */
export function describeOffValue(flag: FlagDefinition, environment: string): string | undefined {
  const { offVariation } = getEffectiveSettings(flag, environment).targeting
  if (offVariation === undefined || flag.variations[offVariation] === false) return undefined
  return texts.flags.offServing(formatVariation(flag, offVariation))
}
