import type { Warning } from '../../../authoring/warnings/warning.ts'
import type { InputIssue } from '../../../base/errors.ts'
import type { FileCoverage } from '../../../evaluation/model/flag-properties.ts'
import type {
  EnvironmentSettings,
  Json,
  Overrides,
  Prerequisite,
  Rule,
  Serve,
} from '../../../evaluation/model/model.ts'
import { findCommonType } from '../../../evaluation/model/values/typed-values.ts'
import { withoutUndefined } from '../../../evaluation/model/values/well-formed.ts'
import { replaceNonJson } from '../../../evaluation/model/values/whole-numbers.ts'
import { withoutInheritance } from '../../../formats/independent-settings.ts'
import { allOf } from '../../../formats/join-conditions.ts'
import type { Translated, TranslatedDocument } from '../../../formats/read-vendor.ts'
import {
  keyAttribute,
  matchKeys,
  partsPerBasisPoint,
  type Scope,
  translateBucketing,
  translateClause,
} from './launchdarkly-conditions.ts'
import {
  type LdConfiguration,
  type LdFlag,
  type LdProject,
  type LdServed,
  readLaunchDarkly,
} from './launchdarkly-document.ts'
import { type TranslatedSegments, translateSegments } from './launchdarkly-segments.ts'

/**
 * Translates flags and segments of LaunchDarkly. Every context gets the same variation as from its server SDKs.
 *
 * | LaunchDarkly | Flags |
 * |---|---|
 * | context of the kind `user` | the context itself; its `key` is the `targetingKey` |
 * | contexts of other kinds | objects: `organization.key`, `organization.plan` |
 * | variations by position | variations with names, in the same order |
 * | environments | `environments`; the first, or `default`, is also the top level |
 * | targets | overrides, or rules for several kinds of contexts and for many keys |
 * | clauses | conditions, with an operator `launchdarkly:…` if ours would convert types |
 * | percentages | rollouts and the condition `bucket` with the algorithm `launchdarkly` |
 * | segments by environment | one segment if all environments agree, otherwise `KEY.ENVIRONMENT` |
 * | no availability to client-side SDKs | `availableTo: ["server"]` |
 * | maintainer; temporary; archived | `owner`; `lifecycle`; a disabled flag with the tag `archived` |
 *
 * Throws FlagsError MALFORMED with the path of each issue.
 */
export function translateLaunchDarkly(body: unknown): TranslatedDocument {
  const project = readLaunchDarkly(body)
  const faults: InputIssue[] = []
  const segments = translateSegments(project, faults)
  const variations = new Map(
    [...project.flags].map(([key, flag]) => {
      const given = flag.description.variations?.map(({ name }) => name) ?? []
      return [key, nameVariations(flag.variations, given)] as const
    }),
  )
  const translation = { project, segments, variations, faults }
  const flags = [...project.flags.values()].map((flag) => translateFlag(flag, translation))
  const warnings = [
    ...project.warnings,
    ...[...project.flags.values()].flatMap(experimentWarnings),
    ...appOnlyWarnings(project),
  ]
  return { flags, segments: segments.definitions, faults, warnings, coverage: findCoverage(project) }
}

function findCoverage({ environments, flags }: LdProject): FileCoverage {
  const names = environments.map((name) => name || topLevel)
  // SDK payloads have no names, tags or owners.
  const isDescribed = flags.values().some(({ description }) => description.name)
  return {
    environments: names.length > 1 ? [...new Set([topLevel, ...names])] : names,
    properties: isDescribed ? ['availableTo', 'name', 'description', 'tags', 'owner', 'lifecycle'] : ['availableTo'],
  }
}

interface Translation {
  readonly project: LdProject
  readonly segments: TranslatedSegments
  /** The names of the variations by flag. */
  readonly variations: ReadonlyMap<string, readonly string[]>
  readonly faults: InputIssue[]
}

/** An experiment continues with its percentages, but without its metrics, which the document does not contain. */
function experimentWarnings({ key, origin, settings }: LdFlag): readonly Warning[] {
  const isMeasured = [...settings.values()].some(({ configuration: { rules, fallthrough } }) =>
    [...(rules ?? []), fallthrough].some((served) => served?.rollout?.kind === 'experiment'),
  )
  if (!isMeasured) return []
  const message = `keeps the percentages of its experiment, but no results and events: run flags-mesh experiment ${key} --event NAME`
  return [{ code: 'EXPERIMENT_WITHOUT_EVENTS', path: origin, message }]
}

/** Pages and apps use the same kind of key here. One warning names all such flags, because a project can have many. */
function appOnlyWarnings({ flags }: LdProject): readonly Warning[] {
  const keys = [...flags.values()].flatMap(({ key, description: { clientSideAvailability: availability } }) =>
    availability?.usingMobileKey && !availability.usingEnvironmentId ? `"${key}"` : [],
  )
  if (keys.length === 0) return []
  const message = `browser keys can read the values and rules of these mobile-only flags: ${keys.join(', ')}. To hide them from browsers, move them to a namespace that only your mobile key can read`
  return [{ code: 'VISIBLE_TO_PAGES', path: '', message }]
}

const topLevel = 'default'

function translateFlag(flag: LdFlag, translation: Translation): Translated {
  const { key, origin, description, purpose } = flag
  if (purpose)
    translation.faults.push({ path: origin, message: `is a ${purpose} flag, which has no equivalent: remove it first` })
  const missing = translation.project.environments.filter((name) => !flag.settings.has(name))
  if (missing.length > 0)
    translation.faults.push({ path: origin, message: `is missing in ${missing.join(', ')}. Export the project again` })
  const names = translation.variations.get(key) ?? []
  const areFewTargets = hasFewTargets(flag)
  const settings = new Map(
    [...flag.settings.keys()].map((name) => [name, translateSettings(flag, name, areFewTargets, translation)]),
  )
  const top = settings.get(topLevel) ?? settings.values().next().value ?? {}
  const others = [...settings].flatMap(([name, own]) => {
    if (name === '' || name === topLevel) return []
    if (own.offVariation === undefined && top.offVariation !== undefined)
      translation.faults.push({ path: origin, message: `has no off variation in ${name}, but in others: select one` })
    return [[name, withoutInheritance(own, top)]]
  })
  const isForPages = isAvailableToPages(flag)
  for (const needed of isForPages ? listPrerequisites(flag) : []) {
    const other = translation.project.flags.get(needed)
    if (!other || isAvailableToPages(other)) continue
    const message = `is available to client-side SDKs, but not its prerequisite "${needed}": make both available, or none`
    translation.faults.push({ path: origin, message })
  }
  const { _maintainer, _maintainerTeam, temporary, archived } = description
  const tags = [...(description.tags ?? []), ...(archived ? ['archived'] : [])]
  const definition = withoutUndefined({
    key,
    type: findCommonType(flag.variations) ?? 'json',
    name: description.name?.trim().slice(0, 256) || undefined,
    description: description.description?.slice(0, 4_096) || undefined,
    tags: tags.length > 0 ? tags : undefined,
    owner: _maintainer?.email ?? _maintainerTeam?.key ?? undefined,
    availableTo: isForPages ? undefined : ['server'],
    lifecycle: typeof temporary === 'boolean' ? (temporary ? 'temporary' : 'permanent') : undefined,
    variations: Object.fromEntries(names.map((name, index) => [name, flag.variations[index]])),
    ...top,
    environments: others.length > 0 ? Object.fromEntries(others) : undefined,
  })
  return { origin, definition }
}

function isAvailableToPages({ description: { clientSideAvailability: availability } }: LdFlag): boolean {
  return !availability || availability.usingEnvironmentId === true || availability.usingMobileKey === true
}

function listPrerequisites({ settings }: LdFlag): Iterable<string> {
  const needed = [...settings.values()].flatMap(({ configuration }) => configuration.prerequisites ?? [])
  return new Set(needed.map(({ key }) => key))
}

function translateSettings(
  flag: LdFlag,
  environment: string,
  areFewTargets: boolean,
  translation: Translation,
): EnvironmentSettings {
  const { configuration, at } = flag.settings.get(environment) as { configuration: LdConfiguration; at: string }
  const { segments, faults } = translation
  const scope: Scope = { segment: (key) => segments.resolveKey(environment, key), faults }
  const names = translation.variations.get(flag.key) ?? []
  const variationAt = (index: number, path: string) => {
    const name = names[index]
    if (name === undefined) faults.push({ path, message: `refers to the variation ${index}, which does not exist` })
    return name ?? ''
  }
  const translateServe = (served: LdServed, path: string): Serve => {
    const { variation, rollout } = served
    if (typeof variation === 'number') return { variation: variationAt(variation, `${path}.variation`) }
    const weights = cumulated(rollout?.variations ?? []).map(({ variation, weight }, index) => {
      return { variation: variationAt(variation, `${path}.rollout.variations[${index}]`), weight }
    })
    if (!rollout || weights.length === 0) {
      faults.push({ path, message: 'has neither a variation nor a rollout' })
      return { variation: '' }
    }
    const { contextKind, seed } = rollout
    // An experiment always hashes the key.
    const bucketBy = rollout.kind === 'experiment' ? undefined : rollout.bucketBy
    const salt = typeof seed === 'number' ? String(seed) : `${flag.key}.${configuration.salt ?? ''}`
    const bucketing = translateBucketing({ contextKind, bucketBy, salt }, `${path}.rollout`, scope)
    return { rollout: { ...bucketing, weights } }
  }

  const { rules: targetRules, overrides } = translateTargets(configuration, areFewTargets, (index) =>
    variationAt(index, `${at}.targets`),
  )
  const rules = (configuration.rules ?? []).map((rule, index): Rule => {
    const ruleAt = `${at}.rules[${index}]`
    const clauses = (rule.clauses ?? []).map((clause, place) =>
      translateClause(clause, `${ruleAt}.clauses[${place}]`, scope),
    )
    return withoutUndefined({
      id: rule.id ?? rule._id ?? undefined,
      description: rule.description || undefined,
      if: allOf(clauses),
      serve: translateServe(rule, ruleAt),
    })
  })
  const prerequisites = (configuration.prerequisites ?? []).map(({ key, variation }, index) =>
    translatePrerequisite({ key, variation, environment }, `${at}.prerequisites[${index}]`, translation),
  )
  const all = [...targetRules, ...rules]
  const { offVariation } = configuration
  // SDKs do not receive archived flags, and return the default of their caller.
  const isArchived = flag.description.archived === true
  return withoutUndefined({
    enabled: configuration.on && !isArchived,
    offVariation:
      typeof offVariation === 'number' && !isArchived ? variationAt(offVariation, `${at}.offVariation`) : undefined,
    prerequisites: prerequisites.length > 0 ? prerequisites : undefined,
    overrides,
    rules: all.length > 0 ? all : undefined,
    fallthrough: translateServe(configuration.fallthrough ?? {}, `${at}.fallthrough`),
  })
}

interface Wanted {
  readonly key: string
  readonly variation: number
  readonly environment: string
}

/** A disabled flag never satisfies a prerequisite. This matters only for its off variation. */
function translatePrerequisite(
  { key, variation, environment }: Wanted,
  path: string,
  { project, variations, faults }: Translation,
): Prerequisite {
  const name = variations.get(key)?.[variation]
  if (name === undefined)
    faults.push({ path, message: `requires the variation ${variation} of "${key}", which is not in the document` })
  const isOff = project.flags.get(key)?.settings.get(environment)?.configuration.offVariation === variation
  return { flag: key, variations: [name ?? ''], ...(isOff && { enabled: true }) }
}

/** Converts weights in thousandths of a percent. The last one gets what is missing, and nothing exceeds the total. */
function cumulated(variations: readonly { readonly variation: number; readonly weight: number }[]) {
  const total = 10_000 * partsPerBasisPoint
  let end = 0
  return variations.map(({ variation, weight }, index) => {
    const start = end
    end = index === variations.length - 1 ? total : Math.min(total, end + weight)
    return { variation, weight: (end - start) / partsPerBasisPoint }
  })
}

/**
 * Maximum characters of the targets in all environments that become overrides. Lists in rules can move to segments,
 * which have room for more.
 */
const overriddenCharactersMax = 15_000

function hasFewTargets({ settings }: LdFlag): boolean {
  const targets = [...settings.values()].map(({ configuration: { targets, contextTargets } }) => [
    targets,
    contextTargets,
  ])
  return JSON.stringify(targets, replaceNonJson).length <= overriddenCharactersMax
}

/**
 * Translates individual targets. The first target with a key counts. Overrides have no order among attributes, so
 * several kinds of contexts become rules.
 */
function translateTargets(
  { targets, contextTargets }: LdConfiguration,
  areFew: boolean,
  variationAt: (index: number) => string,
): { readonly rules: readonly Rule[]; readonly overrides?: Overrides } {
  const users = targets ?? []
  const ordered = contextTargets?.length
    ? contextTargets.map((target) => {
        const isUser = (target.contextKind || 'user') === 'user'
        return isUser ? users.find(({ variation }) => variation === target.variation) : target
      })
    : users
  const listed = ordered.flatMap((target) => {
    const values = target?.values ?? []
    if (!target || values.length === 0) return []
    return [{ contextKind: target.contextKind || 'user', values, variation: variationAt(target.variation) }]
  })
  const [first] = listed
  if (!first) return { rules: [] }
  const ids = listed.flatMap(({ values }) => values)
  const isOneKind = listed.every(({ contextKind }) => contextKind === first.contextKind)
  if (isOneKind && areFew && ids.every((id) => id !== '' && id.length <= 256)) {
    const variations = new Map<string, string>()
    for (const { values, variation } of listed)
      for (const id of values) if (!variations.has(id)) variations.set(id, variation)
    return { rules: [], overrides: { [keyAttribute(first.contextKind)]: Object.fromEntries(variations) } }
  }
  const rules = listed.map(({ contextKind, values, variation }) => {
    return { if: matchKeys(contextKind, values), serve: { variation } }
  })
  return { rules }
}

/** Longer texts are no names. */
const nameCharactersMax = 40

/**
 * Names the variations, which LaunchDarkly identifies by position. JavaScript moves properties that look like whole
 * numbers to the front, so no name does.
 */
function nameVariations(values: readonly Json[], given: readonly (string | null | undefined)[]): string[] {
  const names = new Set<string>()
  for (const [index, value] of values.entries()) {
    const candidates = [given[index]?.trim(), ownName(value)]
    const name = candidates.find((one) => one !== undefined && isName(one)) ?? `variation-${index + 1}`
    let unique = name
    for (let count = 2; names.has(unique); count++) unique = `${name}-${count}`
    names.add(unique)
  }
  return [...names]
}

function ownName(value: Json): string | undefined {
  if (typeof value === 'boolean') return value ? 'on' : 'off'
  return typeof value === 'string' && value.length <= nameCharactersMax ? value.trim() : undefined
}

function isName(text: string): boolean {
  return /^[^\p{Cc}]{1,256}$/u.test(text) && !/^\d+$/.test(text) && text !== '__proto__'
}
