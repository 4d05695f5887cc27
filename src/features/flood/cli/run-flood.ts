import { extname } from 'node:path'
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks'
import { setTimeout as delay } from 'node:timers/promises'
import { Worker } from 'node:worker_threads'
import { computeDistribution, type Step } from './distribution.ts'
import { type Causes, type DriverHistograms, type DriverTask, histogramOptions } from './driver.ts'

export interface FloodPlan extends Omit<DriverTask, 'counts'> {
  readonly threads: number
}

/** One second of a test. */
export interface Second {
  readonly answered: number
  readonly failed: number
  readonly p50Ms: number
  readonly p99Ms: number
}

export interface Figures {
  readonly seconds: number
  readonly requests: number
  readonly requestsPerSecond: number
  readonly failed: number
  /** Maps reasons to their number. */
  readonly failures: Readonly<Record<string, number>>
  /** Maps percentiles to milliseconds. */
  readonly latencyMs: Readonly<Record<string, number>>
  readonly maxMs: number
  readonly distribution: readonly Step[]
  readonly nodes: readonly { readonly url: string; readonly answered: number; readonly failed: number }[]
  readonly timeline: readonly Second[]
}

const percentilesTold = [50, 75, 90, 95, 99, 99.9, 99.99]

/** Generates load from several threads. Calls `onSecond` after each second. */
export async function runFlood(plan: FloodPlan, onSecond: (second: Second) => void): Promise<Figures> {
  const { threads, nodes, rate, connections, seconds } = plan
  const counts = new Int32Array(new SharedArrayBuffer(nodes.length * 2 * Int32Array.BYTES_PER_ELEMENT))
  const file = new URL(`./driver${extname(import.meta.url)}`, import.meta.url)
  const workers = Array.from({ length: threads }, () => {
    const share = { rate: rate === null ? null : rate / threads, connections: Math.ceil(connections / threads) }
    return new Worker(file, { workerData: { ...plan, ...share, counts } satisfies DriverTask })
  })
  const histograms = await Promise.all(workers.map(nextMessage<DriverHistograms>))
  // Registered before the threads start, because one can finish before another starts.
  const ended = Promise.all(workers.map(nextMessage<Causes>))
  for (const worker of workers) worker.postMessage('begin')
  const startMs = performance.now()
  const timeline: Second[] = []
  let before = totals(counts)
  for (let i = 1; i <= seconds; i++) {
    await Promise.race([ended, delay(Math.max(0, startMs + i * 1_000 - performance.now()))])
    const now = totals(counts)
    const recent = merged(histograms.map(({ recent }) => recent))
    for (const { recent } of histograms) recent.reset()
    const second = {
      answered: now.answered - before.answered,
      failed: now.failed - before.failed,
      p50Ms: recent.percentile(50) / 1_000,
      p99Ms: recent.percentile(99) / 1_000,
    }
    before = now
    timeline.push(second)
    onSecond(second)
  }
  const causes = await ended
  const all = merged(histograms.map(({ all }) => all))
  const { answered, failed } = totals(counts)
  return {
    seconds,
    requests: answered + failed,
    requestsPerSecond: Math.round(answered / seconds),
    failed,
    failures: summed(causes),
    latencyMs: Object.fromEntries(percentilesTold.map((part) => [`p${part}`, all.percentile(part) / 1_000])),
    maxMs: all.max / 1_000,
    distribution: computeDistribution(all),
    nodes: nodes.map((url, i) => ({ url, answered: counts[i * 2] ?? 0, failed: counts[i * 2 + 1] ?? 0 })),
    timeline,
  }
}

/** Resolves with the next message of a thread. Rejects if the thread fails or exits before it. */
function nextMessage<T>(worker: Worker): Promise<T> {
  return new Promise((resolve, reject) => {
    worker.once('message', resolve).once('error', reject)
    worker.once('exit', (code) => reject(new Error(`A thread of the load test exited with ${code} and no result.`)))
  })
}

function summed(parts: readonly Causes[]): Record<string, number> {
  const sum: Record<string, number> = {}
  for (const [cause, count] of parts.flatMap((part) => [...part])) sum[cause] = (sum[cause] ?? 0) + count
  return sum
}

function totals(counts: Int32Array): { answered: number; failed: number } {
  const sum = (offset: 0 | 1) => counts.reduce((total, count, i) => (i % 2 === offset ? total + count : total), 0)
  return { answered: sum(0), failed: sum(1) }
}

function merged(parts: readonly RecordableHistogram[]): RecordableHistogram {
  const whole = createHistogram(histogramOptions)
  for (const part of parts) whole.add(part)
  return whole
}
