import { createServer, type IncomingMessage } from 'node:http'
import type { AddressInfo } from 'node:net'
import { text } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'

export interface Heard {
  readonly method: string | undefined
  readonly url: string | undefined
  readonly apiKey: string | string[] | undefined
  readonly authorization: string | undefined
  readonly headers: IncomingMessage['headers']
  readonly body: string
}

export interface FakeNode {
  readonly url: string
  readonly heard: readonly Heard[]
}

/** Starts a server that returns the same response to every request and records the requests. It ends with the test. */
export function startFakeNode(status: number, response: unknown): Promise<FakeNode> {
  return startFakeServer(() => [status, response])
}

/** Like `startFakeNode`, with a status and a body for each request. */
export async function startFakeServer(
  responseTo: (asked: Heard) => readonly [status: number, body: unknown, headers?: Record<string, string>],
): Promise<FakeNode> {
  const heard: Heard[] = []
  const server = createServer(async (request: IncomingMessage, response) => {
    const { method, url, headers } = request
    const { authorization } = headers
    const asked = { method, url, apiKey: headers['x-api-key'], authorization, headers, body: await text(request) }
    heard.push(asked)
    const [status, result, more] = responseTo(asked)
    const type = status < 400 ? 'application/json' : 'application/problem+json'
    response.writeHead(status, { 'content-type': type, ...more })
    response.end(typeof result === 'string' ? result : JSON.stringify(result))
  })
  await new Promise<void>((resolve) => server.listen(0, '127.0.0.1', resolve))
  onTestFinished(() => {
    server.closeAllConnections()
    server.close()
  })
  return { url: `http://127.0.0.1:${(server.address() as AddressInfo).port}`, heard }
}
