import { Agent, get } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { parentPort, workerData } from 'node:worker_threads'
import { mainThreadMs, residentBytes } from '../../support/cluster/process-figures.ts'
import type { Watched } from './watch-node.ts'

/** Milliseconds between probes. */
const pauseMs = 20
/** Timeout of a probe in milliseconds, with a reserve for a busy machine. */
const giveUpMs = 60_000

// Runs in its own thread, so that the work of the attacker does not delay the probes.
const { url, pid } = workerData as { url: string; pid: number }
const agent = new Agent({ keepAlive: true, maxSockets: 1 })

function probe(): Promise<boolean> {
  return new Promise((resolve) => {
    const request = get(`${url}/health/live`, { agent, timeout: giveUpMs }, (response) => {
      response.on('end', () => resolve(response.statusCode === 200)).resume()
    })
    request.on('timeout', () => request.destroy())
    request.on('error', () => resolve(false))
  })
}

// Connects and compiles before the measurement.
await probe()
parentPort?.postMessage('ready')
let [probes, failures, longestMs, longestWorkMs, peakBytes, stopped] = [0, 0, 0, 0, 0, false]
parentPort?.once('message', () => {
  stopped = true
})
while (!stopped) {
  const [startedMs, workedMs] = [performance.now(), mainThreadMs(pid)]
  if (!(await probe())) failures++
  probes++
  longestMs = Math.max(longestMs, performance.now() - startedMs)
  longestWorkMs = Math.max(longestWorkMs, mainThreadMs(pid) - workedMs)
  peakBytes = Math.max(peakBytes, residentBytes(pid))
  await delay(pauseMs)
}
agent.destroy()
const seen: Watched = {
  probes,
  failures,
  longestMs: Math.round(longestMs),
  longestWorkMs: Math.round(longestWorkMs),
  peakMb: Math.round(peakBytes / 2 ** 20),
}
parentPort?.postMessage(seen)
