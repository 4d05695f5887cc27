import { createServer } from 'node:http'
import { type PerformanceEntry, PerformanceObserver } from 'node:perf_hooks'
import { isMainThread } from 'node:worker_threads'

/**
 * Runs inside a measured node (`--import`), and reports its main thread on the socket `GROWTH_SOCKET`. A turn is the
 * processor time between two ticks of a timer, so other load on the machine has little effect on it.
 */
export interface Probed {
  readonly cpuMs: number
  /** The longest turn since the last request. */
  readonly turnMs: number
  /** The same without garbage collection, which is timed by the wall clock and so needs an idle machine. */
  readonly workMs: number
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
  let tickAt = performance.now()
  const turns: { readonly from: number; readonly to: number; readonly ms: number }[] = []
  const collections: PerformanceEntry[] = []
  new PerformanceObserver((list) => collections.push(...list.getEntries())).observe({ entryTypes: ['gc'] })
  const takeWorkMs = () => {
    const pauses = collections.splice(0).map(({ startTime, duration }) => ({ startTime, duration }))
    const withoutPauses = turns.splice(0).map(({ from, to, ms }) => {
      const within = pauses.filter(({ startTime }) => startTime >= from && startTime < to)
      return within.reduce((rest, { duration }) => rest - duration, ms)
    })
    return Math.max(0, ...withoutPauses)
  }
  const tick = () => {
    const nowMs = cpuMs()
    if (nowMs - tickMs > 1) turns.push({ from: tickAt, to: performance.now(), ms: nowMs - tickMs })
    tickAt = performance.now()
    turnMs = Math.max(turnMs, nowMs - tickMs)
    tickMs = nowMs
  }
  setInterval(tick, 2).unref()
  const server = createServer(({ url }, response) => {
    tick()
    const probed: Probed = {
      cpuMs: tickMs,
      turnMs,
      workMs: takeWorkMs(),
      ...(url === '/collect' && { liveBytes: liveBytes() }),
    }
    tickMs = cpuMs()
    turnMs = 0
    response.end(JSON.stringify(probed))
  })
  server.listen(process.env.GROWTH_SOCKET).unref()
}
