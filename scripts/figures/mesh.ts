import coldNode from '../../bench/results/cold-node.json' with { type: 'json' }
import idle from '../../bench/results/idle.json' with { type: 'json' }
import propagation from '../../bench/results/propagation.json' with { type: 'json' }
import { durationsTable, figuresTable, megabytes } from './markdown.ts'

/** How long changes and nodes take to arrive. */
export function meshTimesTable(): string {
  return durationsTable([
    [`A write reaches all ${propagation.nodes} nodes`, propagation.lastNodeMs, 'propagation'],
    ['A new node has 10,000 flags, from its first contact', coldNode.fromContactMs, 'cold-node'],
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
    ['Its memory (RSS)', megabytes(idle.rssMb.p50), 'idle'],
    ['Its memory with only its share of the common pages (PSS)', megabytes(idle.pssMb.p50), 'idle'],
    ['Its gossip', `${(idle.gossipBytesSentPerSecond.p50 / 1_000).toFixed(1)} KB/s`, 'idle'],
  ])
}
