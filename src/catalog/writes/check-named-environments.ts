import { completeTargeting, findReplacedTargeting } from '../../authoring/edits/copy-settings.ts'
import { withEnvironmentSettings } from '../../authoring/edits/with-settings.ts'
import { findRenamedVariations, withOwnRenamed, withRenamed } from '../../authoring/warnings/renamed-variations.ts'
import type { Warning } from '../../authoring/warnings/warning.ts'
import { resourceKey } from '../../base/register-keys.ts'
import { defaultEnvironment, getEffectiveSettings } from '../../evaluation/model/effective-settings.ts'
import { findRenameTarget } from '../../evaluation/model/former-key.ts'
import type { FlagDefinition, Targeting } from '../../evaluation/model/model.ts'
import { collectFlagReferences } from '../../evaluation/model/references.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import { isInitialized, listEnvironments } from './declared-environments.ts'
import type { Finding, PendingWrite } from './pending-write.ts'
import { resourceId } from './pending-write.ts'
import type { Named } from './stops/intent.ts'
import { writeKinds } from './write-kinds.ts'

/** A flag that loses variations in the write, by removing or renaming them. */
interface VariationLoss {
  readonly change: ResourceChange
  readonly lostNames: readonly string[]
  readonly newNames: ReadonlyMap<string, string>
}

const nothingNamed: Named = { environments: [], isDefinition: false }

/** After `init`, keeps a write out of the environments that it does not name. */
export function* checkNamedEnvironments(write: PendingWrite): Iterable<Finding | undefined> {
  if (!isInitialized(write.environments) || writeKinds[write.options.kind].exemption) return
  const flags = write.changes.filter(({ kind, after }) => kind === 'flag' && after)
  const losses = flags.flatMap(findVariationLoss)
  const deleted = new Set(write.changes.filter(({ after }) => !after).map(resourceId))
  for (const change of flags) {
    const named = write.options.getIntent?.(change)?.named ?? nothingNamed
    if (typeof named !== 'string') yield* findUnnamed(write, change, named, { losses, deleted })
    yield
  }
}

function findVariationLoss(change: ResourceChange): VariationLoss | [] {
  const [before, after] = [change.before as FlagDefinition | null, change.after as FlagDefinition]
  const lostNames = Object.keys(before?.variations ?? {}).filter((name) => !Object.hasOwn(after.variations, name))
  return before && lostNames.length > 0 ? { change, lostNames, newNames: findRenamedVariations(before, after) } : []
}

function findUnnamed(
  { environments: ruleset, options: { permissions } }: PendingWrite,
  change: ResourceChange,
  named: Named,
  { losses, deleted }: { readonly losses: readonly VariationLoss[]; readonly deleted: ReadonlySet<string> },
): readonly Finding[] {
  const { namespace } = change
  const known = () => listEnvironments(ruleset, { namespace, permissions })
  const reject = (paths: readonly string[], message: string) => [
    { change, faults: paths.map((path) => ({ path, message })) },
  ]
  const toPath = (name: string) => joinPath('environments', name)
  const unknown = named.environments.filter((name) => ruleset.environment(namespace, name) !== name)
  if (unknown.length > 0) return reject(unknown.map(toPath), `does not exist. Create it, or use ${known()}`)
  if (!change.before || findRenameTarget(change.before) !== undefined) return []

  const after = change.after as FlagDefinition
  const { before, usesRemoved } = applyLosses(change, losses)
  const names = [...named.environments, ...(permissions.environments ?? [])]
  const isBroken = (settings: Targeting) => usesRemoved(settings) || usesDeleted(settings, namespace, deleted)
  const isUnnamed = (name: string) => !names.includes(name)
  const omitted = Object.entries(before.environments ?? {}).filter(
    ([name, own]) => isUnnamed(name) && !sameJson(own, after.environments?.[name]),
  )
  const restore = (flag: FlagDefinition) =>
    omitted.length > 0 ? { ...flag, environments: { ...flag.environments, ...Object.fromEntries(omitted) } } : flag
  // A declared environment gets its own copy of each setting that it would otherwise inherit with a new value.
  const copy = (flag: FlagDefinition, name: string) => {
    const replaced = Object.entries(findReplacedTargeting(before, flag, name))
    const usable = replaced.filter(([property, value]) => value !== undefined && !isBroken({ [property]: value }))
    return usable.length > 0 ? withEnvironmentSettings(flag, name, Object.fromEntries(usable)) : flag
  }
  const declared = ruleset.startingOff(namespace).filter(isUnnamed)
  const keep = (flag: object) => declared.reduce(copy, restore(flag as FlagDefinition))
  // The author of a whole definition expects its top level to reach the users who inherit it, so a copy would mislead.
  const result = named.isDefinition ? restore(after) : keep(after)
  const changing = [
    ...new Set([
      ...omitted.flatMap(([name, own]) => (isBroken(own) ? name : [])),
      ...declared.filter((name) => !sameJson(servedSettings(before, name), servedSettings(result, name))),
    ]),
  ]
  if (changing.length > 0) return reject(changing.map(toPath), 'is missing, but would change. Add its settings')

  const topLevel = named.followsVariations
    ? Object.entries(findReplacedTargeting(before, after, defaultEnvironment))
    : []
  const unplaced = topLevel.filter(([, setting]) => !usesRemoved(setting)).map(([name]) => name)
  if (names.length === 0 && isSwitched(before, after)) unplaced.push('enabled')
  if (unplaced.length > 0) return reject(unplaced, `needs an environment: set it in \`environments\` for ${known()}`)
  if (keep(after) === after) return []
  const warnings = named.isDefinition ? omitted.map(([name]) => warnOfKeptSettings(name)) : []
  return [{ change, faults: [], adjust: keep }, ...warnings.map((warning) => ({ change, faults: [], warning }))]
}

function warnOfKeptSettings(environment: string): Warning {
  const message = `keeps its settings, because the definition omits it. To reset them, add "${environment}": {} to environments`
  return { code: 'ENVIRONMENT_KEPT', path: joinPath('environments', environment), message }
}

/** Gives the stored flag the write's new variation names, so that a rename alone does not count as a change. */
function applyLosses(change: ResourceChange, losses: readonly VariationLoss[]) {
  let before = change.before as FlagDefinition
  const removed: string[] = []
  const references = losses.length > 0 ? JSON.stringify(before) : ''
  for (const { change: other, lostNames, newNames } of losses) {
    if (other.namespace !== change.namespace || !references.includes(JSON.stringify(other.key))) continue
    before = other === change ? withOwnRenamed(before, newNames) : withRenamed(before, other.key, newNames)
    removed.push(...lostNames.filter((name) => !newNames.has(name)))
  }
  const usesRemoved = (setting: unknown = null) =>
    removed.some((name) => JSON.stringify(setting).includes(JSON.stringify(name)))
  return { before, usesRemoved }
}

function isSwitched(before: FlagDefinition, after: FlagDefinition): boolean {
  return before.enabled !== after.enabled || !sameJson(before.switchSchedule ?? [], after.switchSchedule ?? [])
}

/** Returns the settings that decide what an environment serves. */
function servedSettings(flag: FlagDefinition, environment: string): object {
  const settings = getEffectiveSettings(flag, environment)
  const { enabled, switchSchedule, targeting } = settings
  return canBeOn(settings)
    ? { enabled, switchSchedule, ...completeTargeting(settings) }
    : { off: targeting.offVariation }
}

function usesDeleted(settings: Targeting, namespace: string, deleted: ReadonlySet<string>): boolean {
  const references = collectFlagReferences(settings)
  return (['flag', 'segment'] as const).some((kind) =>
    references[`${kind}s`].keys().some((key) => deleted.has(resourceKey(kind, namespace, key))),
  )
}
