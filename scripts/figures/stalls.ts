import stalls from '../../bench/results/stalls.json' with { type: 'json' }
import { count, ms, tableOf } from './markdown.ts'

/** Lists the latency of evaluations during each administrative operation. */
export function stallsTable(): string {
  return tableOf([
    [`Operation, at ${count(stalls.rate)} evaluations per second`, 'p99', 'Maximum'],
    ...Object.entries(stalls.results).map(([name, { p99Ms, maxMs }]) => [name, ms(p99Ms), ms(maxMs)]),
  ])
}
