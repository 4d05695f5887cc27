import { computeCurrentWeights } from '../../../evaluation/compile/time/schedule.ts'
import { toFlagPatch } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, Rollout } from '../../../evaluation/model/model.ts'
import { createPausePatch, listPendingSteps } from '../../../evaluation/model/pending-steps.ts'
import { findDefaultRollout } from '../../../evaluation/model/served.ts'
import type { StopAction } from '../../../evaluation/model/stop.ts'
import type { GuardReport } from '../../experiments/model/guard-report.ts'
import { describeRates } from './guard-findings.ts'

/** A change to a flag by a guard, a bandit or a release. */
export interface FlagChange {
  readonly namespace: string
  readonly key: string
  /** The version that the guard checked. The change fails if the flag has another one. */
  readonly version: string
  /** Replaces the version check: the change applies as long as the environment has this rollout. */
  readonly basis?: { readonly environment: string; readonly rollout: Rollout }
  /** A JSON merge patch. */
  readonly patch: object
  /** The reason for the audit log, with the figures. */
  readonly reason: string
  /** Set for guards, whose changes hold until a person ends them. */
  readonly stop?: { readonly action: StopAction; readonly environment: string }
}

/** Returns the change for a triggered guard, or undefined if it is already applied. */
export function planGuardStop(
  flag: Flag,
  environment: string,
  report: GuardReport,
  nowMs: number,
): FlagChange | undefined {
  const settings = report.then === 'off' ? { enabled: false } : pausedAt(flag, environment, nowMs)
  if (!settings) return undefined
  const patch = toFlagPatch(environment, settings)
  const { namespace, key, version } = flag
  return {
    namespace,
    key,
    version,
    patch,
    reason: describeGuardStop(report),
    stop: { action: report.then, environment },
  }
}

/** Returns the rollout with its current weights and without its steps, or undefined if none remain. */
function pausedAt(flag: Flag, environment: string, nowMs: number): object | undefined {
  const rollout = findDefaultRollout(flag, environment)
  if (!rollout || listPendingSteps(rollout, nowMs).length === 0) return undefined
  return createPausePatch(rollout, computeCurrentWeights(rollout, nowMs))
}

function describeGuardStop(report: GuardReport): string {
  const done = report.then === 'off' ? 'turned the flag off' : 'paused the schedule'
  return `A guard ${done}: ${describeRates(report)}.`
}
