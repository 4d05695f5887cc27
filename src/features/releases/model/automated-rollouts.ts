import { wallMsOf } from '../../../base/register.ts'
import { listFlagEnvironments } from '../../../evaluation/model/effective-settings.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import type { ReleaseSource } from './clock-releases.ts'

interface AutomatedRollout {
  readonly flag: Flag
  readonly environment: string
  readonly writtenMs: number
}

/** Keyed by a namespace's list of flags, so that a hundred joining peers cost one search. */
const byNamespace = new WeakMap<readonly Flag[], readonly AutomatedRollout[]>()

/** Returns the rollouts that a node has changed since their last edit by a person. */
export function listAutomatedRollouts(ruleset: ReleaseSource['ruleset']): readonly AutomatedRollout[] {
  const findIn = (flag: Flag) =>
    listFlagEnvironments(flag).flatMap((environment) => {
      const last = ruleset.lastWrites(flag.namespace, flag.key, environment)
      return last?.follows ? { flag, environment, writtenMs: wallMsOf(last.targeting) } : []
    })
  const search = (flags: readonly Flag[]) => flags.flatMap(findIn)
  return ruleset.namespaces().flatMap((namespace) => byNamespace.getOrInsertComputed(ruleset.flags(namespace), search))
}
