import { once } from 'node:events'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { constants, setPriority } from 'node:os'
import { pipeline } from 'node:stream'
import { setTimeout as delay } from 'node:timers/promises'
import { parseArgs } from 'node:util'
import { Worker } from 'node:worker_threads'
import type { ApiResponse } from '../src/schemas/responses.ts'
import { FlagsClient } from '../src/sdk/node.ts'
import { ask } from '../test/support/cluster/api.ts'
import { spawnMain, whenReady } from '../test/support/cluster/launch.ts'
import { metricsOf, sampleOf } from '../test/support/cluster/metrics.ts'
import { statsOf } from './support/process-stats.ts'
import { publish, spread, tenth } from './support/report.ts'

/**
 * Measures one node with the maximum number of event streams, each from its own address, and one change per second: the
 * time until all streams have a change, the memory of a stream, and the latency of evaluations meanwhile. Then the time
 * from sending a change until 99 % of the clients have confirmed it, and the latency of evaluations meanwhile. Clients
 * confirm with the request of `FlagsClient` over another open connection. Some share one, for lack of file descriptors.
 * Requires `ulimit -n 20000`. `node bench/streams.ts [--streams 9999] [--changes 20]`
 */
/** Includes one heartbeat of the streams. */
const idleMs = 15_000
/** The number of streams that open concurrently. */
const batch = 100
/** Each process can open 20,000 files. */
const confirmingMax = 9_900
const question = 'event: confirm\ndata: '
/** All streams read into this buffer, because the clients share the processors with the node. */
const received = Buffer.alloc(64 * 1024)

const { values } = parseArgs({
  options: { streams: { type: 'string', default: '9999' }, changes: { type: 'string', default: '20' } },
})
const [streams, changes] = [Number(values.streams), Number(values.changes)]

const args = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--data-dir', ':memory:', '--multicast', 'off']
const node = await whenReady(spawnMain(args))
process.once('exit', () => process.kill(node.pid, 'SIGKILL'))
const flag = { type: 'string', variations: { x: 'first' }, enabled: true, fallthrough: { variation: 'x' } }
await ask(node, 'PUT', '/flags/f', flag)
const confirmationHead = await recordConfirmation()
const evaluating = new Worker(new URL('./support/steady-questions.ts', import.meta.url), {
  workerData: `${node.url}/flags/f/evaluate?user_id=u`,
})
// On Linux, this affects only the thread of the clients. Evaluations then wait for the node, and not for a processor.
setPriority(constants.priority.PRIORITY_BELOW_NORMAL)

/** The value of the current change, and the streams that have not received it yet. */
let news = 'first'
const sockets: Socket[] = []
/** Connections for confirmations. */
const confirming: Socket[] = []
const waiting = new Set<Socket>()

const emptyBytes = await residentBytes()
for (let opened = 0; opened < streams; opened += batch)
  await Promise.all(Array.from({ length: Math.min(batch, streams - opened) }, (_, i) => openStream(opened + i)))
const openBytes = await residentBytes()

await takeLatencies()
const cpuBeforeMs = statsOf(node.pid).cpuMs
const allReceivedMs: number[] = []
for (let i = 0; i < changes; i++) {
  news = `change-${i}-of-${changes}`
  for (const socket of sockets) waiting.add(socket)
  const startedMs = performance.now()
  await ask(node, 'PATCH', '/flags/f', { variations: { x: news } })
  while (waiting.size > 0 && performance.now() - startedMs < 10_000) await delay(1)
  if (waiting.size > 0) throw new Error(`${waiting.size} streams did not tell of change ${i}`)
  allReceivedMs.push(performance.now() - startedMs)
  await delay(Math.max(0, 1_000 - (performance.now() - startedMs)))
}
const cpuMsPerChange = tenth((statsOf(node.pid).cpuMs - cpuBeforeMs) / changes)
const evaluationMs = await takeLatencies()

for (let opened = 0; opened < Math.min(streams, confirmingMax); opened += batch)
  await Promise.all(Array.from({ length: batch }, (_, i) => openConfirming(opened + i)))
await takeLatencies()
await delay(idleMs)
const idleEvaluationMs = await takeLatencies()
const confirmedMs: number[] = []
for (let i = 0; i < changes; i++) {
  const startedMs = performance.now()
  await ask(node, 'PATCH', '/flags/f', { variations: { x: `confirmed-${i}` } })
  for (;;) {
    const clients = (await ask(node, 'GET', '/flags/f/reach'))?.body.clients as ApiResponse<'reach'>['clients']
    if (clients.confirmed >= 0.99 * streams) break
    if (performance.now() - startedMs > 10_000) throw new Error(`only ${clients.confirmed} clients confirm`)
  }
  confirmedMs.push(performance.now() - startedMs)
  // The last confirmations must not delay the next change.
  await delay(2_000)
}
const confirmingEvaluationMs = await takeLatencies()
const result = {
  streams,
  changes,
  allReceivedMs: spread(allReceivedMs),
  streamKb: tenth((openBytes - emptyBytes) / streams / 1024),
  evaluationMs: spread(evaluationMs),
  confirmedMs: spread(confirmedMs),
  /** Before V8 has optimized the code for confirmations. */
  firstConfirmedMs: tenth(confirmedMs[0] ?? Number.NaN),
  idleEvaluationMs: spread(idleEvaluationMs),
  /** While clients confirm. */
  confirmingEvaluationMs: spread(confirmingEvaluationMs),
  /** Includes the node's evaluations. */
  cpuMsPerChange,
}
publish('streams', result)
process.exit()

/** Returns the latencies of the evaluations since the last call. */
async function takeLatencies(): Promise<number[]> {
  evaluating.postMessage('report')
  const [tookMs] = (await once(evaluating, 'message')) as [number[]]
  return tookMs
}

/** Returns the request with which `FlagsClient` confirms, up to the length of its body. */
async function recordConfirmation(): Promise<string> {
  const recorded = Promise.withResolvers<string>()
  const proxy = createServer((socket) => {
    socket.on('data', (bytes: Buffer) => {
      const [head] = /^POST \/stream.*content-length: /is.exec(bytes.toString('latin1')) ?? []
      if (head) recorded.resolve(head)
    })
    pipeline(socket, connect(Number(new URL(node.url).port), '127.0.0.1'), socket, () => undefined)
  })
  await once(proxy.listen(0, '127.0.0.1'), 'listening')
  const client = await FlagsClient.connect({ urls: [`http://127.0.0.1:${(proxy.address() as AddressInfo).port}`] })
  const asking = setInterval(() => void ask(node, 'GET', '/flags/f/reach'), 100)
  setTimeout(() => recorded.reject(new Error('FlagsClient sent no confirmation within 10 s')), 10_000).unref()
  const head = await recorded.promise
  clearInterval(asking)
  await client.close()
  proxy.close()
  return head
}

/** Opens a connection as a client that has sent a report. It sends without delay, as HTTP clients do. */
async function openConfirming(number: number): Promise<void> {
  const localAddress = `127.2.${number >> 8}.${number & 255}`
  const socket = connect({ host: '127.0.0.1', port: Number(new URL(node.url).port), localAddress, noDelay: true })
  confirming.push(socket)
  socket.write('GET /health/live HTTP/1.1\r\nHost: node\r\n\r\n')
  await once(socket, 'data')
  socket.resume()
}

function confirm(number: number, body: string): void {
  // A shared connection has time for the response to the other client.
  const socket = confirming[number] ?? confirming[number - Math.floor(streams / 2)]
  socket?.write(`${confirmationHead}${body.length}\r\n\r\n${body}`, 'latin1')
}

/** Opens a stream from an address of its own, because the node limits the streams of an address. */
async function openStream(number: number): Promise<void> {
  const localAddress = `127.1.${number >> 8}.${number & 255}`
  const head = Promise.withResolvers<string>()
  function callback(bytes: number): boolean {
    const text = received.toString('latin1', 0, bytes)
    if (text.startsWith('HTTP/')) head.resolve(text)
    if (waiting.size > 0 && text.includes(news)) waiting.delete(socket)
    const askedAt = text.indexOf(question)
    const textAt = askedAt + question.length
    if (askedAt >= 0) confirm(number, text.slice(textAt, text.indexOf('\n', textAt)))
    return true
  }
  const onread = { buffer: received, callback }
  const socket = connect({ host: '127.0.0.1', port: Number(new URL(node.url).port), localAddress, onread })
  sockets.push(socket)
  socket.write('GET /stream?definitions=true HTTP/1.1\r\nHost: node\r\nAccept: text/event-stream\r\n\r\n')
  const response = await head.promise
  if (!response.includes(' 200 ')) throw new Error(`stream ${number} is refused: ${response}`)
}

async function residentBytes(): Promise<number> {
  await delay(2_000)
  return sampleOf(await metricsOf(node.url), 'process_resident_memory_bytes')
}
