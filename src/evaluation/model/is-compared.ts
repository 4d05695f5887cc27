import type { FlagDefinition, Rollout } from './model.ts'

/** True if nodes count a rollout's subjects, in which case clients report exposures. */
export function isCompared(
  { guards, bandit, waitingSteps }: Rollout,
  experiment: FlagDefinition['experiment'],
): boolean {
  return (experiment ?? guards ?? bandit ?? waitingSteps) !== undefined
}
