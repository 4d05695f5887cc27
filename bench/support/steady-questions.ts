import { once } from 'node:events'
import { connect } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { parentPort, workerData } from 'node:worker_threads'

/**
 * Sends evaluations to the node at `workerData` one after another, 10 ms apart. Answers each message with the latencies
 * since the previous one, in milliseconds. It runs in its own thread, so that the work of the benchmark does not delay
 * it. It uses a plain connection, because `fetch` would double the latencies.
 */
const { hostname, port, pathname, search } = new URL(workerData as string)
const socket = connect({ host: hostname, port: Number(port), noDelay: true }).setEncoding('latin1')
await once(socket, 'connect')
const tookMs: number[] = []
parentPort?.on('message', () => parentPort?.postMessage(tookMs.splice(0)))
for (;;) {
  const startedMs = performance.now()
  socket.write(`GET ${pathname}${search} HTTP/1.1\r\nHost: ${hostname}\r\n\r\n`)
  const [response] = (await once(socket, 'data')) as [string]
  tookMs.push(performance.now() - startedMs)
  if (!response.startsWith('HTTP/1.1 200 ') || !response.endsWith('}'))
    throw new Error(`an evaluation failed: ${response}`)
  await delay(10)
}
