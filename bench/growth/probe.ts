import { createServer } from 'node:http'
import { isMainThread } from 'node:worker_threads'

/**
 * Runs inside a measured node (`--import`), and reports its main thread on the socket `GROWTH_SOCKET`. A turn is the
 * processor time between two ticks of a timer, so other load on the machine has little effect on it.
 */
export interface Probed {
  readonly cpuMs: number
  /** The longest turn since the last request. */
  readonly turnMs: number
  /** Only for `/collect`: the heap and the buffers after a garbage collection. */
  readonly liveBytes?: number
}

function cpuMs(): number {
  const { user, system } = process.threadCpuUsage()
  return (user + system) / 1_000
}

function liveBytes(): number {
  // The second collection frees the buffers that the first one has found.
  for (const _ of [1, 2]) globalThis.gc?.()
  const { heapUsed, arrayBuffers } = process.memoryUsage()
  return heapUsed + arrayBuffers
}

if (isMainThread) {
  let [tickMs, turnMs] = [cpuMs(), 0]
  const tick = () => {
    const nowMs = cpuMs()
    turnMs = Math.max(turnMs, nowMs - tickMs)
    tickMs = nowMs
  }
  setInterval(tick, 2).unref()
  const server = createServer(({ url }, response) => {
    tick()
    const probed: Probed = { cpuMs: tickMs, turnMs, ...(url === '/collect' && { liveBytes: liveBytes() }) }
    tickMs = cpuMs()
    turnMs = 0
    response.end(JSON.stringify(probed))
  })
  server.listen(process.env.GROWTH_SOCKET).unref()
}
