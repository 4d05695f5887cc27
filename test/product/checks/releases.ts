import { findRelease, percentageOf } from '../../../src/authoring/releases/plan.ts'
import { rolloutIn, servedIn } from '../../../src/evaluation/model/served.ts'
import { describeStep } from '../../support/generators/steps.ts'
import type { State } from '../state.ts'
import type { Transition } from '../transition.ts'
import type { World } from '../world.ts'

/** The highest percentage that each release has served so far. */
const reached = new WeakMap<World, Map<string, number>>()

function* listReleases({ served, atMs }: State) {
  for (const [place, { flag, environment }] of served) {
    const release = findRelease(rolloutIn(flag, environment))
    const { enabled, weights } = servedIn(flag, environment, atMs)
    if (!release || !enabled) continue
    const id = JSON.stringify([flag.namespace, release.percentages, release.dates])
    yield { place, id, percentage: percentageOf(weights, release.variation) }
  }
}

/** Checks that no write takes a release further than it has ever been, unless it asks for a percentage or a step. */
export function* checkReleaseShares({ world, step, before, after }: Transition): Iterable<string> {
  const highest = reached.getOrInsert(world, new Map())
  const asksForMore = /release|rollout|percentage/i.test(describeStep(step))
  for (const state of [before, after])
    for (const { place, id, percentage } of listReleases(state)) {
      const known = highest.get(id) ?? percentage
      if (state === after && percentage > known && !asksForMore)
        yield `advances a release: ${place} from ${known}% to ${percentage}%`
      highest.set(id, Math.max(known, percentage))
    }
}
