import { targetingOf } from '../../authoring/edits/copy-settings.ts'
import { withSettingsIn } from '../../authoring/edits/with-settings.ts'
import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import { firstNames } from '../../base/text/list-text.ts'
import { defaultEnvironment, settingsIn } from '../../evaluation/model/effective-settings.ts'
import { renamedTo } from '../../evaluation/model/former-key.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { canBeOn } from '../../evaluation/model/stop.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { joinPath } from '../../evaluation/model/values/well-formed.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import type { Finding, PendingWrite } from './pending-write.ts'
import type { Named } from './stops/intent.ts'

/*
 * The write policy of a mesh whose environments `init` has declared (decision 75): a write changes only the
 * environments that its author names, and these must exist. Nothing in this file affects another mesh.
 */

type EnvironmentSource = PendingWrite['environments']

/** The scope of a request. */
interface Place {
  readonly namespace: string
  readonly environment?: string | undefined
  readonly view?: Permissions | undefined
}

/** Environments that an error names. */
const listedMax = 10
const settingNames = [
  ...['enabled', 'switchSchedule', 'offVariation', 'overrides', 'rules', 'fallthrough', 'prerequisites'],
  ...['rolloutPercentage', 'rollout_percentage'],
]

/** Returns the environments of the whole mesh in which flags start off. There are none before `init`. */
export function declaredEnvironments(ruleset: Pick<Ruleset, 'startingOff'>): readonly string[] {
  return ruleset.startingOff(allNamespaces)
}

export function isInitialized(ruleset: Pick<Ruleset, 'startingOff'>): boolean {
  return declaredEnvironments(ruleset).length > 0
}

/** Returns the namespace of a setting for an environment, such as its protection. */
export function namespaceOfSetting(ruleset: EnvironmentSource, asked: string | undefined): string {
  return asked ?? (isInitialized(ruleset) ? allNamespaces : 'default')
}

/** Returns the environment of a write: that of the request, or else the only one of its key. */
export function environmentOfWrite(
  ruleset: EnvironmentSource,
  { environment, view }: Place,
  patches?: readonly unknown[],
): string | undefined {
  if (environment !== undefined || view?.environments?.length !== 1 || !isInitialized(ruleset)) return environment
  return (patches?.some(setsTopLevel) ?? true) ? view.environments[0] : undefined
}

/** Throws INVALID unless a write names an environment that exists. */
export function requireEnvironment(ruleset: EnvironmentSource, place: Place): Named {
  const { namespace, environment: name, view } = place
  // The check of the rights rejects the others, without revealing whether they exist.
  const isUnknown = (seen: string) =>
    (view?.seesEnvironment(seen) ?? true) && ruleset.environment(namespace, seen) !== seen
  if (isInitialized(ruleset) && (name === undefined || isUnknown(name))) {
    const cause = name === undefined ? 'The change needs an environment' : `There is no environment ${name}`
    const advice = `Set -e or ?environment= to one of ${knownIn(ruleset, place)}.`
    throw new FlagsError('INVALID', `${cause}. Nothing was changed. ${advice}`)
  }
  return { environments: [name ?? defaultEnvironment], isDefinition: false }
}

/**
 * Returns what an unvalidated merge patch of a whole flag names. Throws the errors of `requireEnvironment`, also if
 * the patch changes nothing.
 */
export function namedByPatch(ruleset: EnvironmentSource, place: Place, patch: unknown): Named {
  const names = [...environmentsIn(patch), ...(setsTopLevel(patch) ? [place.environment] : [])]
  const environments = names.flatMap(
    (environment) => requireEnvironment(ruleset, { ...place, environment }).environments,
  )
  return { environments, isDefinition: false }
}

/** True for a patch that renames or removes a variation. It must change each rule with it, in all environments. */
export function removesVariation(patch: unknown): boolean {
  if (!isObject(patch) || !isObject(patch.variations) || 'enabled' in patch) return false
  return Object.values(patch.variations).includes(null)
}

export function namedByDefinition(body: unknown): Named {
  return { environments: environmentsIn(body), isDefinition: true }
}

/** Keeps a write out of the environments that it does not name. Undo and rollback name a change instead. */
export function* checkNamedEnvironments(write: PendingWrite): Iterable<Finding | undefined> {
  if (!isInitialized(write.environments)) return
  for (const change of write.changes) {
    const named = change.kind === 'flag' && change.after ? write.options.intentOf?.(change)?.named : undefined
    yield named && findUnnamed(write, change, named)
  }
}

function findUnnamed(write: PendingWrite, change: ResourceChange, named: Named): Finding | undefined {
  const { environments: ruleset, options } = write
  const { namespace } = change
  const place = { namespace, view: options.view }
  const [before, after] = [change.before as FlagDefinition | null, change.after as FlagDefinition]
  const reject = (names: readonly string[], message: string): Finding => ({
    change,
    faults: names.map((name) => ({ path: joinPath('environments', name), message })),
  })
  const unknown = named.environments.filter((name) => ruleset.environment(namespace, name) !== name)
  if (unknown.length > 0) return reject(unknown, `does not exist. Create it, or use ${knownIn(ruleset, place)}`)
  if (!before || renamedTo(before) !== undefined) return undefined

  const names = [...named.environments, ...(options.view?.environments ?? [])]
  const hasVariations = Object.keys(before.variations).every((name) => Object.hasOwn(after.variations, name))
  const differs = (flag: FlagDefinition, name: string) =>
    hasVariations ? !sameJson(effectIn(before, name), effectIn(flag, name)) : isSwitched(before, flag, name)
  const reached = ruleset.startingOff(namespace).filter((name) => !names.includes(name) && differs(after, name))
  const keep = (flag: object) =>
    reached.reduce((kept, name) => withTargetingOf(before, kept, name), flag as FlagDefinition)
  const changing = named.isDefinition ? reached : reached.filter((name) => differs(keep(after), name))
  if (changing.length > 0) return reject(changing, 'is missing, but would change. Add its settings')
  if (names.length === 0 && isSwitched(before, after, defaultEnvironment)) {
    const message = `needs an environment: set it in \`environments\` for ${knownIn(ruleset, place)}`
    return { change, faults: [{ path: 'enabled', message }] }
  }
  return reached.length > 0 ? { change, faults: [], adjust: keep } : undefined
}

function isSwitched(before: FlagDefinition, after: FlagDefinition, environment: string): boolean {
  const [one, other] = [settingsIn(before, environment), settingsIn(after, environment)]
  return one.enabled !== other.enabled || !sameJson(one.switchSchedule, other.switchSchedule)
}

/** Returns the settings that decide what an environment serves. */
function effectIn(flag: FlagDefinition, environment: string): object {
  const settings = settingsIn(flag, environment)
  const { enabled, switchSchedule, targeting } = settings
  return canBeOn(settings) ? { enabled, switchSchedule, ...targetingOf(settings) } : { off: targeting.offVariation }
}

/** Gives an environment its own copy of each setting that it would otherwise inherit with a new value. */
function withTargetingOf(before: FlagDefinition, after: FlagDefinition, environment: string): FlagDefinition {
  const next: Readonly<Record<string, unknown>> = targetingOf(settingsIn(after, environment))
  const former = Object.entries(targetingOf(settingsIn(before, environment)))
  const lost = former.filter(([name, value]) => !sameJson(value, next[name]))
  return withSettingsIn(after, environment, Object.fromEntries(lost))
}

function setsTopLevel(patch: unknown): boolean {
  return isObject(patch) && settingNames.some((name) => name in patch)
}

function environmentsIn(body: unknown): readonly string[] {
  return isObject(body) && isObject(body.environments) ? Object.keys(body.environments) : []
}

function knownIn(ruleset: EnvironmentSource, { namespace, view }: Place): string {
  const names = new Set([...ruleset.startingOff(namespace), ...ruleset.others(namespace).environments.keys()])
  return firstNames(
    [...names].filter((name) => view?.seesEnvironment(name) ?? true),
    listedMax,
  )
}
