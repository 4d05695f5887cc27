import type { Warning } from '../../../authoring/warnings/warning.ts'
import type { InputIssue } from '../../../base/errors.ts'
import { murmur32 } from '../../../base/hashing/hash.ts'
import { isObject } from '../../../base/is-object.ts'
import { partsToWeights } from '../../../evaluation/compile/vendors/parts.ts'
import { defaultEnvironment } from '../../../evaluation/model/effective-settings.ts'
import type { Condition, Prerequisite, Rule, Serve } from '../../../evaluation/model/model.ts'
import { withoutUndefined } from '../../../evaluation/model/values/well-formed.ts'
import { withoutInheritance } from '../../../formats/independent-settings.ts'
import { allOf, always } from '../../../formats/join-conditions.ts'
import { readVendor, type Translated, type TranslatedDocument } from '../../../formats/read-vendor.ts'
import { replaceComparisons } from '../../../formats/replace-comparisons.ts'
import { notesToTags } from './feature-tags.ts'
import { equals, translateAttribute, translateConstraint } from './unleash-conditions.ts'
import {
  type Located,
  readState,
  type UnleashDependency,
  type UnleashFeature,
  type UnleashSegment,
  type UnleashState,
  type UnleashStrategy,
  type UnleashVariant,
  unleashEvents,
  unleashFeatures,
} from './unleash-document.ts'
import { assembleFeatures, type ExportedFeature, indexSegments, unleashExport } from './unleash-export.ts'
import {
  readParameters,
  segmentKey,
  shareRollout,
  translateStickiness,
  translateStrategy,
} from './unleash-strategies.ts'
import { off, on, UnleashVariations } from './unleash-variations.ts'

/**
 * Translates features of Unleash to flags and segments. Every context gets the same result as in Unleash.
 *
 * | Unleash | Flags |
 * |---|---|
 * | context: `userId`; other fields and `properties` | `targetingKey`; attributes of the same names |
 * | feature `enabled` | `enabled` |
 * | strategy | one rule, or several for variants with overrides; the last one can be the fallthrough |
 * | constraint | a condition, with an operator `unleash:…` if none of ours is equivalent |
 * | percentage of a strategy | the condition `bucket`, or a rollout, with the algorithm `unleash` |
 * | segment | the segment `unleash:ID` |
 * | variants | variations (see `UnleashVariations`) and a rollout with the algorithm `unleashVariants` |
 * | dependency | prerequisite, or a first rule that serves `off` if Unleash never satisfies it |
 * | `project`, `type`, `stale`, `impressionData` | tags |
 *
 * Non-ASCII texts are hashed as UTF-8, as in all clients of Unleash except the client for Node.
 *
 * Throws FlagsError MALFORMED or INVALID with the path of each issue.
 */
export function translateUnleash(body: unknown): TranslatedDocument {
  if (isObject(body) && Array.isArray(body.featureEnvironments)) return translateExport(body)
  const schema = isObject(body) && Array.isArray(body.events) ? unleashEvents : unleashFeatures
  const warnings: Warning[] = []
  const document = readVendor<typeof unleashEvents | typeof unleashFeatures>(schema, body, { kind, warnings })
  const state = readState(document)
  const translated = translateState(state, [defaultEnvironment], (translation) =>
    [...state.features.values()].map(({ part, origin }) => {
      const settings = translateSettings(part, origin, translation)
      const definition = withoutUndefined({ ...describe(part, translation), ...settings, offVariation: off })
      return { origin, definition }
    }),
  )
  const isWhole = 'features' in document || document.events.some(({ type }) => type === 'hydration')
  const faults = [...translated.faults, ...findOverviewFeatures(body)]
  return { ...translated, faults, warnings: isWhole ? warnings : [onlyChanges, ...warnings] }
}

/**
 * Unleash's admin API lists where each feature is enabled, but can omit the strategies that say for whom. Importing
 * such a feature would turn it off for everyone.
 */
function findOverviewFeatures(body: unknown): readonly InputIssue[] {
  const features: readonly unknown[] = isObject(body) && Array.isArray(body.features) ? body.features : []
  const isEnabled = (holder: unknown) => isObject(holder) && holder.enabled === true
  const message =
    "come from Unleash's admin API, and the feature would be imported as off. Use flags-mesh import --from URL, or a file exported from Unleash's dashboard"
  return features.flatMap((feature, index) =>
    isObject(feature) && !isEnabled(feature) && Object.values(feature.environments ?? {}).some(isEnabled)
      ? { path: `features[${index}].environments`, message }
      : [],
  )
}

const onlyChanges: Warning = {
  code: 'DOCUMENT_INCOMPLETE',
  path: 'events',
  message: 'has only the latest changes, not all features: request it again without If-None-Match',
}

const kind = 'a document of Unleash: {"features": [{"name", "enabled", …}]}'

/** Translates an export with several environments. A feature is on only in the environments that enable it. */
function translateExport(body: unknown): TranslatedDocument {
  const warnings: Warning[] = []
  const tables = readVendor(unleashExport, body, { kind, warnings })
  const features = assembleFeatures(tables)
  const state = {
    features: new Map(features.map(({ whole, origin }) => [whole.name, { part: whole, origin }])),
    segments: indexSegments(tables),
  }
  const names = new Set(tables.featureEnvironments.map(({ environment }) => environment))
  const translate = (translation: Translation) => features.map((one) => translateExported(one, names, translation))
  for (const [index, { disabled, featureName }] of (tables.featureStrategies ?? []).entries()) {
    const message = `is a disabled strategy of "${featureName}", which the import drops`
    if (disabled) warnings.push({ code: 'PROPERTY_IGNORED', path: `featureStrategies[${index}]`, message })
  }
  return { ...translateState(state, [...names], translate), warnings }
}

function translateState(
  state: UnleashState,
  environments: readonly string[],
  translate: (translation: Translation) => readonly Translated[],
): TranslatedDocument {
  const faults: InputIssue[] = []
  const variations = new Map([...state.features].map(([name, { part }]) => [name, new UnleashVariations(part)]))
  const translated = translate({ state, variations, faults }).map(hoistLists)
  const segments = [...state.segments.values()].map((segment) => translateSegment(segment, faults))
  return {
    flags: translated.map(({ flag }) => flag),
    segments: [...segments, ...translated.flatMap((one) => one.segments)],
    coverage: { environments, properties: ['description', 'tags'] },
    faults,
  }
}

const withoutConstraints =
  "are missing, because Unleash's exports omit them. Import from the running server with --from and an administrator's --token, or add them from its /api/admin/segments"

interface Translation {
  readonly state: UnleashState
  readonly variations: ReadonlyMap<string, UnleashVariations>
  readonly faults: InputIssue[]
}

function translateSegment({ part, origin }: Located<UnleashSegment>, issues: InputIssue[]): Translated {
  const { id, name, constraints } = part
  // A segment without constraints would match every user.
  if (constraints === undefined) issues.push({ path: `${origin}.constraints`, message: withoutConstraints })
  const condition = allOf((constraints ?? []).map(translateConstraint))
  return {
    origin,
    definition: withoutUndefined({ key: segmentKey(id), description: name ?? undefined, if: condition }),
  }
}

/**
 * The top level corresponds to the environment `default`, and is disabled without it. A feature is off in environments
 * of the export that it does not name.
 */
function translateExported(
  { whole, origin, environments, tags }: ExportedFeature,
  names: ReadonlySet<string>,
  translation: Translation,
): Translated {
  const described = describe(whole, translation)
  const settings = new Map(
    environments.map(({ environment, feature }) => {
      return [environment, withoutUndefined(translateSettings(feature, origin, translation))] as const
    }),
  )
  const { default: top } = Object.fromEntries(settings)
  const named = [...names].flatMap((name) => {
    const own = settings.get(name) ?? (top && { enabled: false })
    return name === 'default' || !own ? [] : [[name, withoutInheritance(own, top ?? {})]]
  })
  const definition = withoutUndefined({
    ...described,
    tags: [...described.tags, ...tags],
    enabled: false,
    fallthrough: { variation: off },
    ...top,
    offVariation: off,
    environments: named.length > 0 ? Object.fromEntries(named) : undefined,
  })
  return { origin, definition }
}

/** Translates what all environments share. */
function describe(feature: UnleashFeature, { variations }: Translation) {
  const own = variations.get(feature.name) as UnleashVariations
  return {
    key: feature.name,
    type: own.type,
    description: feature.description ?? undefined,
    tags: notesToTags(feature),
    variations: own.toJson(),
  }
}

/** Translates the strategies of one environment, or of the single state that clients fetch. */
function translateSettings(feature: UnleashFeature, origin: string, translation: Translation) {
  const { prerequisites, unsatisfied } = translateDependencies(feature.dependencies ?? [], translation)
  // An empty list of strategies enables the feature for all users, a missing list for none.
  const strategies: readonly UnleashStrategy[] =
    feature.strategies?.length === 0 ? [{ name: 'default' }] : (feature.strategies ?? [])
  const { rules, fallthrough } = endWithFallthrough([
    ...unsatisfied,
    ...strategies.flatMap((strategy, index) =>
      strategyRules(strategy, feature, { origin, strategyAt: `${origin}.strategies[${index}]` }, translation),
    ),
  ])
  return {
    enabled: feature.enabled,
    prerequisites: prerequisites.length > 0 ? prerequisites : undefined,
    rules: rules.length > 0 ? rules : undefined,
    fallthrough,
  }
}

/** Unleash never satisfies a dependency on a parent that is missing or has parents. */
function translateDependencies(dependencies: readonly UnleashDependency[], { state, variations }: Translation) {
  const prerequisites: Prerequisite[] = []
  const unsatisfied: Rule[] = []
  for (const { feature: flag, enabled, variants } of dependencies) {
    const parent = variations.get(flag)
    let wanted: string[] = []
    if (parent && !state.features.get(flag)?.part.dependencies?.length) {
      if (enabled === false) wanted = [off]
      else wanted = variants?.length ? parent.named(variants) : parent.enabled()
    }
    if (wanted.length > 0) prerequisites.push({ flag, variations: wanted })
    else {
      const description = `Depends on "${flag}", which cannot be as it should`
      unsatisfied.push({ description, if: always, serve: { variation: off } })
    }
  }
  return { prerequisites, unsatisfied }
}

/** Returns the rules for the variants of a strategy, otherwise of its feature, otherwise for plain `on`. */
function strategyRules(
  strategy: UnleashStrategy,
  feature: UnleashFeature,
  { origin, strategyAt }: { readonly origin: string; readonly strategyAt: string },
  { state, variations: all, faults }: Translation,
): Rule[] {
  const variations = all.get(feature.name) as UnleashVariations
  const condition = translateStrategy(strategy, state.segments)
  const described = strategy.title ? { description: strategy.title } : {}
  const choice = chooseVariants(strategy, feature)
  const at = `${choice.variants === strategy.variants ? strategyAt : origin}.variants`
  // The weight of a single variant does not matter.
  const isShared = choice.variants.filter(({ weight }) => weight > 0).length > 1
  const broken = choice.variants.flatMap(({ weight }, index) => (isShared && !Number.isInteger(weight) ? [index] : []))
  if (broken.length > 0) {
    for (const index of broken)
      faults.push({ path: `${at}[${index}].weight`, message: 'must be a whole number, as several variants share' })
    return []
  }
  const serve = translateServe(choice, variations)
  if (!serve) {
    faults.push({ path: at, message: 'have weights that sum to more than 10,000, and Unleash makes 1,000' })
    return []
  }
  return [...overrideRules(condition, choice.variants, variations), { ...described, if: condition, serve }]
}

/** The variants to choose from, and the method. */
interface Choice {
  readonly variants: readonly UnleashVariant[]
  readonly salt: string
  readonly stickiness: string
}

/** A strategy uses its own variants if they have a weight. Unleash writes a missing group as the word `undefined`. */
function chooseVariants(strategy: UnleashStrategy, feature: UnleashFeature): Choice {
  const { variants, parameters } = strategy
  if (!variants?.some(({ weight }) => weight > 0)) {
    const shared = feature.variants ?? []
    return { variants: shared, salt: feature.name, stickiness: shared[0]?.stickiness ?? 'default' }
  }
  const inherited = parameters?.stickiness === undefined ? 'default' : readParameters(strategy)('stickiness')
  return { variants, salt: String(parameters?.groupId), stickiness: variants[0]?.stickiness || inherited }
}

/** Overrides apply only if the variants have weights. */
function overrideRules(
  condition: Condition,
  variants: readonly UnleashVariant[],
  variations: UnleashVariations,
): Rule[] {
  if (variants.every(({ weight }) => weight === 0)) return []
  return variants.flatMap((variant) => {
    const overrides = (variant.overrides ?? []).filter(({ values }) => values.length > 0)
    if (overrides.length === 0) return []
    const any = overrides.map(({ contextName, values }) => equals(translateAttribute(contextName), values))
    return [{ if: { all: [condition, { any }] }, serve: { variation: variations.resolveName(variant) } }]
  })
}

/** Returns undefined if the weights need too many parts. */
function translateServe({ variants, salt, stickiness }: Choice, variations: UnleashVariations): Serve | undefined {
  const weighed = variants.filter(({ weight }) => weight > 0)
  const [first, ...others] = weighed
  if (!first) return { variation: on }
  if (others.length === 0) return { variation: variations.resolveName(first) }
  const found = partsToWeights(
    weighed.map((variant) => ({ variation: variations.resolveName(variant), parts: variant.weight })),
  )
  if (!found) return undefined
  const { weights, parts: buckets } = found
  // An empty attribute name makes Unleash choose randomly.
  const bucketBy = translateStickiness(stickiness || 'random')
  const bucketing = bucketBy === undefined ? { salt, buckets } : { bucketBy, salt, buckets }
  return { rollout: { algorithm: 'unleashVariants', ...bucketing, weights } }
}

/** Users without a matching strategy get `off`. A last rule that matches everyone becomes the fallthrough. */
function endWithFallthrough(rules: readonly Rule[]): { readonly rules: readonly Rule[]; readonly fallthrough: Serve } {
  const last = rules.at(-1)
  const others = rules.slice(0, -1)
  if (last && 'all' in last.if && last.if.all.length === 0) return { rules: others, fallthrough: last.serve }
  const rollout = last && 'variation' in last.serve ? shareRollout(last.if, last.serve.variation, off) : undefined
  return rollout ? { rules: others, fallthrough: { rollout } } : { rules, fallthrough: { variation: off } }
}

/** Longer lists would exceed the 64 KiB of a flag. A segment holds 10,000 ids. */
const listedMax = 500

/** A flag with the segments for its long user lists. */
interface Hoisted {
  readonly flag: Translated
  readonly segments: readonly Translated[]
}

/** Moves long user lists of the strategy `userWithId` into segments. */
function hoistLists({ origin, definition }: Translated): Hoisted {
  const segments: Translated[] = []
  const key = String(definition.key)
  const flag = replaceComparisons(definition, (comparison) => {
    const { attribute, op, values = [], caseInsensitive } = comparison
    if (attribute !== 'targetingKey' || op !== 'in' || values.length <= listedMax || caseInsensitive) return comparison
    const segment = `unleash:ids:${murmur32(key).toString(16)}-${segments.length}`
    const description = `Users that the feature ${key} lists`.slice(0, 1_000)
    segments.push({ origin, definition: { key: segment, description, included: values } })
    return { segment }
  })
  return { flag: { origin, definition: flag }, segments }
}
