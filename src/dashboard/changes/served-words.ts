import { describeNextStep, describeSettings } from '../../authoring/description/settings-text.ts'
import { uncapitalized } from '../../authoring/description/words.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { weekdayTime } from '../components/format.ts'
import { texts } from '../texts.ts'

/** Describes what users get at a time, within a sentence: `production is on for 75%`. */
export function servedWords(flag: FlagDefinition, environment: string, atMs: number): string {
  return texts.proposals.serves(uncapitalized(describeSettings(flag, environment, atMs)), environment)
}

/** Describes what users get, and the next step: `On for 40% (60% from Thu 09:00 CET)`. */
export function stateWords(flag: FlagDefinition, environment: string, nowMs: number): string {
  const next = describeNextStep(flag, environment, nowMs, weekdayTime)
  return `${describeSettings(flag, environment, nowMs)}${next ? ` (${next})` : ''}`
}
