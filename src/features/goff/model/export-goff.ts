import { isObject } from '../../../base/is-object.ts'
import { parseInstant } from '../../../evaluation/compile/time/instant.ts'
import { type EffectiveSettings, getEffectiveSettings } from '../../../evaluation/model/effective-settings.ts'
import type { Condition, FlagDefinition, Json, Rollout, Rule, Serve } from '../../../evaluation/model/model.ts'
import { bucketsCount } from '../../../evaluation/model/names.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'
import { type Variations, weightWithoutSubject } from '../../../evaluation/model/without-subject.ts'
import type { ExportSource } from '../../../formats/export-source.ts'
import { exportedVariations } from '../../../formats/exported-variations.ts'
import { Inexpressible, requireSingleAttribute } from '../../../formats/inexpressible.ts'
import { some } from '../../../formats/json-logic/comparison-logic.ts'
import {
  type Branch,
  type EnvironmentScope,
  type FlagDialect,
  FlagLogic,
} from '../../../formats/json-logic/flag-logic.ts'
import { withoutPastSteps } from '../../../formats/json-logic/past-steps.ts'
import type { GoffFlag, GoffRule } from './goff-document.ts'
import { translateServe } from './goff-serve.ts'
import { checkDepth, isWithinLimits, splitLists, splitLogic } from './query-limits.ts'
import { writeQuery } from './write-query.ts'

/**
 * Translates a flag to GO Feature Flag's format with the same value for every context. Returns a text with the reason
 * if there is no equivalent. Reverses `translateGoff`. Conditions without an equivalent in its query language become
 * JsonLogic. With `ignoresKeyless`, contexts without the bucketing key may get the caller's default instead.
 */
export function exportGoff(
  flag: FlagDefinition,
  { environment }: EnvironmentScope,
  source: ExportSource,
  { ignoresKeyless = false } = {},
): GoffFlag | string {
  try {
    const { metadata, tags = [] } = flag
    const variations = exportedVariations(flag, environment)
    const types = new Set(Object.values(variations).map((value) => (Array.isArray(value) ? 'list' : typeof value)))
    if (types.size > 1 || Object.values(variations).includes(null))
      throw new Inexpressible('its values have several types, or one is null')
    const settings = withoutPastSteps(getEffectiveSettings(flag, environment), source.nowMs)
    const version = tags.find((tag) => tag.startsWith('version:'))?.slice('version:'.length)
    return {
      variations,
      ...exportTargeting(
        { ...flag, variations },
        settings,
        new FlagLogic(source, environment, dialect),
        ignoresKeyless,
      ),
      ...(version !== undefined && { version }),
      ...(metadata && { metadata }),
    }
  } catch (error) {
    if (error instanceof Inexpressible) return error.message
    throw error
  }
}

const dialect: FlagDialect = {
  // Its engine compares other types with a text as numbers, which is always false.
  isText: (value) => some(['<', '>='].map((operator) => ({ [operator]: [value, 'a'] }))),
  hasFlagdOperators: false,
  hasStrictIn: false,
  missingKey: '',
  serve(serve) {
    if ('variation' in serve) return serve.variation
    throw new Inexpressible('it depends on a flag with percentages')
  },
}

type Targeting = Pick<GoffFlag, 'targeting' | 'defaultRule' | 'disable' | 'bucketingKey'>

function exportTargeting(
  flag: FlagDefinition,
  settings: EffectiveSettings,
  logic: FlagLogic,
  ignoresKeyless: boolean,
): Targeting {
  const first = logic.firstBranches(flag, settings).filter(([condition]) => condition !== false)
  const [anyVariation = ''] = Object.keys(flag.variations)
  if (first[0]?.[0] === true) {
    const [[, off]] = first as [Branch]
    return typeof off === 'string'
      ? { defaultRule: { variation: off } }
      : { defaultRule: { variation: anyVariation }, disable: true }
  }
  const { rules = [], fallthrough, offVariation } = settings.targeting
  const all = (fallthrough ? [...rules, { if: { all: [] }, serve: fallthrough }] : rules).flatMap((rule) =>
    withoutFinished(rule, { ...flag, offVariation }),
  )
  const last = all.findIndex((rule) => isAlways(rule.if))
  if (last < 0) throw new Inexpressible('users without a matching rule get no variation')
  const reachable = all.slice(0, last + 1).filter((rule) => !ignoresKeyless || !guardedAttribute(rule, true, flag))
  const { bucketBy, isGuarded, losesKeyless } = findBucketing(reachable, first.length > 0, flag)
  if (losesKeyless && !ignoresKeyless)
    throw new Inexpressible(
      `it has percentages, and users without "${bucketBy}" would lose the variation of its other rules`,
    )
  const served = (isGuarded ? reachable.slice(1) : reachable).map(
    (rule): GoffRule => ({
      ...exportServe(rule.serve, flag),
      ...(!isAlways(rule.if) && { query: exportQuery(rule.if, logic) }),
    }),
  )
  const targeting = [
    ...first.map(([condition, variation]): GoffRule => {
      if (typeof variation !== 'string') throw new Inexpressible('it has no off variation')
      return { query: jsonQuery(condition), variation }
    }),
    ...served.slice(0, -1),
  ]
  return {
    ...(targeting.length > 0 && { targeting }),
    defaultRule: served.at(-1) as GoffRule,
    ...(bucketBy !== 'targetingKey' && { bucketingKey: bucketBy }),
  }
}

/**
 * Returns the attribute that identifies the subjects. A flag with percentages has no value for contexts without it,
 * also where a rule would serve a variation. The import therefore adds a first rule, the guard.
 */
function findBucketing(
  rules: readonly Rule[],
  hasMore: boolean,
  flag: FlagDefinition,
): { bucketBy: string; isGuarded: boolean; losesKeyless: boolean } {
  const splits = rules.flatMap(({ serve }) => ('rollout' in serve ? [serve.rollout] : []))
  const [guard] = rules
  const guarded = guard && guardedAttribute(guard, splits.length > 0, flag)
  const names = new Set([
    ...splits.map(({ bucketBy }) => requireSingleAttribute(bucketBy) ?? 'targetingKey'),
    ...(guarded ? [guarded] : []),
  ])
  if (names.size > 1) throw new Inexpressible('its percentages identify users by several attributes')
  const [bucketBy = 'targetingKey'] = names
  if (guarded && !hasMore) return { bucketBy, isGuarded: true, losesKeyless: false }
  return { bucketBy, isGuarded: false, losesKeyless: splits.length > 0 && (hasMore || splits.length < rules.length) }
}

/** Returns the attribute of the rule that `translateGoff` adds for contexts without it. */
function guardedAttribute(
  { if: condition, serve }: Rule,
  hasSplits: boolean,
  flag: FlagDefinition,
): string | undefined {
  const servesOff = hasSplits && 'variation' in serve && flag.variations[serve.variation] === false
  if (!servesOff && !('jsonLogic' in serve && serve.jsonLogic === null)) return undefined
  const [noText] = 'any' in condition ? condition.any : [condition]
  const attribute = noText && 'not' in noText && 'attribute' in noText.not ? noText.not.attribute : ''
  const expected: Condition = { not: { attribute, op: 'typeIs', values: ['string'] } }
  const isEmpty: Condition = { attribute, op: 'flagd:in', values: [''] }
  return sameJson(condition, hasSplits ? { any: [expected, isEmpty] } : expected) ? attribute : undefined
}

/** Replaces a finished rollout with one variation for users, and one for contexts without a targeting key. */
function withoutFinished(rule: Rule, flag: Variations): Rule[] {
  const {
    algorithm = 'flags',
    bucketBy,
    weights,
    coverage,
    schedule,
  }: Partial<Rollout> = 'rollout' in rule.serve ? rule.serve.rollout : {}
  const [served, ...others] = weights?.filter(({ weight }) => weight > 0) ?? []
  const keyless = weightWithoutSubject(weights ?? [], flag)
  if (algorithm !== 'flags' || !served || !keyless || others.length > 0 || coverage !== undefined || schedule)
    return [rule]
  const otherwise: Rule = { ...rule, serve: { variation: keyless.variation } }
  if (served === keyless) return [otherwise]
  if ((bucketBy ?? 'targetingKey') !== 'targetingKey') return [rule]
  const hasKey: Condition = { attribute: 'targetingKey', op: 'exists' }
  const { variation } = served
  return [{ ...rule, if: isAlways(rule.if) ? hasKey : { all: [rule.if, hasKey] }, serve: { variation } }, otherwise]
}

function isAlways(condition: Condition): boolean {
  return 'all' in condition && condition.all.length === 0
}

function exportServe(serve: Serve, { key }: FlagDefinition): GoffRule {
  if ('variation' in serve) return { variation: serve.variation }
  if ('jsonLogic' in serve) throw new Inexpressible('it serves by JsonLogic')
  const { rollout } = serve
  const {
    algorithm = 'flags',
    salt = key,
    bucketBy,
    guards: _,
    bandit: __,
    waitingSteps: _steps,
    release: _release,
    ...shares
  } = rollout
  if (algorithm !== 'goff')
    throw new Inexpressible(`its percentages use the algorithm "${algorithm}", and GO Feature Flag has only "goff"`)
  if (salt !== key) throw new Inexpressible('its percentages have a salt')
  const rule = rollout.schedule
    ? { progressiveRollout: exportProgressiveRollout(rollout) }
    : { percentage: exportPercentages(rollout) }
  const again = translateServe(rule, requireSingleAttribute(bucketBy), (date) => parseInstant(date) ?? 0)
  const {
    algorithm: ___,
    bucketBy: ____,
    ...expected
  } = 'serve' in again && 'rollout' in again.serve ? again.serve.rollout : {}
  if (!sameJson(expected, shares))
    throw new Inexpressible(
      'its percentages have another order, or change in another way, than GO Feature Flag supports',
    )
  return rule
}

/** Restores the percentages from which the import calculated the weights. */
function exportPercentages({ weights, buckets = bucketsCount }: Rollout): Record<string, number> {
  let end = 0
  let endInFloat = 0
  return Object.fromEntries(
    weights.map(({ variation, weight }) => {
      const start = Math.ceil((end * buckets) / bucketsCount)
      end += weight
      const border = Math.ceil((end * buckets) / bucketsCount)
      const share = (border - start) / 100
      // GO Feature Flag adds the shares like this, and truncates the sum.
      endInFloat += share * 1_000
      if (Math.trunc(endInFloat) !== border * 10)
        throw new Inexpressible('its percentages are not exact in floating point')
      return [variation, share]
    }),
  )
}

function exportProgressiveRollout({ schedule = [], curve }: Rollout): GoffRule['progressiveRollout'] {
  const [start, end, ...more] = schedule
  const [after, before] = start?.weights ?? []
  if (!start || !end || !after || !before || more.length > 0 || curve !== 'linear')
    throw new Inexpressible('its percentages have a schedule in steps')
  const to = end.weights[0]?.weight ?? 0
  return {
    initial: { variation: before.variation, percentage: after.weight / 100, date: start.at },
    end: { variation: after.variation, percentage: to / 100, date: end.at },
  }
}

function exportQuery(condition: Condition, logic: FlagLogic): string {
  const query = writeQuery(splitLists(condition))
  return query !== undefined && isWithinLimits(query) ? query : jsonQuery(logic.condition(condition))
}

/** By expression. All flags with the same segment then share its text. */
const queries = new WeakMap<object, string>()

function jsonQuery(expression: Json): string {
  return isObject(expression)
    ? queries.getOrInsertComputed(expression, () => newQuery(expression))
    : newQuery(expression)
}

/** GO Feature Flag adds the attributes `key` and `anonymous` to every context. */
function newQuery(expression: Json): string {
  const query = JSON.stringify(isObject(expression) ? splitLogic(expression) : { '!!': [expression] })
  checkDepth(query)
  if (/"(starts_with|ends_with|sem_ver|fractional)"|\$flagd/.test(query))
    throw new Inexpressible('it uses an operator of flagd')
  if (/"var":\[?"(key|anonymous|gofeatureflag)[".]/.test(query))
    throw new Inexpressible('it reads an attribute that GO Feature Flag replaces')
  return query
}
