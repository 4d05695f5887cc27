import { FlagsError } from '../../base/errors.ts'
import { isObject } from '../../base/is-object.ts'
import { pastReferencesMax } from '../../base/limits.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import { recentDeletionMs, stampToWallMs } from '../../base/register.ts'
import { allNamespaces, partName, resourceKey } from '../../base/register-keys.ts'
import { noStamp } from '../../crdt/stamp.ts'
import { collectReferences } from '../../evaluation/model/dependents.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import { extractStamp } from '../../evaluation/model/version-order.ts'
import { digestUnchanged, type Generation } from '../../evaluation/ruleset/registers.ts'
import { createRuleset, type RegisterValue, type Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Collection } from '../../replica/ports.ts'
import type { ResourceModel, Stored } from '../model/resource-model.ts'
import type { ChangeLog } from './change-log.ts'
import type { LogEntry } from './log-entry.ts'
import { findOverruledSteps } from './log-entry.ts'
import { overridingStops } from './past-stops.ts'

export interface PastDeps<F extends FlagDefinition & Stored, S extends SegmentDefinition & Stored> {
  readonly flags: ResourceModel<FlagDefinition, F>
  readonly segments: ResourceModel<SegmentDefinition, S>
  readonly log: Pick<ChangeLog, 'history' | 'readEntries' | 'definitionBefore' | 'completeSinceMs' | 'environments'>
  /** The current flags and segments. */
  readonly ruleset: Pick<Ruleset, 'namespaces' | 'startingOff'>
  readonly collection: Pick<Collection, 'get'>
}

export interface PastQuestion {
  readonly namespace: string
  /** Key of the flag. */
  readonly key: string
  /** Wall clock ms. */
  readonly atMs: number
}

/**
 * Returns a ruleset with the state of a flag and its references at a given time. Changes count from the wall clock of
 * their author's node; other nodes received them some milliseconds later. Throws NOT_FOUND if the audit log does not
 * reach back far enough, and LIMIT_EXCEEDED for more than `pastReferencesMax` references.
 */
export function* rulesetAt<F extends FlagDefinition & Stored, S extends SegmentDefinition & Stored>(
  deps: PastDeps<F, S>,
  { namespace, key, atMs }: PastQuestion,
): Steps<Ruleset> {
  const past = createRuleset()
  past.apply(environmentsAt(deps, namespace, atMs))
  const reached = new Map([[`flag ${key}`, { kind: 'flag', name: key }]])

  function note(kind: 'flag' | 'segment', names: Iterable<string>): void {
    for (const name of names) if (!reached.has(`${kind} ${name}`)) reached.set(`${kind} ${name}`, { kind, name })
  }

  // The iteration includes entries that it adds to the map.
  for (const { kind, name } of reached.values()) {
    const question = { namespace, key: name, atMs }
    const steps = kind === 'flag' ? registersAt(deps.flags, deps, question) : registersAt(deps.segments, deps, question)
    past.apply(yield* steps)
    const definition = kind === 'flag' ? past.flag(namespace, name) : past.segment(namespace, name)
    const { flags = [], segments = [] } = definition ? collectReferences(definition) : {}
    note('flag', flags)
    note('segment', segments)
    if (reached.size > pastReferencesMax) {
      throw new FlagsError('LIMIT_EXCEEDED', `"${key}" depends on more than ${pastReferencesMax} flags and segments.`)
    }
    yield
  }
  return past
}

/** Returns the registers of the created environments of that time, in which flags without a switch were off. */
export function environmentsAt(
  { log, ruleset, collection }: Pick<PastDeps<never, never>, 'log' | 'ruleset' | 'collection'>,
  namespace: string,
  atMs: number,
): readonly RegisterValue[] {
  return [namespace, allNamespaces].flatMap((home) => {
    const logged = [...log.environments()].flatMap((one) => (one.namespace === home ? one.key : []))
    return [...new Set([...ruleset.startingOff(home), ...logged])].flatMap((name) => {
      const key = `environment|${home}|${name}`
      const next = log.history(home, 'environment', name).findLast(({ at }) => Date.parse(at) > atMs)
      const existed = next ? next.before !== null : collection.get(key)?.value
      // The ruleset reads only whether the register has a value.
      return existed ? { key, stamp: noStamp, value: new Uint8Array() } : []
    })
  })
}

/**
 * Returns the earlier registers of one flag or segment. Registers without later changes keep their value. For the
 * others, the log has the last write before the given time. If that entry has expired, the first remaining entry has
 * the value. Yields after each entry. Throws NOT_FOUND if the state is uncertain.
 */
export function* registersAt<D, T extends D & Stored>(
  model: ResourceModel<D, T>,
  { log, collection }: Pick<PastDeps<never, never>, 'log' | 'collection'>,
  { namespace, key, atMs }: PastQuestion,
): Generator<undefined, Iterable<RegisterValue>> {
  const prefix = resourceKey(model.kind, namespace, key)
  // Read this before the first pause, because the history will not include later writes.
  const stored = model.get(namespace, key)
  const current = new Map((stored ? model.registerKeys(stored) : []).map((name) => [name, collection.get(name)]))
  const generation = model.generation(namespace, key)
  const history: LogEntry[] = []
  for (const entry of log.readEntries(namespace, model.kind, key)) {
    history.push(entry)
    yield
  }
  const isLater = ({ at }: LogEntry) => Date.parse(at) > atMs
  const overruled = findOverruledSteps(history)
  const then = history.filter((entry) => !isLater(entry) && !overruled.has(entry))
  const since = history.filter(isLater)
  const isComplete = log.completeSinceMs() <= atMs
  const isUnchanged = since.length === 0 && (isComplete || (stored && Date.parse(stored.updatedAt) <= atMs))
  const registers = new Map<string, RegisterValue>()
  if (then.length === 0 && !isUnchanged) {
    const [first] = since
    if (isFirstLife(first, atMs, isComplete)) return []
    const before = first?.before && (isComplete || stampToWallMs(first.before) <= atMs) && log.definitionBefore(first)
    if (!first || !isObject(before)) throw notRemembered(model.kind, key, first)
    for (const register of replacedBy(model, first, before)) registers.set(register.key, register)
  }

  // The newest entry of each register decides.
  for (const entry of then.toReversed()) {
    const named = entry.registers.map((name) => (name === model.kind ? prefix : `${prefix}|${name}`))
    const isFirst = entry === then[0]
    if (!isFirst && named.every((name) => registers.has(name))) continue
    const written = writtenBy(model, { entry, named, history })
    for (const name of isFirst ? [...named, ...written.keys()] : named)
      registers.getOrInsert(name, { key: name, stamp: entry.version, value: written.get(name) ?? null })
    yield
  }
  const changed = new Set(since.flatMap((entry) => entry.registers))
  for (const name of new Set([...registers.keys(), ...current.keys()])) {
    const record = current.get(name) ?? collection.get(name)
    if (record && !changed.has(name.slice(prefix.length + 1) || model.kind)) registers.set(name, record)
  }
  return [...registers.values(), ...overridingStops({ namespace, key, registers, since, current: generation })]
}

/** Returns the registers of the definition that an entry has replaced. */
function replacedBy<D, T extends D & Stored>(
  model: ResourceModel<D, T>,
  { namespace, key, before, life }: LogEntry,
  definition: Record<string, unknown>,
): readonly RegisterValue[] {
  const { birth = '', ended = '', parts = {} } = life ?? {}
  return model
    .split(parseLoggedDefinition<D>({ namespace, key }, definition), { birth, ended })
    .map((register) => ({ ...register, stamp: parts[partName(register.key)] ?? extractStamp(before ?? '') }))
}

/** Anyone with the mesh key could forge an entry of any shape. */
function parseLoggedDefinition<D>(
  { namespace, key }: Pick<LogEntry, 'namespace' | 'key'>,
  logged: Record<string, unknown>,
): D {
  return {
    ...logged,
    namespace,
    key,
    environments: isObject(logged.environments) ? logged.environments : undefined,
  } as D
}

/** True if the resource did not exist before its first change after the given time. */
function isFirstLife(first: LogEntry | undefined, atMs: number, isComplete: boolean): boolean {
  if (first?.before !== null) return false
  if (isComplete) return true
  // By the time of a much later creation, its node may have forgotten an intervening deletion.
  const remembersDeletions = Date.parse(first.at) - atMs < recentDeletionMs
  return remembersDeletions && first.life !== undefined && stampToWallMs(first.life.ended) <= atMs
}

function notRemembered(kind: string, key: string, oldest: LogEntry | undefined): FlagsError {
  const known = oldest ? `starts with a change on ${oldest.at}` : 'has no change'
  const message = `The audit log does not go back far enough for the ${kind} "${key}": it ${known} of this ${kind}.`
  return new FlagsError('NOT_FOUND', message)
}

/** Returns the registers of a resource, by key, as the author of a change had them. */
function writtenBy<D, T extends D & Stored>(
  model: ResourceModel<D, T>,
  { entry, named, history }: { readonly entry: LogEntry; readonly named: string[]; readonly history: LogEntry[] },
): ReadonlyMap<string, Uint8Array | null> {
  const { after, actor } = entry
  if (!isObject(after)) return new Map()
  const definition = parseLoggedDefinition<D>(entry, after)
  const life = entry.life ?? findGeneration(entry, history)
  const left = new Set(model.split(definition, life).map((register) => register.key))
  const others = digestUnchanged(
    life,
    new Map(named.map((name) => [partName(name), left.has(name) ? definition : null])),
  )
  const authorship = { ...life, by: actor.name, ...(others !== undefined && { others }) }
  return new Map(model.split(definition, authorship).map((register) => [register.key, register.value]))
}

/** Returns the life of a change. Entries of version 0.1.0 do not store it. `history` is oldest first. */
function findGeneration(entry: LogEntry, history: readonly LogEntry[]): Generation {
  const isCreation = ({ before, after }: LogEntry) => before === null && after !== null
  const creation = isCreation(entry) ? entry : history.findLast((one) => isCreation(one) && one.version <= entry.saw)
  const birth = creation?.version ?? ''
  const ended = history.findLast(({ after, version }) => after === null && version < birth)?.version ?? ''
  return { birth: creation === entry ? '' : birth, ended }
}
