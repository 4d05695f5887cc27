import { readFileSync } from 'node:fs'
import { createServer, type RequestListener } from 'node:http'
import { createServer as createTlsServer } from 'node:https'
import type { AddressInfo } from 'node:net'

/**
 * The baseline of the benchmarks: a bare `node:http` server that reads the request body and sends a prepared response.
 * `PUT /PATH` sets the response for that path. With the files of a certificate and its key as arguments, it uses
 * `node:https`.
 */
const responses = new Map<string, Buffer>()
const nothing = Buffer.alloc(0)

const respond: RequestListener = (request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', () => {
    const path = (request.url ?? '').split('?', 1)[0] as string
    if (request.method === 'PUT') responses.set(path, Buffer.concat(chunks))
    const body = request.method === 'PUT' ? nothing : (responses.get(path) ?? nothing)
    response.writeHead(200, { 'content-type': 'application/json; charset=utf-8', 'content-length': body.length })
    response.end(body)
  })
}

const [cert, key] = process.argv.slice(2).map((file) => readFileSync(file))
const server = cert ? createTlsServer({ cert, key }, respond) : createServer(respond)
// Connections stay open while other servers have their turns.
server.keepAliveTimeout = 600_000
server.listen(0, '127.0.0.1', () => {
  console.log(`${cert ? 'https' : 'http'}://127.0.0.1:${(server.address() as AddressInfo).port}`)
})
