import evaluation from '../../bench/results/evaluation.json' with { type: 'json' }
import failover from '../../bench/results/failover.json' with { type: 'json' }
import page from '../../bench/results/page.json' with { type: 'json' }
import streams from '../../bench/results/streams.json' with { type: 'json' }
import { count, durationsTable, figuresTable, tableOf } from './markdown.ts'

const streamCount = count(streams.streams + 1)

/** The time of one evaluation without HTTP. */
export function inProcessTable(): string {
  const { 'bulk over 1,000 flags': _bulk, ...single } = evaluation.nanoseconds
  const labels = ['A fixed variation', 'Ten rules', 'A percentage', 'A segment of 10,000 ids']
  return tableOf([
    ['Flag', 'In a node', 'In the TypeScript client'],
    ...Object.values(single).map((row, index) => [
      labels[index] as string,
      `${count(row.flags)} ns`,
      `${count(row['flags-mesh-client'])} ns`,
    ]),
  ])
}

/** How long clients and the dashboard wait. */
export function clientTimesTable(): string {
  return durationsTable([
    [`A change reaches all ${streamCount} streams on a node`, streams.allReceivedMs, 'streams'],
    ['Evaluation latency during the broadcast', streams.evaluationMs, 'streams'],
    ['99 % of their clients have confirmed the change', streams.confirmedMs, 'streams'],
    ['Confirmation of the first change after startup', { p50: streams.firstConfirmedMs }, 'streams'],
    ['Evaluation latency during confirmations', streams.confirmingEvaluationMs, 'streams'],
    ['Evaluation latency with idle streams', streams.idleEvaluationMs, 'streams'],
    [`One of ${count(failover.clients)} clients reconnects after a crash`, failover.killed.withoutStreamMs, 'failover'],
    ['A client reconnects during a rolling restart', failover.restarted.withoutStreamMs, 'failover'],
    ['First paint of the dashboard with 1,000 flags', page.firstPaintMs, 'page'],
    ['The dashboard is usable', page.interactiveMs, 'page'],
    ['It shows a change from another node', page.changeMs, 'page'],
  ])
}

/** What clients cost a node. */
export function clientCostsTable(): string {
  return figuresTable([
    ['Memory per event stream', `${streams.streamKb} KB`, 'streams'],
    ['CPU time per open dashboard tab', `${page.nodeCpuPercent} % of a core`, 'page'],
    [
      'Evaluations that failed in clients during the crash and the restarts',
      count(failover.failedEvaluations),
      'failover',
    ],
  ])
}
