import type { FlagDefinition } from '../../../evaluation/model/model.ts'
import { findDefaultRollout, listStepTimes } from '../../../evaluation/model/served.ts'
import { sameJson } from '../../../evaluation/model/values/same-json.ts'

/** Changes of flags and segments, with the environments that they affect, such as a proposal. */
interface ScopedChanges {
  readonly changes: readonly {
    readonly kind: string
    readonly namespace: string
    readonly before?: object | null | undefined
    readonly after?: object | null | undefined
  }[]
  readonly environments: readonly { readonly namespace: string; readonly environment: string }[]
}

/** Returns each created or updated flag once for each affected environment of its namespace. */
export function listChangedFlags({ changes, environments }: ScopedChanges) {
  return changes.flatMap(({ kind, namespace, ...change }) => {
    if (kind !== 'flag' || !change.after) return []
    const before = (change.before ?? undefined) as FlagDefinition | undefined
    const after = change.after as FlagDefinition
    const affected = environments.filter((scope) => scope.namespace === namespace)
    return affected.map(({ environment }) => ({ namespace, environment, before, after }))
  })
}

/** Returns the times of the scheduled steps that a change adds in an environment, oldest first. */
export function listAddedStepTimes(
  before: FlagDefinition | undefined,
  after: FlagDefinition,
  environment: string,
): readonly number[] {
  const held = new Set(before && listStepTimes(before, environment))
  return listStepTimes(after, environment).filter((atMs) => !held.has(atMs))
}

/** True if a change adds steps that are later than a time, or that wait for evidence. */
export function addsSteps(
  { before, after, environment }: ReturnType<typeof listChangedFlags>[number],
  atMs: number,
): boolean {
  const [former, steps] = [before, after].map((flag) => flag && findDefaultRollout(flag, environment)?.waitingSteps)
  return steps
    ? !sameJson(former, steps)
    : listAddedStepTimes(before, after, environment).some((stepMs) => stepMs > atMs)
}
