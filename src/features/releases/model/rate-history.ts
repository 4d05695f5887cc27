import { findRelease } from '../../../authoring/releases/plan.ts'
import { releaseState } from '../../../authoring/releases/states.ts'
import { BoundedCache } from '../../../base/cache/bounded-cache.ts'
import { formatInstant } from '../../../evaluation/compile/time/instant.ts'
import type { Flag } from '../../../evaluation/model/model.ts'
import { findDefaultRollout } from '../../../evaluation/model/served.ts'
import type { ComparedRollout } from '../../experiments/model/active-comparisons.ts'
import { listActiveGuards } from '../../experiments/model/comparison.ts'
import type { ComparisonSample } from '../../experiments/model/comparison-sample.ts'
import type { OutcomeTracker } from '../../experiments/model/outcome-tracker.ts'
import type { SubjectKey } from '../../experiments/model/subject-hash.ts'
import type { GuardFinding } from './guard-findings.ts'

const pointsMax = 40
/** Ended releases whose charts a node remembers, at about 5 KB for each guard. */
const endedMax = 200

/** The users of both groups up to a time (`n`), and those of them who had the event (`x`). */
export interface RatePoint extends Pick<GuardFinding, 'served' | 'control'> {
  readonly at: string
}

export interface RateCurve {
  readonly event: string
  readonly points: readonly RatePoint[]
}

/** The event rates of releases over time. Samples are deleted when a guard ends, so this keeps their last curves. */
export class RateHistory {
  readonly #tracker: Pick<OutcomeTracker, 'guardSample'>
  #watched = new Map<string, ComparedRollout & { readonly sample: ComparisonSample | undefined }>()
  readonly #ended = new BoundedCache<string, readonly RateCurve[]>(endedMax)

  constructor(tracker: Pick<OutcomeTracker, 'guardSample'>) {
    this.#tracker = tracker
  }

  /** Takes the active guards at each check. */
  watch(guarded: readonly ComparedRollout[], nowMs: number): void {
    const watched = new Map(
      guarded.map((one) => [one.id, { ...one, sample: this.#tracker.guardSample(one.flag, one.environment, nowMs) }]),
    )
    for (const { id, flag, environment, sample } of this.#watched.values())
      if (!watched.has(id) && sample?.subjects)
        this.#ended.set(nameRelease(flag, environment), drawCurves(flag, environment, sample))
    this.#watched = watched
  }

  curves(flag: Flag, environment: string, nowMs: number): readonly RateCurve[] {
    const sample = this.#tracker.guardSample(flag, environment, nowMs)
    if (sample?.subjects) return drawCurves(flag, environment, sample)
    return releaseState(flag, environment, nowMs) === 'running'
      ? []
      : (this.#ended.get(nameRelease(flag, environment)) ?? [])
  }
}

function nameRelease({ namespace, key, createdAt }: Flag, environment: string): string {
  return `${namespace}|${key}|${createdAt}|${environment}`
}

function drawCurves(flag: Flag, environment: string, sample: ComparisonSample): readonly RateCurve[] {
  const release = findRelease(findDefaultRollout(flag, environment))
  if (!release) return []
  const { variations, events } = sample.comparison
  const sets = [...sample.served, ...sample.converted].map((set) => ({
    observations: set.inOrder(),
    scale: 2 ** set.level,
  }))
  const from = sets[0]?.observations[0]?.at ?? 0
  const to = Math.max(...sets.map(({ observations }) => observations.at(-1)?.at ?? from))
  const length = Math.min(pointsMax, to - from + 1)
  const seconds = Array.from(
    { length },
    (_, index) => to - ((to - from) * (length - 1 - index)) / Math.max(1, length - 1),
  )

  /** Counts the distinct subjects of a set up to each point. */
  function accumulate(set: number, variation: string): readonly number[] {
    const { observations = [], scale = 1 } = sets[set] ?? {}
    const own = observations.filter((one) => variations[sample.findVariation(one)] === variation).reverse()
    const subjects = new Set<SubjectKey | undefined>()
    return seconds.map((until) => {
      while ((own.at(-1)?.at ?? Number.POSITIVE_INFINITY) <= until) subjects.add(own.pop()?.key)
      return subjects.size * scale
    })
  }

  return listActiveGuards(flag, environment).map(({ event, against }) => {
    const countGroup = (variation: string) => {
      const affected = accumulate(1 + events.findIndex(({ name }) => name === event), variation)
      const users = accumulate(0, variation)
      return (index: number) => ({ n: Math.max(users[index] ?? 0, affected[index] ?? 0), x: affected[index] ?? 0 })
    }
    const [served, control] = [countGroup(release.variation), countGroup(against)]
    const points = seconds.map((at, index) => ({
      at: formatInstant(at * 1_000),
      served: served(index),
      control: control(index),
    }))
    return { event, points }
  })
}
