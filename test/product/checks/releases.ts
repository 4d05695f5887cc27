import { findRelease, splitSchedule, sumPercentage } from '../../../src/authoring/releases/plan.ts'
import { findDefaultRollout, resolveDefaultResult } from '../../../src/evaluation/model/served.ts'
import { describeStep } from '../../support/generators/steps.ts'
import type { State } from '../state.ts'
import type { Transition } from '../transition.ts'
import type { World } from '../world.ts'

/** The highest percentage that each release has served so far. */
const reached = new WeakMap<World, Map<string, number>>()

function* listReleases({ served, atMs }: State) {
  for (const [place, { flag, environment }] of served) {
    const rollout = findDefaultRollout(flag, environment)
    const release = findRelease(rollout)
    const { enabled, weights } = resolveDefaultResult(flag, environment, atMs)
    if (!rollout || !release || !enabled) continue
    const id = JSON.stringify([flag.namespace, release.percentages, release.dates])
    const hasPlannedSteps = rollout.waitingSteps !== undefined || splitSchedule(rollout, release).own.length > 0
    yield { place, id, percentage: sumPercentage(weights, release.variation), hasPlannedSteps }
  }
}

/** Checks that no write takes a release further than it has ever been, unless it asks for a percentage or a step. */
export function* checkReleaseShares({ world, step, before, after }: Transition): Iterable<string> {
  const highest = reached.getOrInsert(world, new Map())
  const asksForMore = /release|rollout|percentage/i.test(describeStep(step))
  const isCopy = 'argv' in step && step.argv.slice(0, 2).includes('copy')
  for (const state of [before, after])
    for (const { place, id, percentage, hasPlannedSteps } of listReleases(state)) {
      const known = highest.get(id) ?? percentage
      // A copy asks for the source's percentage. It cancels the steps, and only the plan stays on record.
      const isReplaced = isCopy && !hasPlannedSteps
      if (state === after && percentage > known && !asksForMore && !isReplaced)
        yield `advances a release: ${place} from ${known}% to ${percentage}%`
      highest.set(id, Math.max(known, percentage))
    }
}
