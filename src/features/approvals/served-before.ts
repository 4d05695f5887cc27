import { withPart } from '../../authoring/edits/merge-edits.ts'
import { toPartPath } from '../../authoring/edits/parts.ts'
import { isObject } from '../../base/is-object.ts'
import type { ChangeLog } from '../../catalog/audit-log/change-log.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import { ChangeSummary } from '../../catalog/model/change-summary.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { withoutProvenance } from '../../catalog/model/resource-change.ts'
import { findWholeKey, joinParts } from '../../catalog/model/segment-parts.ts'
import {
  canBeEnabled,
  type Definitions,
  findUsedSegments,
  listNestedSegments,
} from '../../catalog/writes/protected-effects.ts'
import { defaultEnvironment, getEffectiveSettings, pickTargeting } from '../../evaluation/model/effective-settings.ts'
import type { FlagDefinition, Segment, SegmentDefinition } from '../../evaluation/model/model.ts'
import { collectFlagReferences, findReachable } from '../../evaluation/model/references.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { ProposalStatus, ShownChange } from './ports.ts'

export interface ServedBeforeDeps {
  readonly ruleset: Definitions
  readonly log: Pick<ChangeLog, 'history' | 'definitionBefore'>
}

/** Log entries to search for the last version that was on. A proposal shows all settings if there is none. */
const searchedEntriesMax = 1_000

/** A version of a flag that an environment served. */
interface Served {
  readonly flag: FlagDefinition
  /** The version that replaced it. */
  readonly until: string
}

/**
 * Returns the changes of a proposal as approvers must see them: compared with what the protected environments served
 * before. Flags can change without approval while they are off, and segments while no active flag uses them. These
 * changes take effect with the proposal.
 */
export class ServedBefore {
  readonly #deps: ServedBeforeDeps
  readonly #proposal: ProposalStatus
  /** The last served versions of the flags that the proposal turns on. */
  readonly #served: Served[] = []

  constructor(deps: ServedBeforeDeps, proposal: ProposalStatus) {
    this.#deps = deps
    this.#proposal = proposal
  }

  changes(): readonly ShownChange[] {
    const { changes, segments } = this.#proposal
    const whole = new ChangeSummary(changes, this.#deps.ruleset.segment)
    // The flags first, because they tell when the segments were in use.
    const own = whole.list().map((one) => this.#flag(whole.withUsers(one)))
    if (segments.length === 0 && own.every(({ kind }) => kind === 'flag')) return own
    const unused = this.#unused()
    const shown = own.map((one) => {
      const isUnseen = one.kind === 'segment' && one.before !== null && unused(one.namespace, one.key)
      return isUnseen ? { ...one, saved: one.before, before: this.#segmentThen(one.namespace, one.key) } : one
    })
    return [...shown, ...this.#comingIntoUse(unused)]
  }

  /** Replaces the settings of a flag that is off by those that the environments served when it was on. */
  #flag(change: ResourceChange): ShownChange {
    const { kind, namespace, key } = change
    const [before, after] = [change.before, change.after] as (FlagDefinition | null)[]
    if (kind !== 'flag' || !before || !after) return change
    const names = this.#proposal.environments.filter((one) => one.namespace === namespace).map((one) => one.environment)
    const isDefault = (name: string) => Number(name === defaultEnvironment)
    // Other environments can inherit the settings of `default`.
    const ordered = names.toSorted((a, b) => isDefault(b) - isDefault(a)).filter((name) => canBeEnabled(after, name))
    const turnedOn = ordered.filter((name) => !canBeEnabled(before, name))
    if (turnedOn.length === 0) return change
    const history = this.#deps.log.history(namespace, 'flag', key, searchedEntriesMax)
    const found = turnedOn.map((name) => ({ name, served: lastServed(history, name) }))
    let shown = found.reduce((flag, { name, served }) => withServed(flag, name, served?.flag), before)
    const served = found.flatMap((one) => one.served ?? []).sort((a, b) => b.until.localeCompare(a.until))
    this.#served.push(...served)
    // All environments share the variations. They cannot change without approval while one of them serves the flag.
    if (turnedOn.length === ordered.length) shown = { ...shown, variations: served[0]?.flag.variations ?? {} }
    return { ...change, before: shown, saved: before }
  }

  /** Returns a function that returns whether no protected environment uses a segment. */
  #unused(): (namespace: string, key: string) => boolean {
    const used = new Set(
      this.#proposal.environments.flatMap(({ namespace, environment }) =>
        [...findUsedSegments(this.#deps.ruleset, namespace, environment)].map((key) => `${namespace}|${key}`),
      ),
    )
    return (namespace, key) => !used.has(`${namespace}|${key}`)
  }

  /** Returns the segments that come into use, if they have changed since they were in use. */
  #comingIntoUse(unused: (namespace: string, key: string) => boolean): readonly ShownChange[] {
    const { segment } = this.#deps.ruleset
    const found = new Map<string, ShownChange>()
    for (const version of this.#proposal.segments) {
      const [namespace = '', name = ''] = version.split('|')
      const key = findWholeKey(name, (one) => segment(namespace, one))
      const held = segment(namespace, key)
      if (!held || !unused(namespace, name) || found.has(`${namespace}|${key}`)) continue
      const after = withoutProvenance(joinParts(held as Segment, (one) => segment(namespace, one)))
      const before = this.#segmentThen(namespace, key)
      found.set(`${namespace}|${key}`, { kind: 'segment', namespace, key, before, saved: after, after })
    }
    return [...found.values()].filter(({ before, after }) => !sameJson(before, after))
  }

  /** Returns a segment when it was last in use. Without settings if that is unknown, so that all of them are new. */
  #segmentThen(namespace: string, key: string): object {
    const until = this.#served.find(({ flag }) => this.#refersTo(flag, namespace, key))?.until
    const read = (one: string) => (until === undefined ? undefined : this.#segmentAt(namespace, one, until))
    const then = read(key)
    return then ? withoutProvenance(joinParts(then as Segment, read)) : { key, namespace }
  }

  #refersTo(flag: FlagDefinition, namespace: string, segment: string): boolean {
    const names = this.#proposal.environments.map(({ environment }) => environment)
    const named = names.flatMap((name) => [
      ...collectFlagReferences(getEffectiveSettings(flag, name).targeting).segments.keys(),
    ])
    return findReachable(named, (key) => listNestedSegments(this.#deps.ruleset.segment(namespace, key))).has(segment)
  }

  /** Returns a segment before the write `version`, or undefined if the log no longer has it. */
  #segmentAt(namespace: string, key: string, version: string): SegmentDefinition | undefined {
    const held = this.#deps.ruleset.segment(namespace, key) as Segment | undefined
    if (held && held.version < version) return held
    const history = this.#deps.log.history(namespace, 'segment', key, searchedEntriesMax)
    const earlier = history.find((entry) => entry.version < version)
    const first = history.at(-1)
    const found = earlier ? earlier.after : first && this.#deps.log.definitionBefore(first)
    return isObject(found) ? ({ ...found, key, namespace } as unknown as SegmentDefinition) : undefined
  }
}

/** Finds the newest version that was on. `history` is newest first. */
function lastServed(history: readonly LogEntry[], environment: string): Served | undefined {
  const changes = history.filter(({ registers }) => registers.length > 0)
  const index = changes.findIndex(
    ({ after }) => isObject(after) && canBeEnabled(after as unknown as FlagDefinition, environment),
  )
  const entry = changes[index]
  return entry && { flag: entry.after as FlagDefinition, until: changes[index - 1]?.version ?? '' }
}

/** Returns the flag with the targeting that an environment served. Null is a setting that it did not have. */
function withServed(flag: FlagDefinition, environment: string, served: FlagDefinition | undefined): FlagDefinition {
  const then = served ? pickTargeting(getEffectiveSettings(served, environment).targeting) : {}
  const now = pickTargeting(getEffectiveSettings(flag, environment).targeting)
  const names = [...new Set([...Object.keys(then), ...Object.keys(now)])] as (keyof typeof then)[]
  return names
    .filter((name) => !sameJson(then[name], now[name]))
    .reduce((made, name) => withPart(made, toPartPath(environment, name), then[name] ?? null), flag)
}
