import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { rolloutIn, stepsMs } from '../../evaluation/model/served.ts'
import type { TimeText } from './definition-text.ts'
import { describeGuard } from './guard-text.ts'
import { describeSettings } from './settings-text.ts'

/** A step or a guard of a release. */
export interface PlanLine {
  /** `now`, a time, or `guard`. */
  readonly label: string
  readonly text: string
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
