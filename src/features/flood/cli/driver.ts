import { once } from 'node:events'
import { createHistogram, type RecordableHistogram } from 'node:perf_hooks'
import { parentPort, workerData } from 'node:worker_threads'
import { Pool } from 'undici'
import type { FloodRequest } from './traffic.ts'

/** The work of one thread. */
export interface DriverTask {
  readonly nodes: readonly string[]
  readonly requests: readonly FloodRequest[]
  readonly headers: Readonly<Record<string, string>>
  /** Connections of this thread to all nodes together. */
  readonly connections: number
  /** Requests per second of this thread, or null for no limit. */
  readonly rate: number | null
  readonly seconds: number
  /** Per node, successful and failed requests. The main thread reads them during the test. */
  readonly counts: Int32Array
}

/** Histograms that the main thread reads during the test. Clones share their data. */
export interface DriverHistograms {
  /** Microseconds, since the start. */
  readonly all: RecordableHistogram
  /** Microseconds, since the last reset by the main thread. */
  readonly recent: RecordableHistogram
}

/** Failure counts by status or error code. A thread sends this as its last message. */
export type Causes = ReadonlyMap<string, number>

/** Microseconds, up to one minute. */
export const histogramOptions = { lowest: 1, highest: 60_000_000, figures: 3 } as const

/** Time to wait for responses after the last request. */
const graceMs = 5_000
/** Interval to check for due requests at a fixed rate. */
const tickMs = 1
const retryMs = 10

/**
 * Sends the histograms, waits for the start signal, and distributes requests to the nodes. At a fixed rate, latency
 * counts from the scheduled time of a request, to avoid coordinated omission. Without a rate, each connection sends the
 * next request after the previous response.
 */
async function drive({ nodes, requests, headers, connections, rate, seconds, counts }: DriverTask): Promise<Causes> {
  const histograms = { all: createHistogram(histogramOptions), recent: createHistogram(histogramOptions) }
  const each = Math.max(1, Math.round(connections / nodes.length))
  const pools = nodes.map((node) => new Pool(node, { connections: each, pipelining: 1, headersTimeout: 30_000 }))
  const { promise, resolve } = Promise.withResolvers<void>()
  const causes = new Map<string, number>()
  parentPort?.postMessage(histograms satisfies DriverHistograms)
  if (parentPort) await once(parentPort, 'message')
  const startMs = performance.now()
  const endMs = startMs + seconds * 1_000
  let sent = 0
  let ended = false
  /** Open requests per node. */
  const pending = nodes.map(() => 0)

  const wanted = rate === null ? 0 : Math.round(rate * seconds)
  const isOver = () => performance.now() >= endMs && sent >= wanted && pending.every((count) => count === 0)

  function answered(node: number, dueMs: number, cause: string | null): void {
    if (ended) return
    const us = Math.min(histogramOptions.highest, Math.max(1, Math.round((performance.now() - dueMs) * 1_000)))
    for (const histogram of [histograms.all, histograms.recent]) histogram.record(us)
    Atomics.add(counts, node * 2 + (cause === null ? 0 : 1), 1)
    if (cause !== null) causes.set(cause, (causes.get(cause) ?? 0) + 1)
    pending[node] = (pending[node] ?? 0) - 1
    if (rate === null && performance.now() < endMs) send(node, performance.now())
    else if (isOver()) resolve()
  }

  function send(node: number, dueMs: number): void {
    const { method, path, body } = requests[sent++ % requests.length] as FloodRequest
    let status = 0
    pending[node] = (pending[node] ?? 0) + 1
    ;(pools[node] as Pool).dispatch(
      { method, path, headers, body: body ?? null },
      {
        onRequestStart() {},
        onResponseStart(_controller, code) {
          status = code
        },
        onResponseData() {},
        onResponseEnd: () => answered(node, dueMs, status < 400 ? null : `status ${status}`),
        onResponseError(_controller, error) {
          const cause = (error as NodeJS.ErrnoException).code ?? error.message
          // Retries a stopped node after a pause.
          setTimeout(answered, retryMs, node, dueMs, cause)
        },
      },
    )
  }

  if (rate === null) {
    for (let i = 0; i < each * nodes.length; i++) send(i % nodes.length, startMs)
  } else {
    const timer = setInterval(() => {
      const nowMs = performance.now()
      const due = Math.min(wanted, Math.ceil(((nowMs - startMs) / 1_000) * rate))
      while (sent < due) send(sent % nodes.length, startMs + (sent / rate) * 1_000)
      if (nowMs < endMs) return
      clearInterval(timer)
      if (isOver()) resolve()
    }, tickMs)
  }
  const deadline = setTimeout(resolve, seconds * 1_000 + graceMs)
  await promise
  clearTimeout(deadline)
  ended = true
  for (const [node, count] of pending.entries()) {
    if (count === 0) continue
    Atomics.add(counts, node * 2 + 1, count)
    causes.set('no response', (causes.get('no response') ?? 0) + count)
  }
  await Promise.all(pools.map((pool) => pool.destroy()))
  return causes
}

if (parentPort) {
  const port = parentPort
  void drive(workerData).then((causes) => {
    port.postMessage(causes)
    port.close()
  })
}
