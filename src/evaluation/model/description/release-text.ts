import type { ReleasePlan } from '../edits/plan-release.ts'
import type { TimeText } from './definition-text.ts'
import { describeGuard } from './guard-text.ts'
import { describeSettings } from './settings-text.ts'
import { counted } from './words.ts'

export const lateApprovalText = 'The steps keep their times, so a late approval skips the first ones.'

/** Returns the steps and the guards of a plan, each with a label: `now`, a time, or `guard`. */
export function planLines({ flag, stepsMs, guards }: ReleasePlan, environment: string, time: TimeText) {
  const steps = stepsMs.map((atMs, index) => ({
    label: index === 0 ? 'now' : time(new Date(atMs).toISOString()),
    text: describeSettings(flag, environment, atMs),
  }))
  const watching = guards.length > 0 ? guards.map(describeGuard) : ['none, so nothing stops this release']
  return [...steps, ...watching.map((text) => ({ label: 'guard', text }))]
}

const units = { week: 604_800_000, day: 86_400_000, hour: 3_600_000, minute: 60_000 }

/** Formats whole minutes in their largest unit: `90 minutes`, `2 hours`. */
export function intervalText(ms: number): string {
  const [unit, unitMs] = Object.entries(units).find(([, length]) => ms % length === 0) ?? ['minute', units.minute]
  return counted(ms / unitMs, unit)
}
