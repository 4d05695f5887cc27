import { computeCurrentWeights, isOnAt } from '../../../evaluation/compile/time/schedule.ts'
import { getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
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
import { weightWithoutSubject } from '../../../evaluation/model/without-subject.ts'
import type { ExportSource } from '../../../formats/export-source.ts'
import { Inexpressible } from '../../../formats/inexpressible.ts'
import { type Case, overrideCases } from '../../../formats/override-cases.ts'
import { type Clause, Clauses, combineClauses, createTooManyError } from './clauses.ts'
import { type FeatureNotes, tagsToNotes } from './feature-tags.ts'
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
    const settings = getEffectiveSettings(flag, scope.environment)
    const isOn = isOnAt(settings, source.nowMs)
    const { offVariation: variation } = settings.targeting
    // A disabled feature of Unleash is always false.
    const isTrueWhileOff = !isOn && variation !== undefined && flag.variations[variation] === true
    const targeting: Targeting = isTrueWhileOff ? { fallthrough: { variation } } : settings.targeting
    const enabled = isOn || isTrueWhileOff
    const strategies = enabled ? exportStrategies(flag, targeting, source, lists) : []
    const { prerequisites = [] } = targeting
    return {
      name: flag.key,
      ...tagsToNotes(flag.tags, scope.namespace),
      ...(flag.description !== undefined && { description: flag.description }),
      // An empty list of strategies would enable the feature for all users.
      enabled: enabled && strategies.length > 0,
      strategies,
      variants: [],
      ...(prerequisites.length > 0 && {
        dependencies: prerequisites.map((one) => exportDependency(one, scope, source)),
      }),
    }
  } catch (error) {
    if (error instanceof Inexpressible) return error.message
    throw error
  }
}

/** Per feature. Each strategy repeats the negated conditions of earlier rules. */
const constraintsMax = 10_000

type Results = (variation: string | undefined) => VariantResult

function mapResults({ variations }: FlagDefinition): Results {
  return (name) =>
    name === undefined || !Object.hasOwn(variations, name)
      ? { enabled: false }
      : resultOfVariation(name, variations[name])
}

function exportStrategies(
  flag: FlagDefinition,
  { overrides = {}, rules = [], fallthrough, offVariation, prerequisites }: Targeting,
  source: ExportSource,
  lists?: SharedLists,
) {
  const results = mapResults(flag)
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
  /** Conditions of earlier cases that serve `off` to anyone. Later cases must not match them. */
  const excluded: Condition[] = []
  for (const { if: condition, serve } of cases) {
    if ('jsonLogic' in serve) throw new Inexpressible('it serves by JsonLogic')
    const served = simplifyServe(servedAt(serve, source.nowMs), { ...flag, offVariation })
    const isOff = ({ variation }: { readonly variation: string }) => !results(variation).enabled
    if ('variation' in served && isOff(served)) {
      excluded.push(condition)
      continue
    }
    const clauses = combineClauses([condition, ...excluded].map((one, i) => asClauses.of(one, i === 0)))
    for (const clause of clauses) {
      for (const strategy of buildStrategies(clause.bucket, served, results, flag.key)) {
        strategies.push({ constraints: [...clause.constraints], ...strategy, ...lists?.replace(clause.constraints) })
        constraints += clause.constraints.length
        if (constraints > constraintsMax) throw createTooManyError('constraints', constraintsMax)
      }
    }
    // Unleash would try the next strategy for users outside the percentage.
    if ('rollout' in served && served.rollout.weights.some(isOff)) excluded.push(condition)
  }
  return strategies
}

/** Replaces a schedule in steps with its current weights. */
function servedAt(serve: Serve, nowMs: number): Serve {
  if (!('rollout' in serve) || !serve.rollout.schedule || serve.rollout.curve === 'linear') return serve
  const { schedule: _, ...rollout } = serve.rollout
  return { rollout: { ...rollout, weights: computeCurrentWeights(serve.rollout, nowMs) } }
}

/** A rollout at 0% or 100% does not depend on its hash, except for what contexts without a subject get. */
function simplifyServe(serve: Serve, flag: FlagDefinition): Serve {
  if (!('rollout' in serve) || serve.rollout.coverage !== undefined || serve.rollout.schedule) return serve
  const { algorithm = 'flags', bucketBy = 'targetingKey', weights } = serve.rollout
  const [only, ...others] = weights.filter(({ weight }) => weight > 0)
  if (!only || others.length > 0 || algorithm === 'flagd' || algorithm === 'goff') return serve
  const servesAll = algorithm === 'launchdarkly' || algorithm === 'unleashVariants'
  if (servesAll || weightWithoutSubject(weights, flag) === only) return { variation: only.variation }
  if (algorithm === 'unleash' || typeof bucketBy !== 'string') return serve
  return { rollout: { algorithm: 'unleash', bucketBy, weights } }
}

/** Returns strategies without their constraints. */
function buildStrategies(bucket: Clause['bucket'], serve: Serve, results: Results, key: string) {
  if ('variation' in serve) return [drawnBy(bucket?.salt ?? key, bucket, variantAlone(serve.variation, results))]
  const { rollout } = serve as { rollout: Rollout }
  if (rollout.coverage !== undefined || rollout.schedule)
    throw new Inexpressible('its rollout has a gradual schedule or a coverage')
  const salt = rollout.salt ?? key
  if (rollout.algorithm === 'unleashVariants') {
    if (bucket && bucket.salt !== salt) throw new Inexpressible('its percentages have different salts')
    return [drawnBy(salt, bucket, exportVariants(rollout, results))]
  }
  if (bucket) throw new Inexpressible('it has a percentage within a percentage')
  return stackPercentages(rollout, salt, results)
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
  const parameters = { groupId, rollout: String(share.below / 100), stickiness: exportStickiness(share.bucketBy) }
  return { name: 'flexibleRollout', parameters, variants }
}

type Variants = UnleashVariant[]

/** Returns the variant for all users of a strategy, or no variant for plain `on`. */
function variantAlone(variation: string, results: Results): UnleashVariant[] {
  const { variant } = results(variation) as { variant?: UnleashVariant }
  return variant ? [{ ...variant, weight: 1_000, stickiness: 'default' }] : []
}

/** Returns a strategy per variation, up to the end of its range. The first match wins, so each gets only its range. */
function stackPercentages(
  { algorithm = 'flags', bucketBy, buckets = 100, weights }: Rollout,
  salt: string,
  results: Results,
) {
  if (algorithm !== 'unleash')
    throw new Inexpressible(`its percentages use the algorithm "${algorithm}", and Unleash needs "unleash"`)
  if (buckets !== 100) throw new Inexpressible(`its percentages have ${buckets} buckets, and Unleash has 100`)
  // Contexts without a subject get the last variation, even if its weight is 0.
  const last = weights.at(-1)
  const canLackSubject = !['default', 'random'].includes(exportStickiness(bucketBy))
  const ranges = weights.filter((one) => one.weight > 0 || (one === last && canLackSubject))
  const end = ranges.findLastIndex(({ variation }) => results(variation).enabled) + 1
  let below = 0
  return ranges.slice(0, end).map((range) => {
    if (!results(range.variation).enabled) throw new Inexpressible('its rollout does not list the off variation last')
    if (range.weight % 100 !== 0) throw new Inexpressible('its percentage is not a whole number')
    below += range.weight
    return drawnBy(salt, range === last ? undefined : { bucketBy, below }, variantAlone(range.variation, results))
  })
}

/** Restores the parts of `buckets` from which `partsToWeights` calculated the weights. */
function exportVariants({ weights, buckets = 1_000, bucketBy }: Rollout, results: Results): UnleashVariant[] {
  const partAt = (bucket: number) => Math.ceil((bucket * buckets) / bucketsCount)
  let start = 0
  return weights.flatMap(({ variation, weight }) => {
    const result = results(variation)
    if (!result.enabled || !result.variant) {
      if (weight === 0) return []
      throw new Inexpressible('its rollout mixes plain on or off with other variations')
    }
    const parts = partAt(start + weight) - partAt(start)
    start += weight
    return { payload: undefined, ...result.variant, weight: parts, stickiness: exportStickiness(bucketBy) }
  })
}

/** Lists of attributes belong to the algorithm of Flags, which Unleash does not have. */
function exportStickiness(attributes: Rollout['bucketBy']): string {
  const [bucketBy] = [attributes].flat()
  return bucketBy === 'targetingKey' ? 'userId' : (bucketBy ?? 'default')
}

/**
 * Unleash checks whether the parent is on, or which variant it returns. A parent with parents never satisfies a
 * dependency.
 */
function exportDependency(
  { flag, variations }: Prerequisite,
  scope: ExportScope,
  source: ExportSource,
): UnleashDependency {
  const parent = source.flag(flag)
  if (!parent) throw new Inexpressible(`there is no flag "${flag}", which it depends on`)
  const { targeting } = getEffectiveSettings(parent, scope.environment)
  const { prerequisites, offVariation, fallthrough } = targeting
  if (prerequisites?.length) throw new Inexpressible(`it depends on "${flag}", which depends on others`)
  const results = mapResults(parent)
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
    exportStrategies(parent, targeting, source)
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
