import { isOnAt, weightsInForce } from '../../../evaluation/compile/time/schedule.ts'
import { settingsIn } from '../../../evaluation/model/effective-settings.ts'
import type {
  BucketCondition,
  Condition,
  Flag,
  FlagDefinition,
  Prerequisite,
  Rollout,
  Serve,
  Targeting,
} from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { findServable } from '../../../evaluation/model/served.ts'
import type { ExportSource } from '../../../formats/export-source.ts'
import { Inexpressible } from '../../../formats/inexpressible.ts'
import { type Case, overrideCases } from '../../../formats/override-cases.ts'
import { type Clause, Clauses, product, tooMany } from './clauses.ts'
import { type FeatureNotes, notesOf } from './feature-tags.ts'
import type { SharedLists } from './shared-lists.ts'
import type { UnleashDependency, UnleashStrategy, UnleashVariant } from './unleash-document.ts'
import { resultOfVariation, type VariantResult } from './variant-result.ts'

/** A feature in the format that server SDKs fetch. */
export interface ExportedFeature extends FeatureNotes {
  readonly name: string
  readonly enabled: boolean
  readonly description?: string
  readonly strategies: readonly UnleashStrategy[]
  readonly variants: readonly UnleashVariant[]
  readonly dependencies?: readonly UnleashDependency[]
}

export interface ExportScope {
  readonly namespace: string
  readonly environment: string
}

/**
 * Translates a flag to a feature with the same results in every client of Unleash. Returns a text with the reason if
 * there is no equivalent. Reverses `translateUnleash`:
 *
 * - A rule becomes one or more strategies, because the first matching strategy decides in Unleash too. A rule that
 *   serves `off` becomes no strategy; all later strategies require that it does not match.
 * - A percentage has an equivalent only if it uses the hash of Unleash. Otherwise users would silently change their
 *   variation.
 * - Conditions of segments become constraints of the strategies. With `lists`, long ones become segments of Unleash.
 */
export function exportFeature(
  flag: Flag,
  scope: ExportScope,
  source: ExportSource,
  lists?: SharedLists,
): ExportedFeature | string {
  try {
    const settings = settingsIn(flag, scope.environment)
    const isOn = isOnAt(settings, source.nowMs)
    const { offVariation: variation } = settings.targeting
    // A disabled feature of Unleash is always false.
    const isTrueWhileOff = !isOn && variation !== undefined && flag.variations[variation] === true
    const targeting: Targeting = isTrueWhileOff ? { fallthrough: { variation } } : settings.targeting
    const enabled = isOn || isTrueWhileOff
    const strategies = enabled ? strategiesOf(flag, targeting, source, lists) : []
    const { prerequisites = [] } = targeting
    return {
      name: flag.key,
      ...notesOf(flag.tags, scope.namespace),
      ...(flag.description !== undefined && { description: flag.description }),
      // An empty list of strategies would enable the feature for all users.
      enabled: enabled && strategies.length > 0,
      strategies,
      variants: [],
      ...(prerequisites.length > 0 && { dependencies: prerequisites.map((one) => dependencyOf(one, scope, source)) }),
    }
  } catch (error) {
    if (error instanceof Inexpressible) return error.message
    throw error
  }
}

/** Per feature. Each strategy repeats the negated conditions of earlier rules. */
const constraintsMax = 10_000

type Results = (variation: string | undefined) => VariantResult

function resultsOf({ variations }: FlagDefinition): Results {
  return (name) =>
    name === undefined || !Object.hasOwn(variations, name)
      ? { enabled: false }
      : resultOfVariation(name, variations[name])
}

function strategiesOf(
  flag: FlagDefinition,
  { overrides = {}, rules = [], fallthrough, offVariation, prerequisites }: Targeting,
  source: ExportSource,
  lists?: SharedLists,
) {
  const results = resultsOf(flag)
  if (prerequisites?.length && results(offVariation).enabled)
    throw new Inexpressible('it serves a variation other than off if its prerequisites are not satisfied')
  const cases: Case[] = [
    ...overrideCases(overrides, offVariation),
    ...rules,
    ...(fallthrough ? [{ if: { all: [] }, serve: fallthrough }] : []),
  ]
  const asClauses = new Clauses(source.segment, lists)
  const strategies: UnleashStrategy[] = []
  let constraints = 0
  /** Conditions of earlier cases that serve `off`. Later cases must not match them. */
  const excluded: Condition[] = []
  for (const { if: condition, serve } of cases) {
    if ('jsonLogic' in serve) throw new Inexpressible('it serves by JsonLogic')
    if ('variation' in serve && !results(serve.variation).enabled) {
      excluded.push(condition)
      continue
    }
    const clauses = product([condition, ...excluded].map((one, i) => asClauses.of(one, i === 0)))
    for (const clause of clauses) {
      const strategy = strategyOf(clause, servedAt(serve, source.nowMs), results, flag.key)
      strategies.push({ ...strategy, ...lists?.replace(clause.constraints) })
      constraints += clause.constraints.length
      if (constraints > constraintsMax) throw tooMany('constraints', constraintsMax)
    }
  }
  return strategies
}

/** Replaces a schedule in steps with its current weights. */
function servedAt(serve: Serve, nowMs: number): Serve {
  if (!('rollout' in serve) || !serve.rollout.schedule || serve.rollout.curve === 'linear') return serve
  const { schedule: _, ...rollout } = serve.rollout
  return { rollout: { ...rollout, weights: weightsInForce(serve.rollout, nowMs) } }
}

function strategyOf({ constraints, bucket }: Clause, serve: Serve, results: Results, key: string): UnleashStrategy {
  const strategy = { constraints: [...constraints] }
  if ('variation' in serve)
    return { ...strategy, ...drawnBy(bucket?.salt ?? key, bucket, variantAlone(serve.variation, results)) }
  const { rollout } = serve as { rollout: Rollout }
  if (rollout.coverage !== undefined || rollout.schedule)
    throw new Inexpressible('its rollout has a gradual schedule or a coverage')
  const salt = rollout.salt ?? key
  if (rollout.algorithm === 'unleashVariants') {
    if (bucket && bucket.salt !== salt) throw new Inexpressible('its percentages have different salts')
    return { ...strategy, ...drawnBy(salt, bucket, variantsOf(rollout, results)) }
  }
  if (bucket) throw new Inexpressible('it has a percentage within a percentage')
  return { ...strategy, ...onShare(rollout, salt, results) }
}

/**
 * Builds a strategy for a percentage of the subjects. Some SDKs use its group and stickiness also for the variants,
 * others use those of the variants, so both are equal.
 */
function drawnBy(
  groupId: string,
  share: (Pick<Rollout, 'bucketBy'> & Pick<BucketCondition, 'below'>) | undefined,
  variants: Variants,
) {
  if (!share) {
    const stickiness = variants[0]?.stickiness ?? 'default'
    return { name: 'default', parameters: { groupId, stickiness }, variants }
  }
  const parameters = { groupId, rollout: String(share.below / 100), stickiness: stickinessOf(share.bucketBy) }
  return { name: 'flexibleRollout', parameters, variants }
}

type Variants = UnleashVariant[]

/** Returns the variant for all users of a strategy, or no variant for plain `on`. */
function variantAlone(variation: string, results: Results): UnleashVariant[] {
  const { variant } = results(variation) as { variant?: UnleashVariant }
  return variant ? [{ ...variant, weight: 1_000, stickiness: 'default' }] : []
}

/** Matches a rollout between one variation and `off`, which is a percentage in Unleash. */
function onShare({ algorithm, bucketBy, weights }: Rollout, salt: string, results: Results) {
  // Contexts without a subject get the last variation, even if its weight is 0.
  const [first, ...others] = weights.filter(({ weight }, index) => weight > 0 || index === weights.length - 1)
  const isForAll = others.length === 0
  const isOn = first !== undefined && results(first.variation).enabled
  const isSplit = others.some(({ variation }) => results(variation).enabled)
  if (algorithm === 'flagd' || algorithm === 'goff')
    throw new Inexpressible('contexts without a subject are excluded from its rollout, and Unleash would include them')
  if (algorithm !== 'unleash' && !(isForAll && isOn)) {
    const known = isOn && isSplit ? 'unleashVariants' : 'unleash'
    throw new Inexpressible(`its percentages use the algorithm "${algorithm ?? 'flags'}", and Unleash needs "${known}"`)
  }
  if (!isOn) throw new Inexpressible('its rollout names the off variation first')
  if (isSplit) throw new Inexpressible('its rollout has several variations, which need the algorithm "unleashVariants"')
  if (first.weight % 100 !== 0) throw new Inexpressible('its percentage is not a whole number')
  const share = isForAll ? undefined : { ...(bucketBy !== undefined && { bucketBy }), below: first.weight }
  return drawnBy(salt, share, variantAlone(first.variation, results))
}

/** Restores the parts of `buckets` from which `weightsOfParts` calculated the weights. */
function variantsOf({ weights, buckets = 1_000, bucketBy }: Rollout, results: Results): UnleashVariant[] {
  const partAt = (bucket: number) => Math.ceil((bucket * buckets) / bucketsCount)
  let start = 0
  return weights.map(({ variation, weight }) => {
    const result = results(variation)
    if (!result.enabled || !result.variant)
      throw new Inexpressible('its rollout mixes plain on or off with other variations')
    const parts = partAt(start + weight) - partAt(start)
    start += weight
    return { payload: undefined, ...result.variant, weight: parts, stickiness: stickinessOf(bucketBy) }
  })
}

/** Lists of attributes belong to the algorithm of Flags, which Unleash does not have. */
function stickinessOf(attributes: Rollout['bucketBy']): string {
  const [bucketBy] = [attributes].flat()
  return bucketBy === 'targetingKey' ? 'userId' : (bucketBy ?? 'default')
}

/**
 * Unleash checks whether the parent is on, or which variant it returns. A parent with parents never satisfies a
 * dependency.
 */
function dependencyOf({ flag, variations }: Prerequisite, scope: ExportScope, source: ExportSource): UnleashDependency {
  const parent = source.flag(flag)
  if (!parent) throw new Inexpressible(`there is no flag "${flag}", which it depends on`)
  const { targeting } = settingsIn(parent, scope.environment)
  const { prerequisites, offVariation, fallthrough } = targeting
  if (prerequisites?.length) throw new Inexpressible(`it depends on "${flag}", which depends on others`)
  const results = resultsOf(parent)
  if (results(offVariation).enabled)
    throw new Inexpressible(`it depends on "${flag}", which serves a variation other than off while it is disabled`)
  const wanted = new Set(variations)
  // Another environment's variations can look like the wanted ones to Unleash, but never occur here.
  const servable = findServable(Object.keys(parent.variations), targeting)
  const names = Object.keys(parent.variations).filter(
    (name) => wanted.has(name) || servable.includes(name) || !results(name).enabled,
  )
  const enabled = names.filter((name) => results(name).enabled)
  const isWanted = (name: string) => wanted.has(name)
  if (
    names.filter(isWanted).every((name) => !results(name).enabled) &&
    names.filter((name) => !results(name).enabled).every(isWanted)
  ) {
    // A parent without a value, or with an error, is off in Unleash and satisfies no prerequisite here.
    if (offVariation === undefined || fallthrough === undefined)
      throw new Inexpressible(`it depends on "${flag}", which has no value for some contexts`)
    strategiesOf(parent, targeting, source)
    return { feature: flag, enabled: false }
  }
  if (enabled.every(isWanted) && names.filter(isWanted).every((name) => results(name).enabled))
    return { feature: flag, enabled: true }
  const variantName = (name: string) => (results(name) as { variant?: UnleashVariant }).variant?.name ?? 'disabled'
  const chosen = new Set(names.filter(isWanted).map(variantName))
  const ambiguous = names.some((name) => !isWanted(name) && chosen.has(variantName(name)))
  if (ambiguous || names.some((name) => isWanted(name) && !results(name).enabled))
    throw new Inexpressible(`it depends on some variations of "${flag}" that Unleash does not distinguish`)
  return { feature: flag, enabled: true, variants: [...chosen] }
}
