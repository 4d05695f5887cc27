import { findBlocker } from '../../../authoring/releases/find-blocker.ts'
import { isSuspended, resume, suspend } from '../../../authoring/releases/states.ts'
import { resolveDefaultResult } from '../../../evaluation/model/served.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import { changeRollout, listClockReleases } from './clock-releases.ts'
import type { FlagChange } from './guard-stop.ts'
import type { WaitingRelease } from './waiting-releases.ts'

/** Most guards are blind until their first matching event, so a release only stops shortly before its next step. */
const blindLeadMs = 5 * 60_000

/** Suspends and resumes releases when no write does: for scheduled switches, blockers and blind guards. */
export function* findClockChanges(
  ruleset: Pick<Ruleset, 'flag' | 'flags' | 'namespaces'>,
  waiting: readonly WaitingRelease[],
  nowMs: number,
  hasCaughtUp: boolean,
): Iterable<FlagChange> {
  for (const place of listClockReleases(ruleset)) {
    const { flag, environment, rollout, release } = place
    if (!resolveDefaultResult(flag, environment, nowMs).enabled) continue
    const blind = waiting.find(
      (one) =>
        one.flag.namespace === flag.namespace &&
        one.flag.key === flag.key &&
        one.environment === environment &&
        one.dueMs <= nowMs + blindLeadMs,
    )
    const blocker = findBlocker(flag, environment, nowMs, ruleset.flag) ?? blind?.lacks[0]
    if (isSuspended(release, nowMs) === (blocker !== undefined)) continue
    // Resuming from stale data would overwrite the peers' progress. An outage hold overwrites it either way.
    if (!blocker && !hasCaughtUp && !release.afterOutage) continue
    const next = blocker ? suspend(rollout, release, nowMs) : resume(rollout, release, nowMs, nowMs)
    if (next === rollout) continue
    const reason = blocker ? `The release waits for ${blocker}.` : 'The release continues.'
    yield changeRollout(place, next, reason)
  }
}
