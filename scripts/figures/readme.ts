import chaos from '../../bench/results/chaos.json' with { type: 'json' }
import propagation from '../../bench/results/propagation.json' with { type: 'json' }
import start from '../../bench/results/start.json' with { type: 'json' }
import { count, ms, tableOf } from './markdown.ts'
import { comparedServers, shareOfBest } from './performance.ts'

/** Returns the headline figures of README.md. */
export function readmeFigures(): string {
  const [, bulk5, bulk350] = shareOfBest()
  return tableOf([
    ['Figure', 'Measured'],
    [`A write reaches all ${propagation.nodes} nodes (median)`, ms(propagation.lastNodeMs.p50)],
    [`Throughput vs. ${comparedServers()}, 5 flags per request`, `${bulk5} times`],
    [`Throughput vs. ${comparedServers()}, 350 flags per request`, `${bulk350} times`],
    ['Memory per node with 1,000 flags, after startup', `${Math.round(start.bundle.rssMb)} MB`],
    [
      `Failed evaluations and lost writes in ${chaos.minutes} minutes of crashes, partitions and packet loss on ${chaos.nodes} nodes`,
      count(chaos.rows.reduce((sum, { failed, lost }) => sum + failed + lost, 0)),
    ],
  ])
}
