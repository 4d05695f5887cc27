import { createServer } from 'node:http'
import { originOf } from './support/http-served.ts'

/**
 * The baseline of bench/http-limit.ts: a bare `node:http` server that reads the request body and sends a prepared
 * response. `PUT /PATH` sets the response for that path.
 */
const responses = new Map<string, Buffer>()
const nothing = Buffer.alloc(0)

const server = createServer((request, response) => {
  const chunks: Buffer[] = []
  request.on('data', (chunk: Buffer) => chunks.push(chunk))
  request.on('end', () => {
    const path = (request.url ?? '').split('?', 1)[0] as string
    if (request.method === 'PUT') responses.set(path, Buffer.concat(chunks))
    const body = request.method === 'PUT' ? nothing : (responses.get(path) ?? nothing)
    response.writeHead(200, { 'content-type': 'application/json; charset=utf-8', 'content-length': body.length })
    response.end(body)
  })
})
server.listen(0, '127.0.0.1', () => console.log(originOf(server)))
