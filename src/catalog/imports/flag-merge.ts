import { completeSettings, findReplacedTargeting } from '../../authoring/edits/copy-settings.ts'
import { withSettingsIn } from '../../authoring/edits/with-settings.ts'
import { withOwnRenamed } from '../../authoring/warnings/renamed-variations.ts'
import type { InputIssue } from '../../base/errors.ts'
import { defaultEnvironment, listFlagEnvironments, settingsIn } from '../../evaluation/model/effective-settings.ts'
import { ownSettings } from '../../evaluation/model/environment-view.ts'
import type { FlagPropertyName } from '../../evaluation/model/flag-properties.ts'
import { definitionProperties, pickProperties, targetingProperties } from '../../evaluation/model/flag-properties.ts'
import type { EnvironmentSettings, FlagDefinition, Json, Targeting } from '../../evaluation/model/model.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath, withoutUndefined } from '../../evaluation/model/values/well-formed.ts'
import { hasOwnSwitch } from '../writes/stops/check-stops.ts'

/** Maps each environment that an import writes to its name in the file. */
export type Sources = ReadonlyMap<string, string>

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

  constructor(file: FlagDefinition, stored: FlagDefinition | undefined, sources: Sources) {
    this.#file = file
    this.#stored = stored ?? createDisabled(file)
    this.#sources = sources
    this.#others = listFlagEnvironments(this.#stored).filter((name) => !sources.has(name))
    this.#variations = this.#mergeVariations()
  }

  run({
    properties,
    declared,
    redirect,
  }: MergeOptions): { readonly flag: FlagDefinition } | { readonly issue: InputIssue } {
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

    const wanted = new Map<string, EnvironmentSettings>()
    for (const [name, source] of this.#sources) {
      const settings = redirect(completeSettings(file, source))
      const [clash] = this.newNames.keys()
      if (clash !== undefined && computesVariation(settings))
        return {
          issue: {
            path: joinPath('variations', clash),
            message: 'has a different value in another environment. Rename it in the file',
          },
        }
      wanted.set(name, withOwnRenamed(settings, this.newNames))
    }
    // `default` comes first, because the others inherit from it.
    for (const name of new Set([defaultEnvironment, ...wanted.keys()])) {
      const settings = wanted.get(name)
      if (settings && !(sameJson(settings, completeSettings(flag, name)) && hasOwnSwitch(flag, name)))
        flag = withSettingsIn(flag, name, withoutNeedlessLists(settings, name === defaultEnvironment ? {} : flag))
    }
    for (const name of this.#others) {
      if (!declared.includes(name) && !ownSettings(stored.environments, name).fallthrough) continue
      flag = withSettingsIn(flag, name, findReplacedTargeting(stored, flag, name))
      if (canBeOn(settingsIn(stored, name))) wanted.set(name, completeSettings(stored, name))
    }
    const [issue] = [...wanted].flatMap(([name, settings]) => findUnwanted(flag, name, settings) ?? [])
    return issue ? { issue } : { flag }
  }

  #mergeVariations(): FlagDefinition['variations'] {
    const stored = this.#stored
    const incoming = this.#file.variations
    // An environment that merely follows `default` also follows its values.
    const inUse = this.#others.map((name) =>
      this.#sources.has(defaultEnvironment) && !canBeOn(ownSettings(stored.environments, name))
        ? ownSettings(stored.environments, name)
        : completeSettings(stored, name),
    )
    const text = JSON.stringify(inUse)
    const isUsed = (name: string) => text.includes(JSON.stringify(name)) || inUse.some(computesVariation)
    const kept = new Map(Object.entries(stored.variations).filter(([name]) => isUsed(name)))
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
    const isShared = this.#others.some((name) => ownSettings(stored.environments, name).fallthrough)
    const rest = (isShared ? Object.entries(stored.variations) : [...kept]).filter(([name]) => !added.has(name))
    // LaunchDarkly's SDKs identify variations by their position.
    const order = rest.length > 0 ? Object.keys(stored.variations) : []
    const rank = (name: string) => (order.includes(name) ? order.indexOf(name) : order.length)
    return Object.fromEntries([...added, ...rest].sort(([a], [b]) => rank(a) - rank(b)))
  }
}

/** A boolean flag gets the usual defaults. Any other value belongs to the file's environment, so the rest get none. */
function createDisabled({ key, namespace, type, variations, offVariation }: FlagDefinition): FlagDefinition {
  const flag = { key, namespace, type, variations, enabled: false }
  if (offVariation === undefined || variations[offVariation] !== false) return flag
  const variation = Object.keys(variations).find((name) => variations[name] === true) ?? offVariation
  return { ...flag, offVariation, fallthrough: { variation } }
}

function computesVariation({ rules = [], fallthrough }: Targeting): boolean {
  return [fallthrough, ...rules.map(({ serve }) => serve)].some((serve) => serve && 'jsonLogic' in serve)
}

/** An empty list is only needed to hide an inherited one. */
function withoutNeedlessLists(settings: EnvironmentSettings, inherited: Targeting): EnvironmentSettings {
  const needless = targetingProperties.filter(
    (name) => !inherited[name] && Object.keys(settings[name] ?? {}).length === 0,
  )
  return { ...settings, ...Object.fromEntries(needless.map((name) => [name, undefined])) }
}

/** An environment cannot serve the caller's default where `default` has a variation, because it would inherit that. */
function findUnwanted(flag: FlagDefinition, environment: string, wanted: EnvironmentSettings): InputIssue | undefined {
  const path = canBeOn(wanted) ? 'fallthrough' : 'offVariation'
  if (wanted[path] !== undefined || flag[path] === undefined) return undefined
  const message = `is not set in ${environment}, which would inherit it from default. Remove it from default first`
  return { path, message }
}
