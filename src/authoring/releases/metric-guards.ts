import { findRollout } from '../../authoring/edits/keep-hashes.ts'
import type { FlagDefinition, MetricGuard, Rollout } from '../../evaluation/model/model.ts'

/** Returns the metric guards in a release's plan, even after the release has ended. */
export function listMetricGuards(rollout: Partial<Rollout> | undefined): readonly MetricGuard[] {
  return (rollout?.waitingSteps ?? rollout?.release)?.stopIf ?? []
}

/** Metric guards last one interval longer than the steps, because some problems only appear at full load. */
export function listUnexpiredMetricGuards(rollout: Rollout | undefined, nowMs: number): readonly MetricGuard[] {
  const { endedAt = '', everyMs = 0 } = rollout?.release ?? {}
  return rollout?.waitingSteps || nowMs < Date.parse(endedAt) + everyMs ? listMetricGuards(rollout) : []
}

/** True if any environment has a release with metric guards and steps left. */
export function waitsForMetrics(flag: FlagDefinition): boolean {
  return [flag, ...Object.values(flag.environments ?? {})].some(
    ({ fallthrough }) => findRollout(fallthrough)?.waitingSteps?.stopIf,
  )
}
