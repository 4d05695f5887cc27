import { setTimeout as delay } from 'node:timers/promises'
import { parentPort, workerData } from 'node:worker_threads'

/**
 * Sends evaluations to the node at `workerData` one after another, 10 ms apart. Answers each message with the latencies
 * since the previous one, in milliseconds. It runs in its own thread, so that the work of the benchmark does not delay
 * it.
 */
const tookMs: number[] = []
parentPort?.on('message', () => parentPort?.postMessage(tookMs.splice(0)))
for (;;) {
  const startedMs = performance.now()
  const response = await fetch(workerData as string)
  await response.arrayBuffer()
  if (!response.ok) throw new Error(`an evaluation was answered with ${response.status}`)
  tookMs.push(performance.now() - startedMs)
  await delay(10)
}
