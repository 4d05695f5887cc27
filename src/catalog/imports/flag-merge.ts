import { completeSettings, findReplacedTargeting } from '../../authoring/edits/copy-settings.ts'
import { withEnvironmentSettings } from '../../authoring/edits/with-settings.ts'
import { withOwnRenamed } from '../../authoring/warnings/renamed-variations.ts'
import type { Warning } from '../../authoring/warnings/warning.ts'
import type { InputIssue } from '../../base/errors.ts'
import {
  defaultEnvironment,
  getEffectiveSettings,
  listFlagEnvironments,
} from '../../evaluation/model/effective-settings.ts'
import { readOwnSettings } from '../../evaluation/model/environment-view.ts'
import type { FlagPropertyName } from '../../evaluation/model/flag-properties.ts'
import { definitionProperties, pickProperties, targetingProperties } from '../../evaluation/model/flag-properties.ts'
import type { EnvironmentSettings, FlagDefinition, Json, Serve, Targeting } from '../../evaluation/model/model.ts'
import { findServable } from '../../evaluation/model/served.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath, withoutUndefined } from '../../evaluation/model/values/well-formed.ts'
import { hasOwnSwitch } from '../writes/stops/check-stops.ts'

/** Maps each environment that an import writes to its name in the file. */
export type Sources = ReadonlyMap<string, string>

const callersDefault: Serve = { jsonLogic: null }

interface MergeOptions {
  /** The shared properties that the file removes by omitting them. */
  readonly properties: readonly FlagPropertyName[]
  readonly declared: readonly string[]
  /** Updates references to segments and variations that the import stores under another name. */
  readonly redirect: (settings: EnvironmentSettings) => EnvironmentSettings
}

/**
 * Copies some environments from a file's flag into the stored one. Other servers keep environments apart, but ours
 * share variations and inherit from `default`. Neither may carry the change into another environment.
 */
export class FlagMerge {
  /** The file's variations whose name another environment already uses for a different value. */
  readonly newNames = new Map<string, string>()
  readonly #file: FlagDefinition
  readonly #stored: FlagDefinition
  readonly #sources: Sources
  readonly #others: readonly string[]
  readonly #variations: FlagDefinition['variations']

  constructor(file: FlagDefinition, stored: FlagDefinition, sources: Sources) {
    this.#file = file
    this.#stored = stored
    this.#sources = sources
    this.#others = listFlagEnvironments(this.#stored).filter((name) => !sources.has(name))
    this.#variations = this.#mergeVariations()
  }

  run({
    properties,
    declared,
    redirect,
  }: MergeOptions):
    | { readonly flag: FlagDefinition; readonly warnings: readonly Warning[] }
    | { readonly issue: InputIssue } {
    const file = this.#file
    const stored = this.#stored
    const variations = this.#variations
    const isMixed = stored.type !== file.type && Object.keys(variations).length > Object.keys(file.variations).length
    let flag: FlagDefinition = withoutUndefined({
      ...stored,
      ...Object.fromEntries(properties.map((name) => [name, undefined])),
      ...pickProperties(file, definitionProperties),
      type: isMixed ? 'json' : file.type,
      variations,
    })

    const warnings: Warning[] = []
    const isForPages = ({ availableTo }: FlagDefinition) => availableTo?.includes('page') ?? true
    const isLiveElsewhere = this.#others.some((name) => canBeOn(getEffectiveSettings(stored, name)))
    if (isLiveElsewhere && !this.#sources.has(defaultEnvironment) && isForPages(flag) !== isForPages(stored)) {
      flag = withoutUndefined({ ...flag, availableTo: stored.availableTo })
      const message = 'was not changed, because it also applies to other environments. Change it with flags-mesh set'
      warnings.push({ code: 'PROPERTY_IGNORED', path: 'availableTo', message })
    }
    // `default` comes first, because the others inherit from it.
    for (const name of new Set([defaultEnvironment, ...this.#sources.keys()])) {
      const source = this.#sources.get(name)
      if (source === undefined) continue
      const inherited: Targeting = name === defaultEnvironment ? {} : flag
      const settings = renameVariations(redirect(completeSettings(file, source)), this.newNames)
      if (sameJson(settings, completeSettings(flag, name)) && hasOwnSwitch(flag, name)) continue
      flag = withEnvironmentSettings(flag, name, withoutInheritance(settings, inherited))
      if (!canBeOn(settings) && settings.offVariation === undefined && inherited.offVariation !== undefined) {
        const message = `is inherited from default, so users get "${inherited.offVariation}" instead of the code's default`
        warnings.push({ code: 'PROPERTY_IGNORED', path: `${joinPath('environments', name)}.offVariation`, message })
      }
    }
    for (const name of this.#others) {
      if (!declared.includes(name) && !readOwnSettings(stored.environments, name).fallthrough) continue
      const replaced = findReplacedTargeting(stored, flag, name)
      if ('offVariation' in replaced && replaced.offVariation === undefined)
        return {
          issue: { path: 'offVariation', message: `would also apply in ${name}, which has none. Set one there first` },
        }
      flag = withEnvironmentSettings(
        flag,
        name,
        'fallthrough' in replaced ? { ...replaced, fallthrough: replaced.fallthrough ?? callersDefault } : replaced,
      )
    }
    return { flag, warnings }
  }

  #mergeVariations(): FlagDefinition['variations'] {
    const stored = this.#stored
    const incoming = this.#file.variations
    // An environment that merely follows `default` also follows its values.
    const inUse = this.#others.map((name) =>
      this.#sources.has(defaultEnvironment) && !canBeOn(readOwnSettings(stored.environments, name))
        ? readOwnSettings(stored.environments, name)
        : completeSettings(stored, name),
    )
    const used = new Set(inUse.flatMap((settings) => findServable(Object.keys(stored.variations), settings)))
    const kept = new Map(Object.entries(stored.variations).filter(([name]) => used.has(name)))
    const added = new Map<string, Json>()
    for (const [name, value] of Object.entries(incoming)) {
      const isTaken = (candidate: string) =>
        (kept.has(candidate) && !sameJson(kept.get(candidate), value)) ||
        (candidate !== name && Object.hasOwn(incoming, candidate))
      let free = name
      for (let number = 2; isTaken(free); number++) free = `${name}#${number}`
      if (free !== name) this.newNames.set(name, free)
      added.set(free, value)
    }
    // Another environment's file can also have variations that only a prerequisite refers to.
    const isShared = this.#others.some((name) => readOwnSettings(stored.environments, name).fallthrough)
    const rest = (isShared ? Object.entries(stored.variations) : [...kept]).filter(([name]) => !added.has(name))
    // LaunchDarkly's SDKs identify variations by their position.
    const order = rest.length > 0 ? Object.keys(stored.variations) : []
    const rank = (name: string) => (order.includes(name) ? order.indexOf(name) : order.length)
    return Object.fromEntries([...added, ...rest].sort(([a], [b]) => rank(a) - rank(b)))
  }
}

/** A boolean flag gets the usual defaults. Any other value belongs to the file's environment, so the rest get none. */
export function createDisabled({ key, namespace, type, variations, offVariation }: FlagDefinition): FlagDefinition {
  const flag = { key, namespace, type, variations, enabled: false }
  if (offVariation === undefined || variations[offVariation] !== false) return flag
  const variation = Object.keys(variations).find((name) => variations[name] === true) ?? offVariation
  return { ...flag, offVariation, fallthrough: { variation } }
}

function renameVariations(settings: EnvironmentSettings, newNames: ReadonlyMap<string, string>): EnvironmentSettings {
  if (newNames.size === 0) return settings
  function rename(serve: Serve): Serve {
    if (!('jsonLogic' in serve)) return withOwnRenamed({ fallthrough: serve }, newNames).fallthrough
    // An expression can compute a name, or compare an attribute with the same text, so only its result is mapped.
    const cases = [...newNames].flatMap(([name, newName]) => [{ '==': [{ cat: [serve.jsonLogic] }, name] }, newName])
    return serve.jsonLogic === null ? serve : { jsonLogic: { if: [...cases, serve.jsonLogic] } }
  }
  return {
    ...withOwnRenamed(settings, newNames),
    rules: settings.rules?.map((rule) => ({ ...rule, serve: rename(rule.serve) })),
    fallthrough: settings.fallthrough && rename(settings.fallthrough),
  }
}

/** Spells out an empty setting only where it has to hide an inherited one. */
function withoutInheritance(settings: EnvironmentSettings, inherited: Targeting): EnvironmentSettings {
  const needless = targetingProperties.filter(
    (name) => !inherited[name] && Object.keys(settings[name] ?? {}).length === 0,
  )
  return {
    ...settings,
    fallthrough: settings.fallthrough ?? callersDefault,
    ...Object.fromEntries(needless.map((name) => [name, undefined])),
  }
}
