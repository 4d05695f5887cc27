import { once } from 'node:events'
import { readFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'
import { parseArgs } from 'node:util'
import { isMainThread, parentPort, Worker, workerData } from 'node:worker_threads'

/**
 * The baseline of the benchmarks: a bare `node:http` server that reads the request body and sends a prepared response.
 * `PUT /PATH` sets the response for that path. With `--cert FILE --key FILE`, it uses `node:https`. `--threads N`
 * shares the port among threads, as the workers of a node do.
 */
const { values } = parseArgs({
  options: { cert: { type: 'string' }, key: { type: 'string' }, threads: { type: 'string', default: '1' } },
})
const threads = Number(values.threads)
const responses = new Map<string, Buffer>()
const nothing = Buffer.alloc(0)
const otherThreads = new BroadcastChannel('responses')
otherThreads.onmessage = ({ data: [path, bytes] }) => responses.set(path, Buffer.from(bytes))

const respond: RequestListener = (request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', () => {
    const path = (request.url ?? '').split('?', 1)[0] as string
    if (request.method === 'PUT') {
      responses.set(path, Buffer.concat(chunks))
      otherThreads.postMessage([path, responses.get(path)])
    }
    const body = request.method === 'PUT' ? nothing : (responses.get(path) ?? nothing)
    response.writeHead(200, { 'content-type': 'application/json; charset=utf-8', 'content-length': body.length })
    response.end(body)
  })
}

const [cert, key] = [values.cert, values.key].map((file) => file && readFileSync(file))
const server = cert ? createTlsServer({ cert, key }, respond) : createServer(respond)
// Connections stay open while other servers have their turns.
server.keepAliveTimeout = 600_000
await once(server.listen({ port: workerData ?? 0, host: '127.0.0.1', reusePort: threads > 1 }), 'listening')
const { port } = server.address() as AddressInfo
if (isMainThread) {
  for (let i = 1; i < threads; i++)
    await once(new Worker(import.meta.filename, { workerData: port, argv: process.argv.slice(2) }), 'message')
  console.log(`${cert ? 'https' : 'http'}://127.0.0.1:${port}`)
} else parentPort?.postMessage('listening')
