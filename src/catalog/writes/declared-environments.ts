import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import { allNamespaces } from '../../base/register-keys.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import { switchProperties, targetingProperties } from '../../evaluation/model/flag-properties.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import type { PendingWrite } from './pending-write.ts'
import type { Named } from './stops/intent.ts'
import { type WriteKind, writeKinds } from './write-kinds.ts'

/*
 * The write policy of a mesh whose environments `init` has declared (decision 75): a write changes only the
 * environments that its author names, and these must exist. Nothing in this file affects another mesh.
 */

type EnvironmentSource = PendingWrite['environments']

/** The scope of a request. */
interface Place {
  readonly namespace: string
  readonly environment?: string | undefined
  readonly permissions?: Permissions | undefined
}

type WritePlace = Place & { readonly kind: WriteKind }

/** Environments that an error names. */
const listedMax = 10
const settingNames = [...switchProperties, ...targetingProperties, 'rolloutPercentage', 'rollout_percentage']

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
export function resolveEnvironment(
  ruleset: EnvironmentSource,
  { environment, permissions }: Omit<Place, 'namespace'>,
  patches?: readonly unknown[],
): string | undefined {
  if (environment !== undefined || permissions?.environments?.length !== 1 || !isInitialized(ruleset))
    return environment
  return (patches?.some(setsTopLevel) ?? true) ? permissions.environments[0] : undefined
}

/** Throws INVALID unless a write names an environment that exists. */
export function requireEnvironment(ruleset: EnvironmentSource, place: Place): void {
  const { namespace, environment: name, permissions } = place
  // The permission check rejects the others without revealing whether they exist.
  const isUnknown = (seen: string) =>
    (permissions?.seesEnvironment(seen) ?? true) && ruleset.environment(namespace, seen) !== seen
  if (isInitialized(ruleset) && (name === undefined || isUnknown(name))) {
    const cause = name === undefined ? 'The change needs an environment' : `There is no environment ${name}`
    const advice = `Set -e or ?environment= to one of ${listEnvironments(ruleset, place)}.`
    throw new FlagsError('INVALID', `${cause}. Nothing was changed. ${advice}`)
  }
}

/** Returns the one environment that a write names. Throws the errors of `requireEnvironment`. */
export function namedByRequest(ruleset: EnvironmentSource, place: WritePlace): Named {
  if (!writeKinds[place.kind].exemption) requireEnvironment(ruleset, place)
  return { environments: [place.environment ?? defaultEnvironment], isDefinition: false }
}

/**
 * Returns the environments that an unvalidated merge patch names. Throws whatever `requireEnvironment` throws, even for
 * a patch that changes nothing.
 */
export function namedByPatch(
  ruleset: EnvironmentSource,
  place: WritePlace,
  patch: unknown,
  changesVariations = removesVariation(patch),
): Named {
  const setsSwitch = isObject(patch) && switchProperties.some((name) => name in patch)
  const followsVariations = changesVariations && place.environment === undefined && !setsSwitch
  const names = [
    ...readEnvironmentNames(patch),
    ...(setsTopLevel(patch) && !followsVariations ? [place.environment] : []),
  ]
  const environments = names.flatMap((environment) => namedByRequest(ruleset, { ...place, environment }).environments)
  return { environments, isDefinition: false, followsVariations }
}

/** True for a patch that renames or removes a variation. It must change each rule with it, in all environments. */
export function removesVariation(patch: unknown): boolean {
  return isObject(patch) && isObject(patch.variations) && Object.values(patch.variations).includes(null)
}

/** `reset` has the environments that the definition omits on purpose. */
export function namedByDefinition(body: unknown, reset: readonly string[] = []): Named {
  return { environments: [...readEnvironmentNames(body), ...reset], isDefinition: true }
}

function setsTopLevel(patch: unknown): boolean {
  return isObject(patch) && settingNames.some((name) => name in patch)
}

function readEnvironmentNames(body: unknown): readonly string[] {
  return isObject(body) && isObject(body.environments) ? Object.keys(body.environments) : []
}

/** Returns the environments that the caller could name, for an error message. */
export function listEnvironments(ruleset: EnvironmentSource, { namespace, permissions }: Place): string {
  const names = new Set([...ruleset.startingOff(namespace), ...ruleset.others(namespace).environments.keys()])
  return abbreviateList(
    [...names].filter((name) => permissions?.seesEnvironment(name) ?? true),
    listedMax,
  )
}
