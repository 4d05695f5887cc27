import { once } from 'node:events'
import { createServer, type IncomingHttpHeaders } from 'node:http'
import type { AddressInfo } from 'node:net'
import { onTestFinished } from 'vitest'

export interface Received {
  readonly path: string
  readonly headers: IncomingHttpHeaders
  readonly body: string
}

/**
 * Starts a server that receives webhooks. `answer` returns the status and headers for the number of messages so far.
 */
export async function receive(
  respond: (count: number) => [status: number, headers?: Record<string, string>],
  port = 0,
) {
  const received: Received[] = []
  const server = createServer(async (request, response) => {
    let body = ''
    for await (const part of request) body += part
    received.push({ path: request.url ?? '', headers: request.headers, body })
    const [status, headers] = respond(received.length)
    response.writeHead(status, headers).end('{}')
  })
  await once(server.listen(port, '127.0.0.1'), 'listening')
  const close = () => new Promise((resolve) => server.close(resolve))
  onTestFinished(async () => {
    await close()
  })
  return { received, close, url: `http://127.0.0.1:${(server.address() as AddressInfo).port}` }
}
