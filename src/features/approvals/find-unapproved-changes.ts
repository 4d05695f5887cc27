import { isObject } from '../../base/is-object.ts'
import { nodeTime } from '../../base/node-time.ts'
import type { Steps } from '../../base/pauses/steps.ts'
import type { LogEntry } from '../../catalog/audit-log/log-entry.ts'
import type { ResourceChange } from '../../catalog/model/resource-change.ts'
import { findWholeKey } from '../../catalog/model/segment-parts.ts'
import type { Catalog } from '../../catalog/ports.ts'
import { affects, onlyPauses, segmentsUsedBy } from '../../catalog/writes/protected-effects.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { extractStamp } from '../../evaluation/model/version-order.ts'
import type { AppliedChange } from '../../evaluation/ruleset/ruleset.ts'
import type { UnseenMerge } from './find-unseen-merges.ts'

/** A flag that is serving an unapproved change. */
export interface UnapprovedChange extends UnseenMerge {
  /** The changed segment, if the change is not that of the flag. */
  readonly segment?: string
}

export interface UnapprovedChangesDeps extends Pick<Catalog, 'log' | 'policies' | 'ruleset'> {
  /** Id of this node. */
  readonly nodeId: string
}

/** The time from which nodes reject changes of an environment. */
interface Rule {
  readonly environment: string
  readonly sinceMs: number
}

type Resource = Pick<ResourceChange, 'kind' | 'namespace' | 'key'>
type Place = Pick<UnseenMerge, 'namespace' | 'environment'>

/** A write without approval that affects an environment, for a segment only if the environment uses it. */
interface Unapproved {
  readonly version: string
  /** False for this node's own writes, and if the resource has later ones. */
  readonly hasJustArrived: boolean
}

/** Milliseconds after which connected nodes have certainly received a write. */
const arrivedMs = 10_000
/** Log entries to search for one flag or segment. */
const searchedEntriesMax = 10

/**
 * Finds the flags and segments that a partitioned node changed in an environment that was already frozen or protected.
 * The node did not know about the restriction, or that the environment uses the segment. Rejecting such a change
 * afterward would make nodes diverge. Yields after each flag, because reading thousands of definitions takes seconds.
 */
export function* findUnapprovedChanges(
  deps: UnapprovedChangesDeps,
  { namespaces }: Pick<AppliedChange, 'namespaces'>,
): Steps<readonly UnapprovedChange[]> {
  const found: UnapprovedChange[] = []
  for (const [namespace, { flags, segments }] of namespaces) {
    const rules = listRules(deps, namespace)
    if (rules.length === 0) continue
    for (const [key, version] of flags) {
      yield
      for (const [environment] of yield* findUnapprovedWrites(deps, { kind: 'flag', namespace, key }, version, rules))
        found.push({ namespace, key, environment })
    }
    const changed = new Map<string, Map<string, Unapproved>>()
    for (const [key, version] of segments) {
      yield
      for (const [environment, write] of yield* findUnapprovedWrites(
        deps,
        { kind: 'segment', namespace, key },
        version,
        rules,
      ))
        changed.set(environment, (changed.get(environment) ?? new Map<string, Unapproved>()).set(key, write))
    }
    for (const [environment, writes] of changed)
      found.push(...(yield* servedSegments(deps, { namespace, environment }, writes)))
  }
  return found
}

function listRules({ policies }: UnapprovedChangesDeps, namespace: string): readonly Rule[] {
  return policies.restrictions(namespace).map(({ environment, createdAt, from = createdAt }) => {
    return { environment, sinceMs: Math.max(Date.parse(from), Date.parse(createdAt)) }
  })
}

/** Returns the newest unapproved write of a separated node by environment. Reads one log entry for connected nodes. */
function* findUnapprovedWrites(
  { log, nodeId }: UnapprovedChangesDeps,
  { kind, namespace, key }: Resource,
  version: string | null,
  rules: readonly Rule[],
): Steps<ReadonlyMap<string, Unapproved>> {
  const found = new Map<string, Unapproved>()
  const [newest] = log.history(namespace, kind, key, 1)
  // A new node receives the log after the flags.
  if (!newest || isPermitted(newest) || (version && newest.version !== extractStamp(version))) return found
  const atMs = Date.parse(newest.at)
  // A node that was connected knew of older rules.
  const isUnaware = ({ sinceMs }: Rule) =>
    sinceMs < atMs && (atMs - sinceMs < arrivedMs || nodeTime.wallMs() - atMs > arrivedMs)
  const unknown = rules.filter(isUnaware)
  if (unknown.length === 0) return found
  // The writes of a separated node arrive together, and its last one can be harmless.
  for (const entry of log.history(namespace, kind, key, searchedEntriesMax)) {
    const open = unknown.filter(({ environment, sinceMs }) => !found.has(environment) && sinceMs < Date.parse(entry.at))
    if (open.length === 0 || entry.node !== newest.node || isPermitted(entry)) break
    const change = { kind, namespace, key, ...(yield* log.readDefinitions(entry)) } as ResourceChange
    // The log does not say whether a switch-off was requested, so any counts as permitted.
    for (const { environment } of open)
      if (
        affects(change, environment, () => true, [environment], Date.parse(entry.at)) &&
        !onlyPauses(change, environment, Date.parse(entry.at))
      )
        found.set(environment, {
          version: entry.version,
          hasJustArrived: entry.id === newest.id && entry.node !== nodeId,
        })
  }
  return found
}

/** Returns each changed segment that an environment serves without approval, with the first flag that uses it. */
function* servedSegments(
  deps: UnapprovedChangesDeps,
  { namespace, environment }: Place,
  writes: ReadonlyMap<string, Unapproved>,
): Steps<readonly UnapprovedChange[]> {
  const { ruleset, log, nodeId } = deps
  const found = new Map<string, UnapprovedChange>()
  const usedBy = (flag: unknown) =>
    segmentsUsedBy(ruleset, isObject(flag) ? [flag as unknown as FlagDefinition] : [], namespace, environment)
  for (const flag of ruleset.flags(namespace)) {
    yield
    for (const key of usedBy(flag)) {
      const write = writes.get(key)
      const segment = write && findWholeKey(key, (one) => ruleset.segment(namespace, one))
      if (!write || !segment || found.has(segment)) continue
      const history = log.history(namespace, 'flag', flag.key, searchedEntriesMax)
      const unused = history.findIndex(({ after }) => !usedBy(after).has(key))
      const firstUse = (unused < 0 ? history : history.slice(0, unused)).at(-1)
      // Approvers see the segments that come into use, unless their node did not have the change yet.
      const isLater = firstUse && isPermitted(firstUse) && firstUse.version > write.version
      const isSeen = isLater && !(firstUse.node === nodeId && write.hasJustArrived)
      if (!isSeen) found.set(segment, { namespace, key: flag.key, environment, segment })
    }
  }
  return [...found.values()]
}

/**
 * Authors can undo their recent changes without approval. Guards and bandits continue during a freeze. Earlier releases
 * store an approval without people for a proposal that needed none.
 */
function isPermitted({ approval, change, actor }: LogEntry): boolean {
  const isApproved = approval !== undefined && !('by' in approval && approval.by.length === 0)
  return isApproved || change === 'rolledBack' || ['guard', 'bandit', 'release'].includes(actor.id)
}
