import { isDefaultStickiness } from '../../../authoring/edits/default-stickiness.ts'
import { findPredecessor, findRollout, needsOwnHash } from '../../../authoring/edits/keep-hashes.ts'
import { isObject } from '../../../base/is-object.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type {
  FlagDefinition,
  Rollout,
  RolloutAlgorithm,
  Rule,
  Serve,
  Targeting,
  Weight,
} from '../../../evaluation/model/model.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'

/** The algorithms that a namespace can select. `unleash` stands for both hashes of Unleash. */
export const defaultAlgorithms = ['flags', 'launchdarkly', 'unleash', 'flagd', 'goff'] as const

export type DefaultAlgorithm = (typeof defaultAlgorithms)[number]

/**
 * Fills in the algorithm for each percentage that names none. Where `stored` already has percentages in an environment,
 * their algorithm is reused so that users keep their variation. Otherwise `algorithm` applies.
 */
export function withDefaultAlgorithm(
  flag: FlagDefinition,
  stored: FlagDefinition | undefined,
  algorithm: DefaultAlgorithm,
): FlagDefinition {
  function completed<Holder extends Targeting>(holder: Holder, environment: string): Holder {
    const former = stored ? getEffectiveSettings(stored, environment).targeting : {}
    function complete(serve: Serve, rule?: Rule): Serve {
      const rollout = findRollout(serve)
      if (!rollout) return serve
      const predecessor = findPredecessor(former, rollout, rule)
      const named = rollout.algorithm ? rollout : addAlgorithm(rollout, predecessor, flag, algorithm)
      const fitted = named.algorithm?.startsWith(algorithm)
        ? fitToVendor(named, predecessor, flag, !rollout.algorithm)
        : named
      return fitted === rollout ? serve : { rollout: fitted }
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

function addAlgorithm(
  rollout: Rollout,
  predecessor: Rollout | undefined,
  flag: FlagDefinition,
  setting: DefaultAlgorithm,
): Rollout {
  const algorithm = predecessor ? predecessor.algorithm : chooseAlgorithm(rollout, flag, setting)
  const { bucketBy, ...withoutAttribute } = rollout
  const plain = isDefaultStickiness({ algorithm, bucketBy }) ? withoutAttribute : rollout
  if (algorithm === undefined || needsOwnHash(plain)) return rollout
  // LaunchDarkly has only one salt per flag.
  const salt = algorithm === 'launchdarkly' ? predecessor?.salt : undefined
  return { algorithm, ...(salt !== undefined && { salt }), ...plain }
}

function chooseAlgorithm(
  { weights }: Rollout,
  flag: FlagDefinition,
  setting: DefaultAlgorithm,
): RolloutAlgorithm | undefined {
  if (setting === 'flags') return undefined
  return setting === 'unleash' && weights.every((one) => isVariant(one, flag)) ? 'unleashVariants' : setting
}

/**
 * Keeps a rollout within what its vendor's SDKs can evaluate. If the stored one is already beyond that, or a new one
 * names its own algorithm, as exports do, then keeping users in place matters more.
 */
function fitToVendor(
  rollout: Rollout,
  predecessor: Rollout | undefined,
  flag: FlagDefinition,
  isDefault: boolean,
): Rollout {
  const mayChange = predecessor ? sameJson(toVendorForm(predecessor, flag), predecessor) : isDefault
  return mayChange ? toVendorForm(rollout, flag) : rollout
}

function toVendorForm(rollout: Rollout, flag: FlagDefinition): Rollout {
  const { algorithm, weights, schedule, curve } = rollout
  const sortBy = (compare: (a: Weight, b: Weight) => number): Rollout => ({
    ...rollout,
    weights: weights.toSorted(compare),
    ...(schedule && { schedule: schedule.map((step) => ({ ...step, weights: step.weights.toSorted(compare) })) }),
  })
  // GO Feature Flag sorts variations by name, in descending order, except in a ramp.
  if (algorithm === 'goff' && curve !== 'linear') return sortBy((a, b) => (a.variation < b.variation ? 1 : -1))
  // Unleash turns a feature on for the lowest buckets.
  const rankOffLast = ({ variation }: Weight) => Number(flag.variations[variation] === false)
  if (algorithm === 'unleash') return sortBy((a, b) => rankOffLast(a) - rankOffLast(b))
  // Its hash for variants cannot leave anyone out.
  const served = weights.filter(({ weight }) => weight > 0)
  if (algorithm !== 'unleashVariants' || served.length < 2 || served.every((one) => isVariant(one, flag)))
    return rollout
  const { buckets: _, ...rest } = rollout
  return toVendorForm({ ...rest, algorithm: 'unleash' }, flag)
}

/** False for plain on and off. In an imported feature with variants, plain on is an object with `enabled: false`. */
function isVariant({ variation }: Weight, { variations }: FlagDefinition): boolean {
  const value = variations[variation]
  if (isObject(value) && value.feature_enabled === true) return value.enabled === true
  return value !== null && typeof value !== 'boolean'
}
