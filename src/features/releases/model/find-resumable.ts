import { rolloutOf } from '../../../authoring/edits/keep-hashes.ts'
import { findRelease } from '../../../authoring/releases/plan.ts'
import { resume } from '../../../authoring/releases/states.ts'
import { listFlagEnvironments, patchIn } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { rolloutIn, servedIn } from '../../../evaluation/model/served.ts'
import type { Ruleset } from '../../../evaluation/ruleset/ruleset.ts'
import type { FlagChange } from './guard-stop.ts'

/** The flags with a suspended release, by the list of a namespace, which stays the same while its flags do. */
const suspended = new WeakMap<readonly Flag[], readonly Flag[]>()

/** Continues the suspended releases whose flag went on without passing the write path, as a scheduled switch does. */
export function* findResumable(ruleset: Pick<Ruleset, 'flags' | 'namespaces'>, nowMs: number): Iterable<FlagChange> {
  const lists = ruleset.namespaces().map((namespace) => ruleset.flags(namespace))
  for (const flag of lists.flatMap((flags) => suspended.getOrInsertComputed(flags, () => flags.filter(isSuspended))))
    for (const environment of listFlagEnvironments(flag)) {
      const rollout = rolloutIn(flag, environment)
      const release = findRelease(rollout)
      const isDue = Date.parse(release?.suspendedAt ?? '') <= nowMs && servedIn(flag, environment, nowMs).enabled
      if (!rollout || !release || !isDue) continue
      const { namespace, key, version } = flag
      const patch = patchIn(environment, {
        fallthrough: { rollout: { schedule: null, ...resume(rollout, release, nowMs, nowMs) } },
      })
      yield { namespace, key, version, patch, reason: 'The release continues, because the flag is on again.' }
    }
}

function isSuspended(flag: Flag): boolean {
  return [flag, ...Object.values(flag.environments ?? {})].some(
    ({ fallthrough }) => rolloutOf(fallthrough)?.release?.suspendedAt,
  )
}
