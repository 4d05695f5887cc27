import { withoutStepTimes } from '../../authoring/releases/progress.ts'
import type { Now } from '../../base/clock.ts'
import { undoWithoutApprovalMs } from '../../base/limits.ts'
import { stampToWallMs } from '../../base/register.ts'
import type { FlagDefinition } from '../../evaluation/model/model.ts'
import { sameJson } from '../../evaluation/model/values/same-json.ts'
import type { Ruleset } from '../../evaluation/ruleset/ruleset.ts'
import type { Actor, LogEntry } from '../audit-log/log-entry.ts'
import type { ResourceChange } from '../model/resource-change.ts'
import type { WritePolicies } from '../writes/policies.ts'
import { affects, collectSettings, segmentsBehind } from '../writes/protected-effects.ts'

export interface RecentUndoDeps {
  readonly policies: WritePolicies
  readonly ruleset: Pick<Ruleset, 'segment'>
  readonly now: () => Now
}

/**
 * True if the author is undoing their own recent change that needed no approval, such as an accidental switch-off. That
 * only returns protected and frozen environments to what they served minutes ago, provided that nothing else has
 * changed.
 */
export function isRecentUndo(
  { policies, ruleset, now }: RecentUndoDeps,
  { kind, namespace, key, actor, approval, version, after }: LogEntry,
  before: object | null,
  change: ResourceChange,
  author: Pick<Actor, 'id'>,
): boolean {
  // An emergency during a freeze is part of the entry, but needs no approval by another person.
  const isAffected = ({ environment }: { readonly environment: string }) =>
    affects({ kind: 'flag', namespace, key, before, after: after as object | null }, environment, () => false, [
      environment,
    ])
  const restrictions = policies.restrictions(namespace)
  const protections = restrictions.filter(({ approvals }) => approvals !== undefined)
  const isFree = approval === undefined || ('because' in approval && !protections.some(isAffected))
  const isOwn = kind === 'flag' && actor.id === author.id && isFree
  if (!isOwn || now().wallMs - stampToWallMs(version) > undoWithoutApprovalMs) return false
  if (!before || !after || !change.before || !change.after) return false
  // A frozen environment keeps what it served at the beginning.
  if (restrictions.some(({ from }) => from !== undefined && stampToWallMs(version) < Date.parse(from))) return false
  const names = restrictions.map(({ environment }) => environment)
  const isSame = (one: unknown, other: unknown) =>
    names.every((name) =>
      sameJson(
        collectSettings(withoutStepTimes(one as FlagDefinition), name),
        collectSettings(withoutStepTimes(other as FlagDefinition), name),
      ),
    )
  // While no active flag uses a segment, it can change without approval.
  const segments = segmentsBehind([change], ruleset).map((segment) => segment.slice(segment.lastIndexOf('|') + 1))
  return isSame(after, change.before) && isSame(before, change.after) && segments.every((one) => one < version)
}
