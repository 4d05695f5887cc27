import type { Release, Rollout, Weight } from './model.ts'
import { bucketsCount } from './names.ts'
import { toBasisPoints } from './values/percentage.ts'

/** A step of a rollout that has not begun. */
export interface PendingStep {
  /** Missing if the step waits for evidence, or its release is suspended. */
  readonly at?: string
  readonly weights: readonly Weight[]
}

/** Returns the scheduled, waiting and suspended steps that a rollout has left, in their order. */
export function pendingSteps(rollout: Partial<Rollout> | undefined, nowMs: number): readonly PendingStep[] {
  const { weights = [], schedule = [], waitingSteps, release } = rollout ?? {}
  if (waitingSteps) return listStepsAbove(weights, waitingSteps)
  const scheduled = schedule.filter(({ at }) => Date.parse(at) > nowMs)
  if (!release?.suspendedAt || Date.parse(release.suspendedAt) > nowMs) return scheduled
  const current = schedule.findLast(({ at }) => Date.parse(at) <= nowMs)?.weights ?? weights
  return [...listStepsAbove(current, release), ...scheduled]
}

function listStepsAbove(weights: readonly Weight[], plan: Release): readonly PendingStep[] {
  const present = weights.find(({ variation }) => variation === plan.variation)?.weight ?? bucketsCount
  const later = plan.percentages.map(toBasisPoints).filter((share) => share > present)
  return later.map((share) => ({
    weights: weights.map(({ variation }) => ({
      variation,
      weight: variation === plan.variation ? share : bucketsCount - share,
    })),
  }))
}

/**
 * Returns the merge patch of settings that keeps a rollout at these weights, without further steps. It has the
 * complete rollout, because an environment can inherit it.
 */
export function pausePatch(rollout: Rollout, weights: readonly Weight[]): object {
  return { fallthrough: { rollout: { ...rollout, weights, schedule: null, curve: null, waitingSteps: null } } }
}

/** Returns the merge patch of settings that takes the next step now. Later steps stay. */
export function nextStepPatch(rollout: Rollout, nowMs: number): object {
  const [{ weights } = rollout, ...later] = pendingSteps(rollout, nowMs)
  if (later.length === 0) return pausePatch(rollout, weights)
  return {
    fallthrough: {
      rollout: { ...rollout, weights, ...(rollout.schedule && { schedule: later.filter(({ at }) => at) }) },
    },
  }
}
