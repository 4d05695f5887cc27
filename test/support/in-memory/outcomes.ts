import { createHash } from 'node:crypto'
import type { Catalog } from '../../../src/catalog/ports.ts'
import { OutcomeTracker } from '../../../src/features/experiments/model/outcome-tracker.ts'
import { Samples } from '../../../src/features/experiments/model/samples.ts'

/** Creates the experiments of a node without a mesh. */
export function createMemoryOutcomes({ ruleset }: Pick<Catalog, 'ruleset'>): OutcomeTracker {
  const samples = new Samples({ run: '0000000000000001', read: () => undefined })
  return new OutcomeTracker(ruleset, samples, (text) => createHash('sha256').update(text).digest('hex'))
}
