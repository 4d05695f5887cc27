import clusterStart from '../../bench/results/cluster-start.json' with { type: 'json' }
import coldNode from '../../bench/results/cold-node.json' with { type: 'json' }
import firstWrite from '../../bench/results/first-write.json' with { type: 'json' }
import heal from '../../bench/results/heal.json' with { type: 'json' }
import idle from '../../bench/results/idle.json' with { type: 'json' }
import propagation from '../../bench/results/propagation.json' with { type: 'json' }
import revocation from '../../bench/results/revocation.json' with { type: 'json' }
import usage from '../../bench/results/usage.json' with { type: 'json' }
import { durationsTable, figuresTable, megabytes } from './markdown.ts'

/** How long changes and nodes take to arrive. */
export function meshTimesTable(): string {
  return durationsTable([
    [`A write is visible on all of ${propagation.nodes} nodes`, propagation.lastNodeMs, 'propagation'],
    [`The first write of a node is visible on all of ${firstWrite.nodes}`, { p50: firstWrite.firstMs }, 'first-write'],
    ['A later write in the same run', { p50: firstWrite.laterMs }, 'first-write'],
    ['All of 5 nodes reject a revoked key', { p50: revocation.p50Ms, p99: revocation.p99Ms }, 'revocation'],
    ['A new node has 10,000 flags, from its first contact', coldNode.fromContactMs, 'cold-node'],
    ['Ten nodes agree on 1,000 differences after a partition', heal.fromFirstContactMs, 'heal'],
    ['32 local nodes have started and see each other', { p50: 1_000 * clusterStart.seconds.p50 }, 'cluster-start'],
  ])
}

/** What a member of a mesh needs without requests, and for the counts of evaluations. */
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
    ['Memory for 90 days of evaluation counts of 1,000 flags on 32 nodes', megabytes(usage.memoryMb), 'usage'],
    [`Memory for ${usage.experiments} experiments`, megabytes(usage.experimentsMb), 'usage'],
  ])
}
