import { findReplacedTargeting } from '../../authoring/edits/copy-settings.ts'
import { withPart } from '../../authoring/edits/merge-edits.ts'
import { parsePartPath, readEnvironmentSettings, splitIntoParts, toPartPath } from '../../authoring/edits/parts.ts'
import { withSalt } from '../../authoring/edits/renamed.ts'
import { withEnvironmentSettings } from '../../authoring/edits/with-settings.ts'
import {
  describeFinishedPlan,
  describeHaltedPlan,
  keepProgress,
  withoutProgress,
} from '../../authoring/releases/progress.ts'
import { isObject } from '../../base/is-object.ts'
import { type Steps, sortInSteps } from '../../base/pauses/steps.ts'
import { defaultEnvironment } from '../../evaluation/model/effective-settings.ts'
import { targetingProperties } from '../../evaluation/model/flag-properties.ts'
import type { FlagDefinition, Rollout, SegmentDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import { withoutUndefined } from '../../evaluation/model/values/well-formed.ts'
import { withNamedAlgorithms } from '../model/named-algorithms.ts'
import type { AppliedBases, Base } from './applied-bases.ts'
import type { FileEntry } from './file-entries.ts'
import type { Divergence } from './types.ts'

type Definition = FlagDefinition | SegmentDefinition

export interface MergedSettings {
  /** The paths to take from the file. */
  readonly changed: readonly string[]
  readonly drift: readonly Divergence[]
  readonly conflicts: readonly Divergence[]
}

type Hasher = Pick<AppliedBases, 'hash'>

/** What a flag has until somebody sets it. */
const defaults: Readonly<Record<string, unknown>> = {
  type: 'boolean',
  variations: { on: true, off: false },
  enabled: false,
  offVariation: 'off',
  fallthrough: { variation: 'on' },
}

/** Takes the place of the file's hash, for a setting that an apply has caused but the file does not spell out. */
export const impliedMark = 'implied'

/** Returns the base that applying this definition leaves. */
export function* createBase(
  { body, definition, stored }: FileEntry<Definition>,
  before: Base | undefined,
  hasher: Hasher,
): Steps<Base> {
  const applied = yield* listComparable(definition)
  const base = new Map<string, readonly [string, string]>()
  for (const [path, value] of listSettings(body)) {
    const written = hasher.hash(value)
    // Hashing a long list of users takes a whole step.
    if (Array.isArray(value)) yield
    base.set(path, [written, hasher.hash(applied.get(path))])
  }
  // A top-level `rolloutPercentage` turns a new flag on. Adding or removing one later leaves the switch alone.
  const isOn = (flag: Definition) => 'enabled' in flag && flag.enabled
  const isImplied = isOn(definition) && (before?.has('enabled') || (stored ? isOn(stored) : !before))
  if (!base.has('enabled') && (isImplied || before?.get('enabled')?.[0] === impliedMark))
    base.set('enabled', [impliedMark, hasher.hash(true)])
  // `production: {}` has no settings, but a revert has to know that the file named the environment.
  for (const [name, own] of Object.entries(readEnvironmentSettings(body)))
    if (Object.keys(own).length === 0) base.set(toPartPath(name, ''), [hasher.hash(null), hasher.hash(null)])
  return base
}

/**
 * When the top level changes, `checkNamedEnvironments` copies its former settings into the declared environments that
 * the file omits. Returns base entries for those copies, so that they do not pass for someone's changes.
 */
export function* recordCopies(
  stored: FlagDefinition,
  merged: FlagDefinition,
  omitted: readonly string[],
  hasher: Hasher,
): Steps<Base> {
  const base = new Map<string, readonly [string, string]>()
  for (const environment of omitted) {
    const copies = findReplacedTargeting(stored, merged, environment)
    const paths = Object.keys(copies).map((name) => toPartPath(environment, name))
    if (paths.length === 0) continue
    const values = yield* listComparable(withEnvironmentSettings(merged, environment, copies))
    for (const path of paths) base.set(path, [impliedMark, hasher.hash(values.get(path))])
  }
  return base
}

export function hasFileChanged(path: string, before: Base, after: Base): boolean {
  if (before.get(path)?.[0] === impliedMark) return after.get(path)?.[0] !== impliedMark
  return (
    parsePartPath(path).name !== '' && [0, 1].every((index) => before.get(path)?.[index] !== after.get(path)?.[index])
  )
}

/** Returns the paths that have changed in the cluster since the last apply. */
export function* findClusterChanges(stored: Definition, base: Base, hasher: Hasher): Steps<ReadonlySet<string>> {
  const values = yield* listComparable(stored)
  const hasChanged = (path: string) => {
    const [written, applied] = base.get(path) ?? []
    const value = values.get(path)
    const isUnset = value === undefined || sameJson(value, defaults[parsePartPath(path).name])
    if (written === impliedMark && isUnset) return false
    const finished = describeFinishedPlan(findRollout(value))
    if (finished && applied === hasher.hash({ rollout: finished })) return false
    return applied ? applied !== hasher.hash(value) : !isUnset
  }
  return new Set([...values.keys(), ...base.keys()].filter(hasChanged))
}

/** Decides each setting. Without an earlier base, the file gets what it sets, as long as that removes nothing. */
export function* mergeSettings(
  { definition, stored }: { readonly definition: Definition; readonly stored: Definition },
  { before, after }: { readonly before: Base | undefined; readonly after: Base },
  hasher: Hasher,
): Steps<MergedSettings> {
  const current = 'variations' in definition ? keepProgress(definition, stored as FlagDefinition) : definition
  const [inFile, inCluster] = [yield* listComparable(current), yield* listComparable(stored)]
  const [file, cluster] = [listSettings(definition), listSettings(stored)]
  const clusterChanges = yield* findClusterChanges(stored, before ?? new Map(), hasher)
  // A stop does not conflict with a new limit, as long as nobody has edited the plan in the cluster.
  const onlyCorrectsMetrics = (path: string) => {
    const rollout = describeHaltedPlan(findRollout(inCluster.get(path)), findRollout(inFile.get(path)))
    return rollout !== undefined && before?.get(path)?.[1] === hasher.hash({ rollout })
  }
  const changed: string[] = []
  const drift: Divergence[] = []
  const conflicts: Divergence[] = []
  for (const path of new Set([...after.keys(), ...cluster.keys()])) {
    if (sameJson(inFile.get(path), inCluster.get(path))) {
      // An empty list has no effect yet, but in an environment it hides whatever the top level gets later.
      const isEmptyList = !inFile.has(path) && targetingProperties.some((name) => name === parsePartPath(path).name)
      if (isEmptyList && hasFileChanged(path, before ?? new Map(), after)) changed.push(path)
      continue
    }
    const divergence = { path, file: file.get(path), cluster: cluster.get(path) }
    if (!hasFileChanged(path, before ?? new Map(), after)) {
      if (clusterChanges.has(path)) drift.push(divergence)
    } else if (before && clusterChanges.has(path) && !onlyCorrectsMetrics(path)) conflicts.push(divergence)
    else if (before || !dropsAutomation(divergence)) changed.push(path)
    else if (sameJson(findRollout(divergence.file)?.weights, findRollout(divergence.cluster)?.weights))
      drift.push(divergence)
    else conflicts.push(divergence)
  }
  return { changed, drift, conflicts }
}

function dropsAutomation({ file, cluster }: Divergence): boolean {
  if (findRollout(cluster)?.waitingSteps?.stopIf && !findRollout(file)?.waitingSteps?.stopIf) return true
  const parts = ['schedule', 'waitingSteps', 'guards', 'bandit'] as const
  return parts.some((name) => findRollout(cluster)?.[name] && !findRollout(file)?.[name])
}

function findRollout(setting: unknown): Rollout | undefined {
  return isObject(setting) ? (setting.rollout as Rollout | undefined) : undefined
}

/** Returns `target` with these settings from `source`. Removes an environment along with its last setting. */
export function takeSettings<Target extends object>(target: Target, source: object, paths: readonly string[]): Target {
  const parts = splitIntoParts(source)
  const taken = paths
    .flatMap((path) =>
      parsePartPath(path).name === 'enabled' ? [path, path.replace(/enabled$/, 'switchSchedule')] : path,
    )
    .reduce((result, path) => withPart(result, path, parts.get(path)), target)
  const touched = new Set(paths.map((path) => parsePartPath(path).environment))
  const environments = Object.entries(readEnvironmentSettings(taken)).filter(
    ([name, own]) =>
      !touched.has(name) || Object.keys(own).length > 0 || Object.hasOwn(readEnvironmentSettings(source), name),
  )
  return withPart(taken, 'environments', environments.length > 0 ? Object.fromEntries(environments) : undefined)
}

/** A switch and its schedule are one setting, because either can overrule the other. */
function listSettings(definition: object): ReadonlyMap<string, unknown> {
  const parts = splitIntoParts(definition)
  const settings = new Map(parts)
  for (const [path, value] of parts) {
    const { environment = defaultEnvironment, name } = parsePartPath(path)
    const owner =
      name === 'switchSchedule' ? 'enabled' : /^rollout_?percentage$/i.test(name) ? 'fallthrough' : undefined
    if (owner !== undefined || value === undefined || name === '$schema') settings.delete(path)
    if (owner === undefined || value === undefined) continue
    const ownerPath = toPartPath(environment, owner)
    settings.set(ownerPath, withoutUndefined({ [owner]: parts.get(ownerPath), [name]: value }))
  }
  return settings
}

/** Leaves out what is no decision: implied hashes and salts, the order of users, and the progress of a rollout. */
function* listComparable(definition: Definition): Steps<ReadonlyMap<string, unknown>> {
  const explicit = 'variations' in definition ? withSalt(withNamedAlgorithms(definition), definition.key) : definition
  const settings = new Map(listSettings(explicit))
  for (const [path, value] of settings) {
    const { environment, name } = parsePartPath(path)
    const hidesInherited = environment !== undefined && name in definition
    const isEmpty = typeof value === 'object' && (Array.isArray(value) ? value : Object.keys(value ?? {})).length === 0
    if (isEmpty && !hidesInherited) settings.delete(path)
    else if (name === 'fallthrough' && findRollout(value))
      settings.set(path, { rollout: withoutProgress(findRollout(value) as Rollout) })
    else if (name === 'included' || name === 'excluded') settings.set(path, yield* sortInSteps(value as string[]))
  }
  return settings
}
