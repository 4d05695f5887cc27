import { listFlagEnvironments } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { findDefaultRollout } from '../../evaluation/model/served.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { isOtherAttempt, keepProgress } from '../releases/progress.ts'
import type { Warning } from './warning.ts'

/** Returns a warning if `keepProgress` replaces weights that someone may have edited in a file. */
export function learnedWeightsWarnings(flag: FlagDefinition, stored: FlagDefinition): readonly Warning[] {
  const kept = keepProgress(flag, stored)
  if (kept === flag) return []
  const replaced = listFlagEnvironments(flag).flatMap((name) => {
    const sent = findDefaultRollout(flag, name)
    return sent && !sameJson(sent.weights, findDefaultRollout(kept, name)?.weights) ? sent : []
  })
  const warn = (message: string): readonly Warning[] => [{ code: 'WEIGHTS_LEARNED', path: '', message }]
  if (replaced.some(({ bandit }) => bandit))
    return warn('keeps the weights that its bandit has learned, because a file only sets the starting weights')
  const isFromOtherAttempt = (name: string) => {
    const [sent, current] = [findDefaultRollout(flag, name), findDefaultRollout(kept, name)]
    return sent && current && isOtherAttempt(sent, current) && replaced.includes(sent)
  }
  if (listFlagEnvironments(flag).some(isFromOtherAttempt))
    return warn('keeps its current release, because the file has the progress of another one. Export it again')
  return replaced.some(({ waitingSteps }) => waitingSteps)
    ? warn('keeps the progress of its release. To set a percentage in the file, remove waitingSteps')
    : []
}
