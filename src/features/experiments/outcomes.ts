import { secrets } from '../../node/crypto.ts'
import type { NodeServices } from '../../node/feature.ts'
import { ActiveComparisons, type InForce } from './model/active-comparisons.ts'
import { ArrivedEvents } from './model/arrived-events.ts'
import { LeftOutSubjects } from './model/left-out-subjects.ts'
import { OutcomeTracker } from './model/outcome-tracker.ts'
import { Samples } from './model/samples.ts'
import { originBeforeRenames } from './origins.ts'

/** Interval to remove the subjects of comparisons that have ended. */
const lookEveryMs = 10_000

export type OutcomeDeps = Pick<NodeServices, 'catalog' | 'counters' | 'counting' | 'now'>

export interface KeptOutcomes {
  readonly tracker: OutcomeTracker
  readonly samples: Samples
  /** The current comparisons. */
  readonly inForce: () => InForce
  /** Publishes the samples of these comparisons now, regardless of the traffic budget. */
  publish(ids: ReadonlySet<string>): void
  start(): void
  stop(): void
}

/** Connects the samples of subjects with the counters of the mesh. */
export function keepOutcomes({ catalog, counting, counters, now }: OutcomeDeps): KeptOutcomes {
  const { ruleset } = catalog
  const { sha256 } = secrets
  const samples = new Samples({ run: counting.newRun(), read: (key) => counters.get(key)?.value })
  const findOrigin = originBeforeRenames(ruleset, catalog.log)
  const comparisons = new ActiveComparisons(ruleset, sha256, findOrigin)
  const inForce = () => comparisons.at(catalog.root(), now().wallMs)
  const arrived = new ArrivedEvents(counting.newRun())
  const leftOut = new LeftOutSubjects(counting.newRun())
  const tracker = new OutcomeTracker(ruleset, samples, sha256, { arrived, leftOut, findOrigin })
  for (const source of [samples, arrived, leftOut]) {
    counting.add(source)
    counting.listen(({ key, value }) => source.take(key, value))
  }

  function removeEnded(): void {
    const over = samples.retain(inForce().ids, now().wallMs)
    if (over.length > 0) counters.publish(now(), over)
  }

  let timer: NodeJS.Timeout | undefined
  return {
    tracker,
    samples,
    inForce,
    publish(ids) {
      counting.checkRun()
      const news = [
        ...samples.flushOnly(ids, now()),
        ...(ids.size > 0 ? leftOut.flush(now()) : []),
        ...arrived.flushEarly(),
      ]
      if (news.length > 0) counters.publish(now(), news)
    },
    start() {
      timer = setInterval(removeEnded, lookEveryMs).unref()
    },
    stop: () => clearInterval(timer),
  }
}
