import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { withLearnedWeights } from '../edits/learned-weights.ts'
import type { Warning } from './warning.ts'

/** Returns a warning if `withLearnedWeights` replaces weights of a file. */
export function learnedWeightsWarnings(flag: FlagDefinition, stored: FlagDefinition): readonly Warning[] {
  const kept = withLearnedWeights(flag, stored)
  if (kept === flag || sameJson(kept, flag)) return []
  const message = 'keeps the weights of its bandit, because those in a file are only the first ones'
  return [{ code: 'WEIGHTS_LEARNED', path: '', message }]
}
