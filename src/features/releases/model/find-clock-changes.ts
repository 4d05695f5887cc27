import { rolloutOf } from '../../../authoring/edits/keep-hashes.ts'
import { findBlocker } from '../../../authoring/releases/find-blocker.ts'
import { findRelease } from '../../../authoring/releases/plan.ts'
import { isSuspended, resume, suspend } from '../../../authoring/releases/states.ts'
import { listFlagEnvironments, patchIn } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { rolloutIn, servedIn } from '../../../evaluation/model/served.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import type { FlagChange } from './guard-stop.ts'
import type { WaitingRelease } from './waiting-releases.ts'

/** Most guards are blind until their first matching event, so a release only stops shortly before its next step. */
const blindLeadMs = 5 * 60_000

/** By the list of a namespace, which stays the same while its flags do. */
const candidates = new WeakMap<readonly Flag[], readonly Flag[]>()

/** Suspends and resumes releases when no write does: for scheduled switches, blockers and blind guards. */
export function* findClockChanges(
  ruleset: Pick<Ruleset, 'flag' | 'flags' | 'namespaces'>,
  waiting: readonly WaitingRelease[],
  nowMs: number,
): Iterable<FlagChange> {
  const lists = ruleset.namespaces().map((namespace) => ruleset.flags(namespace))
  for (const flag of lists.flatMap((flags) => candidates.getOrInsertComputed(flags, () => flags.filter(hasClock))))
    for (const environment of listFlagEnvironments(flag)) {
      const rollout = rolloutIn(flag, environment)
      const release = findRelease(rollout)
      if (!rollout || !release?.dates || !servedIn(flag, environment, nowMs).enabled) continue
      const blind = waiting.find(
        (one) =>
          one.flag.namespace === flag.namespace &&
          one.flag.key === flag.key &&
          one.environment === environment &&
          one.dueMs <= nowMs + blindLeadMs,
      )
      const blocker = findBlocker(flag, environment, nowMs, ruleset.flag) ?? blind?.lacks[0]
      if (isSuspended(release, nowMs) === (blocker !== undefined)) continue
      const next = blocker ? suspend(rollout, release, nowMs) : resume(rollout, release, nowMs, nowMs)
      if (next === rollout) continue
      const { namespace, key, version } = flag
      const patch = patchIn(environment, { fallthrough: { rollout: { schedule: [], ...next } } })
      const reason = blocker ? `The release waits for ${blocker}.` : 'The release continues.'
      yield { namespace, key, version, patch, reason }
    }
}

function hasClock(flag: Flag): boolean {
  return [flag, ...Object.values(flag.environments ?? {})].some(
    ({ fallthrough }) => findRelease(rolloutOf(fallthrough))?.dates,
  )
}
