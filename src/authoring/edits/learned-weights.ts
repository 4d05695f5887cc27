import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Serve } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { withSettingsIn } from './with-settings.ts'

/** Keeps the weights of each unchanged bandit, because those in a file are only its first ones. */
export function withLearnedWeights(flag: FlagDefinition, stored: FlagDefinition): FlagDefinition {
  let result = flag
  for (const name of [defaultEnvironment, ...Object.keys(flag.environments ?? {})]) {
    const [sent, held] = [flag, stored].map((one) => (name === defaultEnvironment ? one : one.environments?.[name]))
    const bandit = banditOf(sent?.fallthrough)
    if (bandit && sameJson(bandit, banditOf(held?.fallthrough)))
      result = withSettingsIn(result, name, { fallthrough: held?.fallthrough })
  }
  return result
}

/** Returns the rollout of a bandit without the part that it learns. */
function banditOf(serve: Serve | undefined): object | undefined {
  if (!serve || !('rollout' in serve) || !serve.rollout.bandit) return undefined
  return { ...serve.rollout, weights: serve.rollout.weights.map(({ variation }) => variation) }
}

/** Leaves out the weights that a bandit or a release sets by itself. */
export function withoutProgress(serve: Serve): object {
  if (!('rollout' in serve) || !(serve.rollout.bandit || serve.rollout.waitingSteps)) return serve
  return { ...serve.rollout, weights: serve.rollout.weights.map(({ variation }) => variation) }
}
