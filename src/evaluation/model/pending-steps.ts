import type { Release, Rollout, Weight } from './model.ts'
import { bucketsCount } from './names.ts'
import { toBasisPoints } from './values/percentage.ts'

/** A rollout step that has not started yet. */
export interface PendingStep {
  /** Missing if the step waits for evidence, or its release is suspended. */
  readonly at?: string
  readonly weights: readonly Weight[]
}

/** Returns the scheduled, waiting and suspended steps that a rollout has left, in their order. */
export function listPendingSteps(rollout: Partial<Rollout> | undefined, nowMs: number): readonly PendingStep[] {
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
 * Returns a settings patch that holds a rollout at these weights and cancels its remaining steps. The patch contains
 * the whole rollout, because the environment may have inherited it.
 */
export function createPausePatch(rollout: Rollout, weights: readonly Weight[]): object {
  return { fallthrough: { rollout: { ...rollout, weights, schedule: null, curve: null, waitingSteps: null } } }
}

/** Returns a settings patch that takes the next step now and keeps the later ones. */
export function createNextStepPatch(rollout: Rollout, nowMs: number): object {
  const [{ weights } = rollout, ...later] = listPendingSteps(rollout, nowMs)
  if (later.length === 0) return createPausePatch(rollout, weights)
  return {
    fallthrough: {
      rollout: { ...rollout, weights, ...(rollout.schedule && { schedule: later.filter(({ at }) => at) }) },
    },
  }
}
