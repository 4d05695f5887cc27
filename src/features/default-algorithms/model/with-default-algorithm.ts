import { needsOwnHash, predecessorIn, rolloutOf } from '../../../authoring/edits/keep-hashes.ts'
import { defaultEnvironment, settingsIn } from '../../../evaluation/model/effective-settings.ts'
import type {
  FlagDefinition,
  Rollout,
  RolloutAlgorithm,
  Rule,
  Serve,
  Targeting,
} from '../../../evaluation/model/model.ts'

/** The algorithms that a namespace can select. `unleash` stands for both hashes of Unleash. */
export const defaultAlgorithms = ['flags', 'launchdarkly', 'unleash', 'flagd', 'goff'] as const

export type DefaultAlgorithm = (typeof defaultAlgorithms)[number]

/**
 * Returns the flag with an algorithm in each percentage that names none. In an environment where `stored` already has
 * percentages, it is theirs, so that users keep their variation. Otherwise it is `algorithm`.
 */
export function withDefaultAlgorithm(
  flag: FlagDefinition,
  stored: FlagDefinition | undefined,
  algorithm: DefaultAlgorithm,
): FlagDefinition {
  function completed<Holder extends Targeting>(holder: Holder, environment: string): Holder {
    const former = stored ? settingsIn(stored, environment).targeting : {}
    const { offVariation } = settingsIn(flag, environment).targeting
    function complete(serve: Serve, rule?: Rule): Serve {
      const rollout = rolloutOf(serve)
      if (!rollout || rollout.algorithm !== undefined || needsOwnHash(rollout)) return serve
      const held = predecessorIn(former, rollout, rule)
      const chosen = held ? held.algorithm : algorithmFor(rollout, offVariation, algorithm)
      return chosen === undefined ? serve : { rollout: { algorithm: chosen, ...rollout } }
    }
    const { rules, fallthrough } = holder
    return {
      ...holder,
      ...(rules && { rules: rules.map((rule) => ({ ...rule, serve: complete(rule.serve, rule) })) }),
      ...(fallthrough && { fallthrough: complete(fallthrough) }),
    }
  }
  const environments = Object.entries(flag.environments ?? {}).map(([name, own]) => [name, completed(own, name)])
  return {
    ...completed(flag, defaultEnvironment),
    ...(flag.environments && { environments: Object.fromEntries(environments) }),
  }
}

function algorithmFor(
  { weights }: Rollout,
  offVariation: string | undefined,
  algorithm: DefaultAlgorithm,
): RolloutAlgorithm | undefined {
  if (algorithm === 'flags') return undefined
  const hasVariants = weights.filter(({ variation }) => variation !== offVariation).length > 1
  return algorithm === 'unleash' && hasVariants ? 'unleashVariants' : algorithm
}
