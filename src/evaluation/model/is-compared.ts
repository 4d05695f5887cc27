import type { FlagDefinition, Rollout } from './model.ts'

/** True if nodes count the subjects of a rollout, so that clients report exposures. */
export function isCompared(
  { guards, bandit, waitingSteps }: Rollout,
  experiment: FlagDefinition['experiment'],
): boolean {
  return (experiment ?? guards ?? bandit ?? waitingSteps) !== undefined
}
