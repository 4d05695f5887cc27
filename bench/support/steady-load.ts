import { once } from 'node:events'
import { connect, type Socket } from 'node:net'
import { parseArgs } from 'node:util'
import { questions, type Route } from './questions.ts'
import { percentile, tenth } from './report.ts'

/**
 * Sends requests at a fixed rate, independent of the responses, and prints the latencies. Each counts from the moment
 * at which the request was due, so it includes the wait behind a slow response. The process polls continuously and
 * needs its own core. Without `--seconds`, it tells its parent when it has warmed up, and runs until that disconnects.
 * `node bench/support/steady-load.ts ORIGIN ROUTE --rate 1000 --seconds 5 --connections 64`
 */

/** The printed result. All times are in milliseconds. */
export interface Steady {
  readonly requests: number
  readonly p50Ms: number
  readonly p99Ms: number
  readonly p999Ms: number
  readonly maxMs: number
}

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { rate: { type: 'string' }, seconds: { type: 'string' }, connections: { type: 'string' } },
})
const [origin, route] = positionals as [string, Route]
const { hostname, port, host } = new URL(origin)
const [rate, seconds, connections] = [
  Number(values.rate),
  Number(values.seconds ?? Number.POSITIVE_INFINITY),
  Number(values.connections),
]

const { method, requests } = questions[route]
const made = requests.map(({ path, body = '' }) => {
  const length = body === '' ? '' : `Content-Length: ${Buffer.byteLength(body)}\r\n`
  return `${method} ${path} HTTP/1.1\r\nHost: ${host}\r\nContent-Type: application/json\r\n${length}\r\n${body}`
})

/**
 * Requests before the measurement, at full speed. After about 16,000 requests, V8 recompiles this process and blocks it
 * for up to 60 ms.
 */
const warmUpRequests = 25_000
const free: Socket[] = []
let answered = 0
const tookMs: number[] = []
const sockets = Array.from({ length: connections }, () =>
  // Decodes each byte as one character.
  connect(Number(port), hostname).setNoDelay().setEncoding('latin1'),
)
await Promise.all(sockets.map((socket) => once(socket, 'connect')))
const dueMs = new Map<Socket, number>()
for (const socket of sockets) {
  free.push(socket)
  let missing = 0
  socket.on('data', (chunk: string) => {
    if (missing === 0) missing = lengthOf(chunk)
    missing -= chunk.length
    if (missing > 0) return
    tookMs.push(performance.now() - (dueMs.get(socket) as number))
    answered++
    free.push(socket)
  })
}

await ask(warmUpRequests, Number.POSITIVE_INFINITY)
tookMs.length = 0
process.send?.('warm')
await ask(Math.round(rate * seconds), rate)
const steady: Steady = {
  requests: tookMs.length,
  p50Ms: tenth(percentile(tookMs, 50)),
  p99Ms: tenth(percentile(tookMs, 99)),
  p999Ms: tenth(percentile(tookMs, 99.9)),
  maxMs: tenth(percentile(tookMs, 100)),
}
console.log(JSON.stringify(steady))
process.exit()

/** Sends up to `countMax` requests at `perSecond`, independent of the responses, and waits for the last response. */
async function ask(countMax: number, perSecond: number): Promise<void> {
  const startedMs = performance.now()
  const answeredBefore = answered
  let count = countMax
  const countDue = () => Math.min(count, ((performance.now() - startedMs) / 1_000) * perSecond)
  // Requests that are already due still count, because they have waited longest.
  process.once('disconnect', () => {
    count = countDue()
  })
  let sent = 0
  while (answered - answeredBefore < count) {
    const due = countDue()
    while (sent < due && free.length > 0) {
      const socket = free.pop() as Socket
      dueMs.set(socket, startedMs + (sent / perSecond) * 1_000)
      socket.write(made[sent++ % made.length] as string)
    }
    await new Promise(setImmediate)
  }
}

/**
 * Returns the length of a response including its header, which arrives in the first chunk. Throws if the status is not
 * 200.
 */
function lengthOf(chunk: string): number {
  const end = chunk.indexOf('\r\n\r\n') + 4
  const head = chunk.slice(0, end)
  if (!head.startsWith('HTTP/1.1 200 ')) throw new Error(`answered with ${head}`)
  return end + Number(/^content-length: (\d+)/im.exec(head)?.[1])
}
