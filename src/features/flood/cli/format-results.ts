import { formatTable } from '../../../cli/output/table.ts'
import type { Figures, Second } from './run-flood.ts'

const barCharacters = 40

/** Formats one line per second of a running test. */
export function formatSecond({ answered, failed, p50Ms, p99Ms }: Second, second: number): string {
  const failures = failed === 0 ? '' : `  ${failed} failed`
  return `${second} s  ${answered.toLocaleString('en')}/s  p50 ${shown(p50Ms)} ms  p99 ${shown(p99Ms)} ms${failures}`
}

/** Formats the results: percentiles, a histogram and the distribution between nodes. */
export function formatResults(figures: Figures): string {
  const { requests, requestsPerSecond, failed, failures, latencyMs, maxMs, distribution, nodes } = figures
  const latencies = Object.entries({ ...latencyMs, max: maxMs }).map(([name, ms]) => [name, `${shown(ms)} ms`])
  const most = Math.max(...distribution.map((step) => step.requests))
  const steps = distribution.map((step) => [
    `${step.upToMs} ms`,
    step.requests.toLocaleString('en'),
    '#'.repeat(Math.ceil((step.requests / most) * barCharacters)),
  ])
  const answered = nodes.reduce((sum, node) => sum + node.answered, 0) || 1
  const shares = nodes.map((node) => [
    node.url,
    node.answered.toLocaleString('en'),
    `${((100 * node.answered) / answered).toFixed(1)} %`,
    node.failed === 0 ? '' : `${node.failed} failed`,
  ])
  const causes = Object.entries(failures).map(([cause, count]) => `${count} x ${cause}`)
  return [
    `${requestsPerSecond.toLocaleString('en')} requests/s, ${requests.toLocaleString('en')} in all, ${failed} failed${causes.length > 0 ? `: ${causes.join(', ')}` : ''}\n`,
    formatTable([['LATENCY', ''], ...latencies]),
    formatTable([['UP TO', 'REQUESTS', ''], ...steps]),
    formatTable([['NODE', 'ANSWERED', 'SHARE', ''], ...shares]),
  ].join('\n')
}

function shown(ms: number): string {
  return ms < 10 ? ms.toFixed(2) : ms.toFixed(0)
}
