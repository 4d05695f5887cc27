import crowd from '../../bench/results/crowd.json' with { type: 'json' }
import scale from '../../bench/results/scale.json' with { type: 'json' }
import { count, ms, seconds, tableOf } from './markdown.ts'

const sizes = scale.sizes.filter(({ nodes }) => [3, 32, 100, 1_000, 10_000].includes(nodes))

export function scaleTable(): string {
  return tableOf([
    [
      'Nodes',
      'Write visible on all, p50',
      'p99',
      'Packets per node and write',
      'Bytes per node and write',
      'Bytes per second when idle',
      'Convergence after a partition',
    ],
    ...sizes.map((row) => [
      count(row.nodes),
      ms(row.visibleMs.p50),
      ms(row.visibleMs.p99),
      count(row.packetsPerNodeAndWrite),
      count(row.bytesPerNodeAndWrite),
      count(row.quietBytesPerNodeAndSecond),
      row.healMs === null ? 'not simulated' : seconds(row.healMs),
    ]),
  ])
}

export function regionsTable(): string {
  return tableOf([
    ['Cluster', 'Write visible on all, p50', 'p99', 'Datagrams between regions per write'],
    ...scale.regions.map(({ nodes, regions, apartMs, lossRate, visibleMs, crossingsPerWrite }) => [
      `${nodes} nodes in ${regions} regions, ${apartMs} ms apart, ${100 * lossRate} % packet loss`,
      ms(visibleMs.p50),
      ms(visibleMs.p99),
      `${crossingsPerWrite}`,
    ]),
  ])
}

export function crowdTable(): string {
  const row = (label: string, name: keyof typeof crowd.flags, unit: string) => [
    label,
    ...[crowd.flags, crowd.serf].map((result) => `${result[name]}${unit}`),
  ]
  return tableOf([
    [`${crowd.nodes} processes on ${crowd.cores} cores`, 'Flags', 'Serf'],
    row('Time to start all nodes', 'startedSeconds', ' s'),
    row('Time to form the cluster', 'formedSeconds', ' s'),
    row('Live nodes declared dead', 'falseDeaths', ''),
    row('Idle CPU usage', 'idlePercent', ' %'),
    row('Recovery after pausing half of the nodes for 15 s', 'recoveredSeconds', ' s'),
  ])
}
