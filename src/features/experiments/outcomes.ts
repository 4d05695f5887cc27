import type { Now } from '../../base/clock.ts'
import type { Catalog } from '../../catalog/ports.ts'
import type { Counting } from '../../node/counting.ts'
import { secrets } from '../../node/crypto.ts'
import type { Collection } from '../../replica/ports.ts'
import { ArrivedEvents } from './model/arrived-events.ts'
import { ComparisonsInForce, type InForce } from './model/comparisons-in-force.ts'
import { OutcomeTracker } from './model/outcome-tracker.ts'
import { Samples } from './model/samples.ts'

/** Interval to remove the subjects of comparisons that have ended. */
const lookEveryMs = 10_000

export interface OutcomeParts {
  readonly catalog: Pick<Catalog, 'ruleset' | 'root'>
  readonly counting: Counting
  readonly usage: Pick<Collection, 'get' | 'publish'>
  readonly now: () => Now
}

export interface KeptOutcomes {
  readonly tracker: OutcomeTracker
  readonly samples: Samples
  /** The current comparisons. */
  readonly inForce: () => InForce
  readonly stop: () => void
}

/** Connects the samples of subjects with the counters of the mesh. */
export function keepOutcomes({ catalog, counting, usage, now }: OutcomeParts): KeptOutcomes {
  const { ruleset } = catalog
  const { sha256 } = secrets
  const samples = new Samples({ run: counting.newRun(), read: (key) => usage.get(key)?.value })
  const comparisons = new ComparisonsInForce(ruleset, sha256)
  const inForce = () => comparisons.at(catalog.root())
  const arrived = new ArrivedEvents(counting.newRun())
  const tracker = new OutcomeTracker(ruleset, samples, sha256, arrived)
  for (const counters of [samples, arrived]) {
    counting.add(counters)
    counting.listen(({ key, value }) => counters.take(key, value))
  }

  const timer = setInterval(() => {
    const over = samples.retain(inForce().ids, now().wallMs)
    if (over.length > 0) usage.publish(now(), over)
  }, lookEveryMs).unref()

  return { tracker, samples, inForce, stop: () => clearInterval(timer) }
}
