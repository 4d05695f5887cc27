import type { TimeText } from '../../../../authoring/description/definition-text.ts'
import { scheduleLines } from '../../../../authoring/description/schedule-lines.ts'
import { counted } from '../../../../authoring/description/words.ts'
import { bucketsCount } from '../../../../evaluation/model/names.ts'
import { servedIn } from '../../../../evaluation/model/served.ts'
import type { ReleasePlan } from './plan-release.ts'

/** Describes the plan of a release, and says if no guard can stop it. */
export function planLines({ flag, stepsMs: timesMs, guards }: ReleasePlan, environment: string, time: TimeText) {
  const [nowMs = 0] = timesMs
  const lines = scheduleLines(flag, environment, { label: 'now', atMs: nowMs }, time)
  if (guards.length === 0) return [...lines, { label: 'guard', text: 'none, so nothing stops this release' }]
  const isComplete = servedIn(flag, environment, nowMs).weights.some(({ weight }) => weight === bucketsCount)
  const idle = { label: 'note', text: 'a guard compares two groups of users, so it needs a step below 100%' }
  return isComplete && timesMs.length === 1 ? [...lines, idle] : lines
}

const units = { week: 604_800_000, day: 86_400_000, hour: 3_600_000, minute: 60_000 }

/** Formats whole minutes in their largest unit: `90 minutes`, `2 hours`. */
export function intervalText(ms: number): string {
  const [unit, unitMs] = Object.entries(units).find(([, length]) => ms % length === 0) ?? ['minute', units.minute]
  return counted(ms / unitMs, unit)
}

export const lateApprovalText = 'The steps keep their times, so a late approval skips the first ones.'
