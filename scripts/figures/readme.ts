import access from '../../bench/results/access.json' with { type: 'json' }
import chaos from '../../bench/results/chaos.json' with { type: 'json' }
import client from '../../bench/results/client.json' with { type: 'json' }
import clusterStart from '../../bench/results/cluster-start.json' with { type: 'json' }
import coldNode from '../../bench/results/cold-node.json' with { type: 'json' }
import counting from '../../bench/results/counting.json' with { type: 'json' }
import evaluation from '../../bench/results/evaluation.json' with { type: 'json' }
import failover from '../../bench/results/failover.json' with { type: 'json' }
import heal from '../../bench/results/heal.json' with { type: 'json' }
import http from '../../bench/results/http.json' with { type: 'json' }
import idle from '../../bench/results/idle.json' with { type: 'json' }
import page from '../../bench/results/page.json' with { type: 'json' }
import propagation from '../../bench/results/propagation.json' with { type: 'json' }
import revocation from '../../bench/results/revocation.json' with { type: 'json' }
import start from '../../bench/results/start.json' with { type: 'json' }
import streams from '../../bench/results/streams.json' with { type: 'json' }
import unleash from '../../bench/results/unleash.json' with { type: 'json' }
import usage from '../../bench/results/usage.json' with { type: 'json' }
import { count, ms, seconds, tableOf } from './markdown.ts'
import { comparedServers, shareOfBest } from './performance.ts'

type Engine = keyof (typeof evaluation.nanoseconds)['static flag']

function nanosecondsOf(engine: Engine): string {
  const { 'bulk over 1,000 flags': _bulk, ...single } = evaluation.nanoseconds
  return `${Object.values(single)
    .map((row) => count(row[engine]))
    .join(', ')} ns`
}

function sumOf(outcome: 'failed' | 'lost' | 'declaredDead'): number {
  return chaos.rows.reduce((sum, row) => sum + row[outcome], 0)
}

type Row = readonly [what: string, measured: string, benchmark: string]

const mesh: readonly Row[] = [
  [
    '32 local nodes see each other after',
    seconds(clusterStart.seconds.p50 * 1_000),
    '`./easy_cluster.sh 32 --fresh --import test/data/otel-demo.flags.json`',
  ],
  ['5 local nodes', '1.4 s', '`./easy_cluster.sh 5`'],
  [
    `Write visible on all of ${propagation.nodes} nodes`,
    `p50 ${ms(propagation.lastNodeMs.p50)}, p99 ${ms(propagation.lastNodeMs.p99)}`,
    '`propagation`',
  ],
  [
    `Idle node of ${idle.nodes} with 1,000 flags: processor; memory (PSS; RSS); gossip`,
    `${idle.cpuPercentOfACore.p50} % of a core; ${Math.round(idle.pssMb.p50)} MB; ${Math.round(idle.rssMb.p50)} MB; ` +
      `${(idle.gossipBytesSentPerSecond.p50 / 1_000).toFixed(1)} KB/s`,
    '`idle`',
  ],
  [
    `Evaluation counts of 1,000 flags on 32 nodes: gossip; memory for 90 days; for ${usage.experiments} experiments`,
    `2.7 KB/s; ${Math.round(usage.memoryMb)} MB; ${usage.experimentsMb} MB`,
    '`usage`, `npm run test:sim`',
  ],
  [
    'New node has 10,000 flags after the first contact',
    `p50 ${seconds(coldNode.fromContactMs.p50)}, max ${seconds(coldNode.fromContactMs.max)}`,
    '`cold-node`',
  ],
  [
    'Ten nodes agree on 1,000 differences after a partition',
    `p50 ${seconds(heal.fromFirstContactMs.p50)}, max ${seconds(heal.fromFirstContactMs.max)}`,
    '`heal`',
  ],
  [
    'Revoked key rejected by all of 5 nodes',
    `p50 ${ms(revocation.p50Ms)}, max ${ms(revocation.maxMs)}`,
    '`revocation`',
  ],
]

const evaluations: readonly Row[] = [
  ['`GET /flags/:key/evaluate`, compared with an empty Fastify route', http.ratio.toFixed(2), '`http`'],
  ['Cost of API keys and rate limits per evaluation', `${(100 * access.cost).toFixed(1)} %`, '`access`'],
  [
    'Cost of counting an evaluation',
    counting.cost > 0 ? `${(100 * counting.cost).toFixed(1)} %` : 'not measurable',
    '`counting`',
  ],
  [
    'Evaluation in a node: one variation for all; ten rules; rollout; segment of 10,000 ids',
    nanosecondsOf('flags'),
    '`evaluation`',
  ],
  ['The same in the TypeScript client', nanosecondsOf('flags-mesh-client'), ''],
]

const clients: readonly Row[] = [
  [
    'Client with 1,000 flags: ready; receives a change at another node',
    `p50 ${ms(client.ready.p50)}, p99 ${ms(client.ready.p99)}; p50 ${ms(client.change.p50)}, p99 ${ms(client.change.p99)}`,
    '`client`',
  ],
  [
    `${count(streams.streams + 1)} event streams on one node: delay of a change; memory per stream; evaluations`,
    `max ${ms(streams.allReceivedMs.max)}; ${streams.streamKb} KB; p50 ${ms(streams.evaluationMs.p50)}, p99 ${ms(streams.evaluationMs.p99)}`,
    '`streams`',
  ],
  [
    '99 % of their clients have confirmed a change; the first change after a start; p99 of evaluations meanwhile, and without changes',
    `p50 ${ms(streams.confirmedMs.p50)}; ${ms(streams.firstConfirmedMs)}; ${ms(streams.confirmingEvaluationMs.p99)}, ${ms(streams.idleEvaluationMs.p99)}`,
    '`streams`',
  ],
  [
    `${count(failover.clients)} clients of ${failover.nodes} nodes: failed evaluations; longest time without a stream after a crash; during a rolling restart`,
    `${failover.failedEvaluations}; ${seconds(failover.killed.withoutStreamMs.max)}; ${seconds(failover.restarted.withoutStreamMs.max)}`,
    '`failover`',
  ],
  [
    `Unleash server SDK, ${count(unleash.features)} features: polls compared with an empty Fastify route; receives a change at another node`,
    `${unleash.ratio.toFixed(2)} (pipelined ${unleash.pipelinedRatio.toFixed(2)}); p50 ${ms(unleash.change.p50)}, p99 ${ms(unleash.change.p99)}`,
    '`unleash`',
  ],
]

const people: readonly Row[] = [
  [
    'Web page with 1,000 flags: first paint; usable; shows a change at another node; load per tab',
    `${[page.firstPaintMs, page.interactiveMs, page.changeMs].map(({ p50 }) => ms(p50)).join('; ')}; ${page.nodeCpuPercent} % of a core`,
    '`page`',
  ],
]

const proofs: readonly Row[] = [
  ['Results of GO Feature Flag that the import preserves', '44,360 of 44,360', '`npm test`'],
]

/** Returns all figures of the mesh, its evaluations, clients and tests, for docs/performance.md. */
export function allFigures(): string {
  return tableOf([['Figure', 'Measured', 'Benchmark'], ...mesh, ...evaluations, ...clients, ...people, ...proofs])
}

/** Returns the headline figures of README.md. */
export function readmeFigures(): string {
  const [single, bulk5, bulk350] = shareOfBest()
  return tableOf([
    ['Figure', 'Measured'],
    [
      'A write at one node is visible on all of 32 nodes',
      `p50 ${ms(propagation.lastNodeMs.p50)}, p99 ${ms(propagation.lastNodeMs.p99)}`,
    ],
    [
      `Requests per processor second with API keys and the flags of a generated company, compared with ${comparedServers()}`,
      `${single} times for 1 flag, ${bulk5} times for 5, ${bulk350} times for 350`,
    ],
    [
      'An evaluation in process: one variation for all; ten rules; rollout; segment of 10,000 ids',
      nanosecondsOf('flags-mesh-client'),
    ],
    [
      'Memory of a node with 1,000 flags; time from start until ready',
      `${Math.round(start.bundle.rssMb)} MB; ${ms(start.bundle.readyMs)}`,
    ],
    [
      `${chaos.minutes} minutes of crashes, partitions and packet loss on ${chaos.nodes} nodes: failed evaluations; lost writes`,
      `${sumOf('failed')}; ${sumOf('lost')}`,
    ],
  ])
}
