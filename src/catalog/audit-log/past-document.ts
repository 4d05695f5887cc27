import { FlagsError } from '../../base/errors.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { Flag, Segment } from '../../evaluation/model/model.ts'
import { createRuleset, type Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { ChangeLog } from './change-log.ts'
import { environmentsAt, type PastDeps, registersAt } from './past-ruleset.ts'

export interface PastDocumentDeps extends PastDeps<Flag, Segment> {
  readonly log: PastDeps<Flag, Segment>['log'] & Pick<ChangeLog, 'changedSince'>
  readonly ruleset: Pick<Ruleset, 'namespaces' | 'startingOff' | 'flags' | 'segments'>
}

/** Sorted by namespace and key. */
export interface Resources {
  readonly flags: readonly Flag[]
  readonly segments: readonly Segment[]
}

/** The keys of a namespace's changed flags and segments, including deleted ones. */
type Changed = Record<'flag' | 'segment', Set<string>>

/**
 * Returns the flags and segments of the namespaces, by default of all, at a given time (wall clock ms). Reads the
 * history only of those that have changed since. Throws NOT_FOUND if the audit log does not reach back far enough.
 */
export function* resourcesAt(deps: PastDocumentDeps, atMs: number, asked?: readonly string[]): Steps<Resources> {
  const sinceMs = deps.log.completeSinceMs()
  if (sinceMs > atMs) {
    const message = `The audit log begins on ${new Date(sinceMs).toISOString()}, so it cannot show flags from before then.`
    throw new FlagsError('NOT_FOUND', message)
  }
  const { log, ruleset } = deps
  // Take these lists before reading the log, so that the log covers every change in them.
  const current = new Map(
    (asked ?? ruleset.namespaces()).map((namespace) => {
      const resources = { flags: ruleset.flags(namespace), segments: ruleset.segments(namespace) }
      return [namespace, { ...resources, startingOff: ruleset.startingOff(namespace) }] as const
    }),
  )
  const changes = new Map<string, Changed>()
  const getChanges = (namespace: string) =>
    changes.getOrInsertComputed(namespace, () => ({ flag: new Set(), segment: new Set() }))
  for (const { namespace, kind, key } of log.changedSince(atMs + 1)) {
    if (kind === 'flag' || kind === 'segment') getChanges(namespace)[kind].add(key)
    yield
  }
  const all: Resources[] = []
  for (const namespace of asked ?? [...new Set([...current.keys(), ...changes.keys()])].sort()) {
    const { flags = [], segments = [], startingOff = [] } = current.get(namespace) ?? {}
    const changed = getChanges(namespace)
    const past = createRuleset()
    past.apply(environmentsAt(deps, namespace, atMs))
    // Created environments add settings to all flags.
    if (past.startingOff(namespace).join('|') !== startingOff.join('|'))
      for (const { key } of flags) changed.flag.add(key)
    for (const key of changed.flag) {
      past.apply(yield* registersAt(deps.flags, deps, { namespace, key, atMs }))
      // Validates the flag in this step.
      past.flag(namespace, key)
      yield
    }
    for (const key of changed.segment) past.apply(yield* registersAt(deps.segments, deps, { namespace, key, atMs }))
    yield
    all.push({
      flags: merged(flags, changed.flag, past.flags(namespace)),
      segments: merged(segments, changed.segment, past.segments(namespace)),
    })
  }
  return { flags: all.flatMap(({ flags }) => flags), segments: all.flatMap(({ segments }) => segments) }
}

function merged<T extends Flag | Segment>(
  current: readonly T[],
  changed: ReadonlySet<string>,
  past: readonly T[],
): T[] {
  return [...current.filter(({ key }) => !changed.has(key)), ...past].sort((a, b) => (a.key < b.key ? -1 : 1))
}
