import { hasExperiment } from '../../../authoring/edits/variations-in-effect.ts'
import { isProduction } from '../../../base/production.ts'
import { environment, environments } from '../../../dashboard/state/scope.ts'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { canBeOn } from '../../../evaluation/model/stop.ts'
/** Returns the environments other than the selected one that can have results for the flag's experiment. */
export function listOtherEnvironments(flag: Flag): readonly string[] {
  // Production keeps its results after its rollout has ended.
  return environments.value.filter(
    (name) =>
      name !== environment.value &&
      flag.experiment &&
      (isProduction(name) || (hasExperiment(flag, name) && canBeOn(getEffectiveSettings(flag, name)))),
  )
}
