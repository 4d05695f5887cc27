import { rolloutOf } from '../../../authoring/edits/keep-hashes.ts'
import { findRelease } from '../../../authoring/releases/plan.ts'
import { listFlagEnvironments, patchIn } from '../../../evaluation/model/effective-settings.ts'
import type { Flag, Release, Rollout } from '../../../evaluation/model/model.ts'
import { rolloutIn } from '../../../evaluation/model/served.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import type { FlagChange } from './guard-stop.ts'

/** A release whose steps follow the clock, in one environment. */
export interface ClockRelease {
  readonly flag: Flag
  readonly environment: string
  readonly rollout: Rollout
  readonly release: Release
}

/** By the list of a namespace, which stays the same while its flags do. */
const candidates = new WeakMap<readonly Flag[], readonly Flag[]>()

export function listClockReleases(ruleset: Pick<Ruleset, 'flags' | 'namespaces'>): readonly ClockRelease[] {
  const lists = ruleset.namespaces().map((namespace) => ruleset.flags(namespace))
  return lists
    .flatMap((flags) => candidates.getOrInsertComputed(flags, () => flags.filter(hasClock)))
    .flatMap((flag) =>
      listFlagEnvironments(flag).flatMap((environment) => {
        const rollout = rolloutIn(flag, environment)
        const release = findRelease(rollout)
        return rollout && release?.dates ? { flag, environment, rollout, release } : []
      }),
    )
}

export function changeRollout({ flag, environment, rollout }: ClockRelease, next: Rollout, reason: string): FlagChange {
  const { namespace, key, version } = flag
  const patch = patchIn(environment, { fallthrough: { rollout: { schedule: [], ...next } } })
  return { namespace, key, version, basis: { environment, rollout }, patch, reason }
}

function hasClock(flag: Flag): boolean {
  return [flag, ...Object.values(flag.environments ?? {})].some(
    ({ fallthrough }) => findRelease(rolloutOf(fallthrough))?.dates,
  )
}
