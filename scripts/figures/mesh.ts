import coldNode from '../../bench/results/cold-node.json' with { type: 'json' }
import idle from '../../bench/results/idle.json' with { type: 'json' }
import propagation from '../../bench/results/propagation.json' with { type: 'json' }
import { durationsTable, figuresTable, megabytes } from './markdown.ts'

/** How long changes and nodes take to arrive. */
export function meshTimesTable(): string {
  return durationsTable([
    [`A write reaches all ${propagation.nodes} nodes`, propagation.lastNodeMs, 'propagation'],
    ['Initial sync of 10,000 flags', coldNode.fromContactMs, 'cold-node'],
  ])
}

/** What a member of a mesh needs without requests. */
export function meshCostsTable(): string {
  return figuresTable([
    [
      `CPU time of an idle node, one of ${idle.nodes} with 1,000 flags`,
      `${idle.cpuPercentOfACore.p50} % of a core`,
      'idle',
    ],
    ['Memory (RSS)', megabytes(idle.rssMb.p50), 'idle'],
    ['Memory (PSS)', megabytes(idle.pssMb.p50), 'idle'],
    ['Gossip traffic', `${(idle.gossipBytesSentPerSecond.p50 / 1_000).toFixed(1)} KB/s`, 'idle'],
  ])
}
