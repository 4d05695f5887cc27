import { coverageWarnings } from '../../authoring/warnings/coverage-warnings.ts'
import { idleStepWarnings } from '../../authoring/warnings/idle-step-warnings.ts'
import { scheduleWarnings } from '../../authoring/warnings/schedule-warnings.ts'
import { splitWarnings } from '../../authoring/warnings/split-warnings.ts'
import { findNewWarnings } from '../../authoring/warnings/warning.ts'
import { lintFlag, lintSegment, overlayChanges, type Warning } from '../../authoring/warnings/warnings.ts'
import { warningsOfCodeMax } from '../../base/limits.ts'
import type { Steps, YieldEvery } from '../../base/pauses/steps.ts'
import type { Existing } from '../../evaluation/compile/check/check-references.ts'
import type { DefinitionSource, OtherFlags } from '../../evaluation/model/dependents.ts'
import type { FlagDefinition, SegmentDefinition } from '../../evaluation/model/model.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Permissions } from '../audit-log/permissions.ts'
import { brokenByAll, placed } from '../model/broken-dependents.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import { previewResult, resourceId, untouched } from '../writes/pending-write.ts'
import { turnOffWarnings } from './turn-off-warnings.ts'

/** Returns warnings about a resource, and about its change from the former one. */
export type Warn<T> = (resource: T, permissions: Permissions, former?: T) => readonly Warning[]

/** Returns warnings about a flag that depend on the clients. `result` has the flags and segments after the write. */
export type WarnOfClients = (
  flag: FlagDefinition,
  permissions: Permissions,
  result: Existing,
  former?: FlagDefinition,
) => readonly Warning[]

/** The flags and segments around a write, which can be stored already. */
export interface Surroundings {
  readonly changes: readonly ResourceChange[]
  readonly stored: DefinitionSource
  readonly before: Existing
  readonly after: Existing
}

/** Returns warnings about the flags and applications that a write affects without changing them. */
export type WarnOfDependents = (write: Surroundings, permissions: Permissions) => Steps<readonly Warning[]>

/** Returns the warnings that a write of one resource causes. */
export type WarnOfWrite<T> = (
  written: { readonly value: T; readonly former?: T | undefined },
  permissions: Permissions,
) => Promise<readonly Warning[]>

/** The warnings of all writes, drafts and proposals. */
export interface WarningCollector {
  /** Returns all warnings of a draft, including those that the stored flag has too. */
  readonly ofDraft: WarnOfWrite<FlagDefinition>
  readonly ofFlag: WarnOfWrite<FlagDefinition>
  readonly ofSegment: WarnOfWrite<SegmentDefinition>
  /** Returns only the warnings about flags and applications that depend on the changed flags and segments. */
  ofDependents(changes: readonly ResourceChange[], permissions: Permissions): Promise<readonly Warning[]>
  /**
   * Returns the warnings that the changed flags and segments did not have. Paths start with the key, as in
   * `flags.KEY.fallthrough`. The changes can be stored already.
   */
  ofChanges(changes: readonly ResourceChange[], permissions: Permissions): Promise<readonly Warning[]>
}

/** Changes in one write for which the node searches the flags that require a flag. */
const searchesMax = 100

export interface WarningCollectorDeps {
  readonly ruleset: Ruleset
  readonly wallMs: () => number
  readonly yieldEvery: YieldEvery
  readonly ofFeatures: readonly Warn<FlagDefinition>[]
  readonly ofClients: WarnOfClients
  readonly ofUnwritten: WarnOfDependents
}

export function createWarningCollector({
  ruleset,
  wallMs,
  yieldEvery,
  ofFeatures,
  ofClients,
  ofUnwritten,
}: WarningCollectorDeps): WarningCollector {
  const ofOne = (
    flag: FlagDefinition,
    permissions: Permissions,
    others: OtherFlags,
    result: Existing,
    former?: FlagDefinition,
  ) => [
    ...lintFlag(flag, permissions.others(others)),
    ...scheduleWarnings(flag, wallMs()),
    ...ofClients(flag, permissions, result, former),
  ]

  const ofRollouts: Warn<FlagDefinition> = (flag, permissions, former) => [
    ...ofFeatures.flatMap((warn) => warn(flag, permissions, former)),
    ...(former ? coverageWarnings(permissions.flag(former), permissions.flag(flag)) : []),
    ...(former ? idleStepWarnings(permissions.flag(former), permissions.flag(flag), wallMs()) : []),
    ...(former ? splitWarnings(permissions.flag(former), permissions.flag(flag), wallMs()) : []),
  ]

  const ofTurnOff: Warn<FlagDefinition> = (flag, permissions, former) =>
    former ? turnOffWarnings(ruleset, permissions, { before: former, after: flag }) : []

  function* steps(changes: readonly ResourceChange[], permissions: Permissions): Steps<readonly Warning[]> {
    const found = [...brokenByAll(ruleset, changes, permissions)]
    const written = new Map<string, ReadonlyMap<string, FlagDefinition | null>>()
    const ofChange = (after: FlagDefinition, before: FlagDefinition) => [
      ...ofRollouts(after, permissions, before),
      // Each search for dependents reads all flags.
      ...(changes.length > searchesMax
        ? []
        : turnOffWarnings(ruleset, permissions, { before, after }, written.get(after.namespace))),
    ]
    yield
    const write = findSurroundings(ruleset, changes)
    yield
    const others = new Map<string, OtherFlags>()
    for (const [name, own = []] of Object.entries(Object.groupBy(changes, ({ namespace }) => namespace))) {
      const flags = own.flatMap(({ kind, key, after }) => (kind === 'flag' ? [[key, after] as const] : []))
      const byKey = new Map(flags as [string, FlagDefinition | null][])
      written.set(name, byKey)
      yield
      others.set(name, overlayChanges(ruleset.others(name), byKey))
    }
    for (const { kind, namespace, key, before, after } of changes) {
      if (after === null) continue
      yield
      const around = others.get(namespace) ?? ruleset.others(namespace)
      const warn = (definition: object, existing: Existing) =>
        kind === 'flag'
          ? ofOne(
              permissions.flag(definition as FlagDefinition),
              permissions,
              around,
              existing,
              (before ?? undefined) as FlagDefinition | undefined,
            )
          : lintSegment(definition as SegmentDefinition)
      if (kind === 'flag' && before)
        found.push(...placed('flags', key, ofChange(after as FlagDefinition, before as FlagDefinition)))
      found.push(
        ...placed(
          `${kind}s`,
          key,
          findNewWarnings(warn(after, write.after), () => (before ? warn(before, write.before) : [])),
        ),
      )
    }
    return [...found, ...(yield* ofUnwritten(write, permissions))]
  }

  const ownOfFlag: Warn<FlagDefinition> = (flag, permissions, former) => [
    ...ofOne(flag, permissions, ruleset.others(flag.namespace), ruleset, former),
    ...ofRollouts(flag, permissions, former),
    ...ofTurnOff(flag, permissions, former),
  ]

  const ofDependents: WarningCollector['ofDependents'] = (changes, permissions) =>
    yieldEvery(ofUnwritten(findSurroundings(ruleset, changes), permissions))

  function withDependents<T extends FlagDefinition | SegmentDefinition>(
    kind: ResourceChange['kind'],
    warn: Warn<T>,
  ): WarnOfWrite<T> {
    return async ({ value, former }, permissions) => {
      const { namespace, key } = value
      const own = warn(permissions.flag(value), permissions, former)
      return [
        ...own,
        ...(await ofDependents([{ kind, namespace, key, before: former ?? null, after: value }], permissions)),
      ]
    }
  }

  return {
    ofDraft: withDependents('flag', ownOfFlag),
    ofFlag: withDependents('flag', onlyNew(ownOfFlag)),
    ofSegment: withDependents('segment', onlyNew(lintSegment)),
    ofDependents,
    ofChanges: (changes, permissions) => yieldEvery(steps(changes, permissions)),
  }
}

function onlyNew<T extends object>(warn: Warn<T>): Warn<T> {
  return (resource, permissions, former) =>
    findNewWarnings(warn(resource, permissions, former), () =>
      former ? warn(permissions.flag(former), permissions) : [],
    )
}

function findSurroundings(ruleset: Ruleset, changes: readonly ResourceChange[]): Surroundings {
  const others = untouched(ruleset, new Set(changes.map(resourceId)))
  const reverse = changes.flatMap((change) => (change.before ? { ...change, after: change.before } : []))
  return {
    changes,
    stored: ruleset,
    before: previewResult({ changes: reverse, others }),
    after: previewResult({ changes, others }),
  }
}

/** Keeps the first few warnings of each kind and counts the rest, so that harmless ones cannot bury a serious one. */
export function shownWarnings(warnings: readonly Warning[]): readonly Warning[] {
  const counts = new Map<string, number>()
  const shown = warnings.filter(({ code }) => {
    const count = (counts.get(code) ?? 0) + 1
    counts.set(code, count)
    return count <= warningsOfCodeMax
  })
  const others = warnings.length - shown.length
  if (others === 0) return shown
  const message = `${others} more warnings of the same kinds are left out`
  return [...shown, { code: 'WARNINGS_LEFT_OUT', path: '', message }]
}
