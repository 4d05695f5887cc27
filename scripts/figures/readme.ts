import chaos from '../../bench/results/chaos.json' with { type: 'json' }
import evaluation from '../../bench/results/evaluation.json' with { type: 'json' }
import propagation from '../../bench/results/propagation.json' with { type: 'json' }
import start from '../../bench/results/start.json' with { type: 'json' }
import { count, ms, tableOf } from './markdown.ts'
import { comparedServers, shareOfBest } from './performance.ts'

function sumOf(outcome: 'failed' | 'lost'): string {
  return count(chaos.rows.reduce((sum, row) => sum + row[outcome], 0))
}

/** Returns the headline figures of README.md. */
export function readmeFigures(): string {
  const [single, , bulk350] = shareOfBest()
  return tableOf([
    ['Figure', 'Measured'],
    [`A write at one node is visible on all of ${propagation.nodes} nodes (median)`, ms(propagation.lastNodeMs.p50)],
    [`Requests for one flag per CPU second, compared with ${comparedServers()}`, `${single} times`],
    ['Requests for 350 flags, compared with the same servers', `${bulk350} times`],
    [
      'An evaluation of ten rules in the TypeScript client',
      `${count(evaluation.nanoseconds['ten rules, the last matches']['flags-mesh-client'])} ns`,
    ],
    ['Start of a node with 1,000 flags', ms(start.bundle.readyMs)],
    ['Its memory after the start', `${Math.round(start.bundle.rssMb)} MB`],
    [
      `Failed evaluations in ${chaos.minutes} minutes of crashes, partitions and packet loss on ${chaos.nodes} nodes`,
      sumOf('failed'),
    ],
    ['Lost writes in the same test', sumOf('lost')],
  ])
}
