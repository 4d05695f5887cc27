import { findImpact, type ImpactRequest } from '../../../src/authoring/impact/find-impact.ts'
import { runAtOnce } from '../../../src/base/pauses/steps.ts'
import { sameJson } from '../../../src/evaluation/model/values/same-json.ts'
import { rulesetOf } from '../../evaluation/testbed.ts'

export const nowMs = Date.UTC(2027, 0, 1)

export interface State {
  readonly flags: readonly object[]
  readonly segments?: readonly object[]
}

/** Returns the impact of a write that turns one state into the other, and the rulesets that nodes would serve. */
export function compare(old: State, next: State, options: Partial<ImpactRequest> = {}) {
  const [before, after] = [rulesetOf(old.flags, old.segments), rulesetOf(next.flags, next.segments)]
  const namespace = 'default'
  const changes = (['flag', 'segment'] as const).flatMap((kind) => {
    const keys = new Set([before, after].flatMap((side) => side[`${kind}s`](namespace).map(({ key }) => key)))
    return [...keys]
      .map((key) => ({
        kind,
        namespace,
        key,
        before: before[kind](namespace, key) ?? null,
        after: after[kind](namespace, key) ?? null,
      }))
      .filter((change) => !sameJson({ ...change.before, version: '' }, { ...change.after, version: '' }))
  })
  return { before, after, impact: runAtOnce(findImpact({ stored: before, changes, nowMs, ...options })) }
}
