import { once } from 'node:events'
import { createServer, type ServerResponse } from 'node:http'
import type { AddressInfo } from 'node:net'
import { onTestFinished } from 'vitest'
import { stamp } from '../../evaluation/testbed.ts'

interface StubState {
  /** The flag `limit` has this number as its version and as its value. Without it, the flag does not exist. */
  version?: number
  headers?: Record<string, string>
  /** False for a proxy that never passes a stream on. */
  hasStreams?: boolean
}

/** Starts a server in a state that real nodes reach only with partitions and backups. Tests change `state`. */
export async function startStubNode(state: StubState) {
  const streams = new Set<ServerResponse>()
  let loads = 0
  const root = () => `root-${state.version}`
  const server = createServer((request, response) => {
    const { version, headers, hasStreams = true } = state
    if (request.method === 'POST') return void response.writeHead(200, headers).end('{}')
    if (request.url?.startsWith('/ruleset')) {
      loads++
      if (request.headers['if-none-match'] === `"${root()}"`) return void response.writeHead(304, headers).end()
      const served = { enabled: true, variations: { now: version }, fallthrough: { variation: 'now' } }
      const flags = version === undefined ? [] : [{ key: 'limit', version: stamp(version), ...served }]
      return void response.writeHead(200, headers).end(JSON.stringify({ format: 1, root: root(), flags }))
    }
    if (!hasStreams) return
    response.writeHead(200, { ...headers, 'content-type': 'text/event-stream' }).write('retry: 1000\n\n')
    if (request.headers['last-event-id'] !== root()) response.write('event: resync\ndata: {}\n\n')
    streams.add(response)
    response.once('close', () => streams.delete(response))
  })
  const send = (frame: string) => {
    for (const stream of streams) stream.write(frame)
  }
  const heartbeat = setInterval(() => send(':\n\n'), 200)
  function stop(): void {
    clearInterval(heartbeat)
    server.close()
    server.closeAllConnections()
  }
  onTestFinished(stop)
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { url, state, streams, loads: () => loads, send, stop }
}
