import type { OtherFlags } from '../../evaluation/model/dependents.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listOverridingEnvironments,
} from '../../evaluation/model/effective-settings.ts'
import { assignedAttribute } from '../../evaluation/model/existing-users.ts'
import type {
  Condition,
  FlagDefinition,
  Prerequisite,
  Rollout,
  RolloutAlgorithm,
  Rule,
  SegmentDefinition,
  Serve,
  Targeting,
} from '../../evaluation/model/model.ts'
import { bucketsCount } from '../../evaluation/model/names.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import { toBasisPoints, toPercent } from '../../evaluation/model/values/percentage.ts'
import { areSimilar } from '../../evaluation/model/values/similar-names.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import { ConditionLogic } from '../edits/condition-logic.ts'
import { rolloutWarning } from './coverage-warnings.ts'
import { findUnservedVariations } from './find-unserved-variations.ts'
import { attributeWarnings, userWarnings, valueWarnings } from './value-warnings.ts'
import type { Warning } from './warning.ts'

export type { Warning }

/** Returns a namespace's flags with changes applied. `changed` maps each key to its new flag, or to null if deleted. */
export function overlayChanges(stored: OtherFlags, changed: ReadonlyMap<string, FlagDefinition | null>): OtherFlags {
  const environments = new Map(stored.environments)
  const count = (flag: FlagDefinition | null | undefined, by: number) => {
    for (const name of flag ? listEnvironments(flag) : []) environments.set(name, (environments.get(name) ?? 0) + by)
  }
  for (const [key, flag] of changed) {
    count(stored.flag(key), -1)
    count(flag, 1)
  }
  return {
    flag: (key) => (changed.has(key) ? (changed.get(key) ?? undefined) : stored.flag(key)),
    environments: new Map([...environments].filter(([, flags]) => flags > 0)),
  }
}

/** Returns the warnings for a flag. Reports inherited settings once, for the first environment. */
export function lintFlag(flag: FlagDefinition, others: OtherFlags): Warning[] {
  const warnings = new Map<string, Warning>()
  for (const environment of [defaultEnvironment, ...listEnvironments(flag).sort()]) {
    const settings = getEffectiveSettings(flag, environment)
    const { targeting, locate } = settings
    // A flag that was imported into one environment has no settings in the others yet.
    const isUnset =
      !canBeOn(settings) &&
      !targeting.fallthrough &&
      listOverridingEnvironments(flag, 'fallthrough', 'rules').length > 0
    const found = [
      ...(isUnset ? [] : servedWarnings(targeting, locate)),
      ...ruleWarnings(targeting.rules ?? [], locate('rules')),
      ...Object.keys(targeting.overrides ?? {}).flatMap((name) => attributeWarnings(name, locate('overrides'))),
      ...rolloutWarnings(targeting, locate),
      ...keptWarnings(targeting, locate),
      ...prerequisiteWarnings(targeting.prerequisites ?? [], locate('prerequisites'), environment, others),
    ]
    for (const warning of found) {
      const id = `${warning.code} ${warning.path}`
      if (!warnings.has(id)) warnings.set(id, warning)
    }
  }
  const unserved = findUnservedVariations(flag).map((name) => ({
    code: 'VARIATION_NEVER_SERVED' as const,
    path: joinPath('variations', name),
    message:
      'is never served: every context gets another variation. Serve it in a rule or the fallthrough, or remove it.',
  }))
  return [...warnings.values(), ...typeWarnings(flag), ...unserved, ...environmentWarnings(flag, others)]
}

function typeWarnings({ type, variations }: FlagDefinition): Warning[] {
  if (type === 'json') return []
  const others = Object.entries(variations).filter(([, value]) => typeof value !== type)
  return others.map(([name]) => ({
    code: 'VALUE_OF_OTHER_TYPE',
    path: joinPath('variations', name),
    message: `is not a ${type}, so clients that request a ${type} return their default. Change the value, or the type of the flag.`,
  }))
}

/** Returns the warnings for a segment. */
export function lintSegment({ included = [], excluded = [], if: condition }: SegmentDefinition): Warning[] {
  const ofUsers = [...userWarnings(included, 'included'), ...userWarnings(excluded, 'excluded')]
  const ofValues = [...ofUsers, ...(condition ? valueWarnings(condition, 'if') : [])]
  if (included.length > 0) return ofValues
  if (!condition)
    return [
      {
        code: 'SEGMENT_EMPTY',
        path: '',
        message: 'the segment is empty: add users or a condition',
      },
    ]
  return new ConditionLogic().never(condition)
    ? [{ code: 'NEVER_HOLDS', path: 'if', message: 'never matches, so the segment is empty' }]
    : ofValues
}

type PathOf = (property: keyof Targeting) => string

function listEnvironments({ environments }: FlagDefinition): string[] {
  return Object.keys(environments ?? {})
}

function servedWarnings(
  { fallthrough, rules = [], overrides = {}, offVariation }: Targeting,
  pathOf: PathOf,
): Warning[] {
  const path = pathOf('fallthrough')
  if (!fallthrough) {
    const targets = rules.length > 0 || Object.keys(overrides).length > 0
    const complete = rules.filter(({ serve }) => readCoverage(serve) === bucketsCount).map((rule) => rule.if)
    if (new ConditionLogic().cover(complete)) return []
    const effect = targets ? 'users without a matching rule or override get nothing' : 'nothing is served'
    return [{ code: 'NOTHING_SERVED', path, message: `${effect}: add a fallthrough` }]
  }
  if (offVariation !== undefined || readCoverage(fallthrough) === bucketsCount) return []
  const message = 'users outside of the rollout get nothing: add an offVariation'
  return [{ code: 'NOTHING_SERVED', path: `${path}.rollout.coverage`, message }]
}

/** `RemoteFlagsClient` receives no rules, so it does not know the subject of a rollout. */
function keptWarnings({ rules = [], fallthrough }: Targeting, pathOf: PathOf): Warning[] {
  const { bucketBy = 'targetingKey' } = fallthrough && 'rollout' in fallthrough ? fallthrough.rollout : {}
  const isKeeping = rules.some(
    ({ if: condition }) => 'attribute' in condition && condition.attribute === assignedAttribute,
  )
  if (!isKeeping || [bucketBy].flat()[0] === 'targetingKey') return []
  const subject = [bucketBy].flat().join(' or ')
  const message = `is ${subject}, but RemoteFlagsClient stores variations by user, who then keeps one with any ${subject}. Use FlagsClient, or keep existing users by a date.`
  return [{ code: 'KEPT_BY_USER', path: `${pathOf('fallthrough')}.rollout.bucketBy`, message }]
}

function readCoverage(serve: Serve): number {
  return 'rollout' in serve ? (serve.rollout.coverage ?? bucketsCount) : bucketsCount
}

/** Rules without warnings, with their paths. Most edits leave them unchanged. */
const plainRules = new WeakMap<readonly Rule[], string>()

function ruleWarnings(rules: readonly Rule[], at: string): Warning[] {
  if (rules.length === 0 || plainRules.get(rules) === at) return []
  const warnings = findRuleWarnings(rules, at)
  if (warnings.length === 0) plainRules.set(rules, at)
  return warnings
}

function findRuleWarnings(rules: readonly Rule[], at: string): Warning[] {
  const logic = new ConditionLogic()
  const earlier: { readonly condition: Condition; readonly name: string }[] = []
  const byIdentity = new Map<string, string>()
  const warnings: Warning[] = []
  for (const [index, { if: condition, serve, id }] of rules.entries()) {
    const path = `${at}[${index}]`
    warnings.push(...valueWarnings(condition, `${path}.if`))
    if (logic.never(condition)) {
      warnings.push({ code: 'NEVER_HOLDS', path: `${path}.if`, message: 'never matches, so the rule has no effect' })
      continue
    }
    const implied = logic.exhausted ? undefined : earlier.find((one) => logic.implies(condition, one.condition))
    const hiding = byIdentity.get(logic.identity(condition)) ?? implied?.name
    if (hiding !== undefined) {
      const message = `has no effect: ${hiding} matches all users of this rule. Move this rule before it, or remove one of them.`
      warnings.push({ code: 'RULE_HIDDEN', path, message })
    } else if (readCoverage(serve) === bucketsCount) {
      const name = id === undefined ? path : `${path} ("${id}")`
      earlier.push({ condition, name })
      byIdentity.set(logic.identity(condition), name)
    }
  }
  return warnings
}

function rolloutWarnings({ fallthrough, rules = [], offVariation }: Targeting, pathOf: PathOf): Warning[] {
  const serves: [Serve | undefined, string][] = [
    [fallthrough, pathOf('fallthrough')],
    ...rules.map(({ serve }, index): [Serve, string] => [serve, `${pathOf('rules')}[${index}].serve`]),
  ]
  return serves.flatMap(([serve, at]) =>
    serve && 'rollout' in serve
      ? [
          ...rolloutWarning(serve.rollout, `${at}.rollout`),
          ...partsWarning(serve.rollout, `${at}.rollout`),
          ...tinyWarning(serve.rollout, `${at}.rollout`, offVariation),
        ]
      : [],
  )
}

/** Warns about 0.25 %, for which a user can have typed the fraction 0.25. Schedules often start with small weights. */
function tinyWarning(
  { weights, schedule, bandit, waitingSteps }: Rollout,
  at: string,
  offVariation: string | undefined,
): Warning[] {
  const rest = offVariation ?? weights.toSorted((one, other) => other.weight - one.weight)[0]?.variation
  const served = weights.filter(({ variation, weight }) => variation !== rest && weight > 0)
  const [first] = served
  const sum = served.reduce((total, { weight }) => total + weight, 0)
  if (!first || sum >= toBasisPoints(1) || schedule || bandit || waitingSteps) return []
  const { variation, weight } = first
  // A fraction of 0.25 is stored as 25 basis points, and means 25 %.
  const message = `"${variation}" goes to ${toPercent(weight)} % of the users. For ${weight} %, set the percentage ${weight}.`
  return [{ code: 'ROLLOUT_TINY', path: `${at}.weights`, message }]
}

const partsByDefault: Readonly<Partial<Record<RolloutAlgorithm, number>>> = { unleash: 100, unleashVariants: 1_000 }

/** A part belongs to one variation: 0.1 % of the hundred parts of Unleash are 1 %. */
function partsWarning({ algorithm = 'flags', buckets, weights }: Rollout, at: string): Warning[] {
  const parts = buckets ?? partsByDefault[algorithm] ?? bucketsCount
  let end = 0
  let reached = 0
  for (const { variation, weight } of weights) {
    const start = reached
    end += weight
    reached = (Math.ceil((end * parts) / bucketsCount) * bucketsCount) / parts
    // Parts such as thirds differ from their weights by less than one bucket.
    if (algorithm === 'launchdarkly' || Math.abs(reached - start - weight) < 1) continue
    const message = `"${variation}" goes to ${toPercent(reached - start)} % of the users, not to ${toPercent(weight)} %, because the algorithm "${algorithm}" divides them into ${parts} parts`
    return [{ code: 'ROLLOUT_ROUNDED', path: `${at}.weights`, message }]
  }
  return []
}

function prerequisiteWarnings(
  prerequisites: readonly Prerequisite[],
  at: string,
  environment: string,
  others: OtherFlags,
): Warning[] {
  return prerequisites.flatMap(({ flag: key, variations }, index) => {
    const asked = others.flag(key)
    const given = asked && everybodyGets(asked, environment)
    if (given === undefined || variations.includes(given)) return []
    const message = `is never satisfied in the environment ${environment}: all users get "${given}" of the flag "${key}", and therefore the off variation of this flag`
    return [{ code: 'PREREQUISITE_NEVER_MET', path: `${at}[${index}]`, message }]
  })
}

/** Returns the variation that a flag serves to all users, if it is obvious. */
function everybodyGets(flag: FlagDefinition, environment: string): string | undefined {
  const { enabled, switchSchedule, targeting } = getEffectiveSettings(flag, environment)
  const { offVariation, fallthrough, rules = [], overrides = {}, prerequisites = [] } = targeting
  if (switchSchedule.length > 0) return undefined
  if (!enabled) return offVariation
  if (rules.length > 0 || prerequisites.length > 0 || Object.keys(overrides).length > 0) return undefined
  return fallthrough && 'variation' in fallthrough ? fallthrough.variation : undefined
}

function environmentWarnings(flag: FlagDefinition, others: OtherFlags): Warning[] {
  const own = listEnvironments(flag)
  if (own.length === 0) return []
  const stored = others.flag(flag.key)
  const before = new Set(stored ? listEnvironments(stored) : [])
  const namedByOthers = (name: string) => (others.environments.get(name) ?? 0) > (before.has(name) ? 1 : 0)
  const known = new Set([...own, ...[...others.environments.keys()].filter(namedByOthers)])
  const hasOthers = [...known].some(namedByOthers)
  return own
    .filter((name) => !namedByOthers(name))
    .flatMap((name) => {
      const similar = [...known].find((other) => other !== name && areSimilar(name, other))
      if (similar === undefined && !hasOthers) return []
      const hint = similar === undefined ? '' : `, and is similar to ${similar}`
      const message = `is in no other flag${hint}: check the spelling`
      return { code: 'ENVIRONMENT_NAMED_ALONE', path: joinPath('environments', name), message }
    })
}
