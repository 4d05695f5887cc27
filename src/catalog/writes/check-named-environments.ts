import { targetingOf } from '../../authoring/edits/copy-settings.ts'
import { withSettingsIn } from '../../authoring/edits/with-settings.ts'
import { renamedVariations, withOwnRenamed, withRenamed } from '../../authoring/warnings/renamed-variations.ts'
import { defaultEnvironment, settingsIn } from '../../evaluation/model/effective-settings.ts'
import { renamedTo } from '../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import { isInitialized, listEnvironments } from './declared-environments.ts'
import type { Finding, PendingWrite } from './pending-write.ts'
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
  for (const change of flags) {
    const named = write.options.intentOf?.(change)?.named ?? nothingNamed
    yield typeof named === 'string' ? undefined : findUnnamed(write, change, named, losses)
  }
}

function findVariationLoss(change: ResourceChange): VariationLoss | [] {
  const [before, after] = [change.before as FlagDefinition | null, change.after as FlagDefinition]
  const lostNames = Object.keys(before?.variations ?? {}).filter((name) => !Object.hasOwn(after.variations, name))
  return before && lostNames.length > 0 ? { change, lostNames, newNames: renamedVariations(before, after) } : []
}

function findUnnamed(
  { environments: ruleset, options: { view } }: PendingWrite,
  change: ResourceChange,
  named: Named,
  losses: readonly VariationLoss[],
): Finding | undefined {
  const { namespace } = change
  const known = () => listEnvironments(ruleset, { namespace, view })
  const reject = (paths: readonly string[], message: string) => ({
    change,
    faults: paths.map((path) => ({ path, message })),
  })
  const pathOf = (name: string) => joinPath('environments', name)
  const unknown = named.environments.filter((name) => ruleset.environment(namespace, name) !== name)
  if (unknown.length > 0) return reject(unknown.map(pathOf), `does not exist. Create it, or use ${known()}`)
  if (!change.before || renamedTo(change.before) !== undefined) return undefined

  const after = change.after as FlagDefinition
  const { before, usesRemoved } = applyLosses(change, losses)
  const names = [...named.environments, ...(view.environments ?? [])]
  const differs = (flag: FlagDefinition, name: string) => !sameJson(effectIn(before, name), effectIn(flag, name))
  const reached = ruleset.startingOff(namespace).filter((name) => !names.includes(name) && differs(after, name))
  // An environment gets its own copy of each setting that it would otherwise inherit with a new value.
  const keep = (flag: object) =>
    reached.reduce((kept, name) => withSettingsIn(kept, name, lostIn(before, kept, name)), flag as FlagDefinition)
  const cannotKeep = (name: string) => usesRemoved(lostIn(before, after, name)) || differs(keep(after), name)
  const changing = named.isDefinition ? reached : reached.filter(cannotKeep)
  if (changing.length > 0) return reject(changing.map(pathOf), 'is missing, but would change. Add its settings')

  const topLevel = named.followsVariations ? Object.entries(lostIn(before, after, defaultEnvironment)) : []
  const unplaced = topLevel.filter(([, setting]) => !usesRemoved(setting)).map(([name]) => name)
  if (names.length === 0 && isSwitched(before, after)) unplaced.push('enabled')
  if (unplaced.length > 0) return reject(unplaced, `needs an environment: set it in \`environments\` for ${known()}`)
  return reached.length > 0 ? { change, faults: [], adjust: keep } : undefined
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
function effectIn(flag: FlagDefinition, environment: string): object {
  const settings = settingsIn(flag, environment)
  const { enabled, switchSchedule, targeting } = settings
  return canBeOn(settings) ? { enabled, switchSchedule, ...targetingOf(settings) } : { off: targeting.offVariation }
}

/** Returns the targeting settings of an environment that `after` replaces. */
function lostIn(before: FlagDefinition, after: FlagDefinition, environment: string): object {
  const next: Readonly<Record<string, unknown>> = targetingOf(settingsIn(after, environment))
  const former = Object.entries(targetingOf(settingsIn(before, environment)))
  return Object.fromEntries(former.filter(([name, value]) => !sameJson(value, next[name])))
}
