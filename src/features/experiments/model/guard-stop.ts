import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { weightsInForce } from '../../../evaluation/compile/time/schedule.ts'
import { patchIn, settingsIn } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import type { StopAction } from '../../../evaluation/model/stop.ts'
import { describeRates } from './guard-findings.ts'
import type { GuardReport } from './guard-report.ts'

/** A change to a flag by a guard or a bandit. */
export interface FlagChange {
  readonly namespace: string
  readonly key: string
  /** The version that the guard checked. The change fails if the flag has another one. */
  readonly version: string
  /** A JSON merge patch. */
  readonly patch: object
  /** The reason for the audit log, with the figures. */
  readonly reason: string
  /** Set for guards, whose changes hold until a person ends them. */
  readonly stop?: { readonly action: StopAction; readonly environment: string }
}

/** Returns the change for a triggered guard, or undefined if it is already applied. */
export function stopFor(flag: Flag, environment: string, report: GuardReport, nowMs: number): FlagChange | undefined {
  const settings = report.then === 'off' ? { enabled: false } : pausedAt(flag, environment, nowMs)
  if (!settings) return undefined
  const patch = patchIn(environment, settings)
  const { namespace, key, version } = flag
  return { namespace, key, version, patch, reason: sentenceOf(report), stop: { action: report.then, environment } }
}

/** Returns the rollout with its current weights and without its schedule, or undefined without remaining steps. */
function pausedAt(flag: Flag, environment: string, nowMs: number): object | undefined {
  const { fallthrough } = settingsIn(flag, environment).targeting
  if (!fallthrough || !('rollout' in fallthrough)) return undefined
  const { rollout } = fallthrough
  const lastAtMs = parseInstant(rollout.schedule?.at(-1)?.at ?? '') ?? 0
  if (lastAtMs <= nowMs) return undefined
  // The complete rollout, because an environment can inherit it.
  const weights = weightsInForce(rollout, nowMs)
  return { fallthrough: { rollout: { ...rollout, weights, schedule: null, curve: null } } }
}

function sentenceOf(report: GuardReport): string {
  const done = report.then === 'off' ? 'turned the flag off' : 'paused the schedule'
  return `A guard ${done}: ${describeRates(report)}.`
}
