import { sampledVariationsMax } from '../../base/limits.ts'
import type { Warn } from '../../catalog/warnings/change-warnings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { mayCompare } from './model/active-comparisons.ts'
import type { Samples } from './model/samples.ts'

/** Warns of a new experiment, guard or bandit that will get no data. */
export function limitWarning(samples: Pick<Samples, 'isFull'>): Warn<FlagDefinition> {
  return (after, _view, before) => {
    if (!mayCompare(after) || (before && mayCompare(before))) return []
    if (!samples.isFull({ variations: Object.keys(after.variations) })) return []
    const message = `gets no data, because the cluster already compares the maximum of ${sampledVariationsMax} variations. End another experiment or rollout`
    return [{ code: 'COMPARISON_NOT_COUNTED', path: after.experiment ? 'experiment' : '', message }]
  }
}
