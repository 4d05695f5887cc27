import type { ReleasePlan } from '../edits/plan-release.ts'
import type { FlagDefinition } from '../model.ts'
import { bucketsCount } from '../names.ts'
import { rolloutIn, servedIn, stepsMs } from '../served.ts'
import type { TimeText } from './definition-text.ts'
import { describeGuard } from './guard-text.ts'
import { describeSettings } from './settings-text.ts'
import { counted } from './words.ts'

export const lateApprovalText = 'The steps keep their times, so a late approval skips the first ones.'

/** A step or a guard of a release. */
export interface PlanLine {
  /** `now`, a time, or `guard`. */
  readonly label: string
  readonly text: string
}

/** Describes the plan of a release, and says if no guard can stop it. */
export function planLines({ flag, stepsMs: timesMs, guards }: ReleasePlan, environment: string, time: TimeText) {
  const [nowMs = 0] = timesMs
  const lines = scheduleLines(flag, environment, { label: 'now', atMs: nowMs }, time)
  if (guards.length === 0) return [...lines, { label: 'guard', text: 'none, so nothing stops this release' }]
  const isComplete = servedIn(flag, environment, nowMs).weights.some(({ weight }) => weight === bucketsCount)
  const idle = { label: 'note', text: 'a guard compares two groups of users, so it needs a step below 100%' }
  return isComplete && timesMs.length === 1 ? [...lines, idle] : lines
}

/** Describes what users get at the start and after each later step, and then the guards. */
export function scheduleLines(
  flag: FlagDefinition,
  environment: string,
  start: { readonly label: string; readonly atMs: number },
  time: TimeText,
): readonly PlanLine[] {
  const laterMs = new Set(stepsMs(flag, environment).filter((atMs) => atMs > start.atMs))
  const steps = [start, ...[...laterMs].map((atMs) => ({ label: time(new Date(atMs).toISOString()), atMs }))]
  return [
    ...steps.map(({ label, atMs }) => ({ label, text: describeSettings(flag, environment, atMs) })),
    ...(rolloutIn(flag, environment)?.guards ?? []).map((guard) => ({ label: 'guard', text: describeGuard(guard) })),
  ]
}

const units = { week: 604_800_000, day: 86_400_000, hour: 3_600_000, minute: 60_000 }

/** Formats whole minutes in their largest unit: `90 minutes`, `2 hours`. */
export function intervalText(ms: number): string {
  const [unit, unitMs] = Object.entries(units).find(([, length]) => ms % length === 0) ?? ['minute', units.minute]
  return counted(ms / unitMs, unit)
}
