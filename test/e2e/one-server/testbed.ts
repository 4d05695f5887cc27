import { once } from 'node:events'
import { createServer, type IncomingMessage, request, type ServerResponse } from 'node:http'
import type { AddressInfo, Socket } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { onTestFinished } from 'vitest'
import { checkOut } from '../../support/check-out.ts'
import { builtServer } from '../../support/cluster/built-server.ts'
import { RelayedMesh, type RelayedMeshOptions } from '../../support/cluster/relayed-mesh.ts'

export const adminKey = 'an-admin-key-for-the-tests-of-one-server'

/** Sends a request with the admin key. */
export async function call({ url }: { readonly url: string }, method: string, path: string, body?: object, more = {}) {
  const headers = { 'x-api-key': adminKey, ...(body && { 'content-type': 'application/json' }), ...more }
  const response = await fetch(url + path, { method, headers, body: JSON.stringify(body) })
  const { status } = response
  return { status, headers: Object.fromEntries(response.headers), body: JSON.parse((await response.text()) || '{}') }
}

/**
 * Starts three nodes with the flag `pay`, behind a balancer with round robin. Like nginx, it tries the next node after
 * 503. With `FLAGS_TEST_REVISION`, the nodes run another revision.
 */
export async function startService({
  args = [],
  isBalanced = true,
  ...options
}: Partial<RelayedMeshOptions> & { readonly isBalanced?: boolean } = {}) {
  let requests = 0
  const used = new Set<Socket>()
  let forgotten = new Set<Socket>()
  const balancer = {
    url: '',
    holdsStreams: false,
    refuses: (_request: IncomingMessage): boolean => false,
    /** Returns true if it has answered instead of a node. */
    intercepts: (_request: IncomingMessage, _response: ServerResponse): boolean => false,
    delay: async (_request: IncomingMessage): Promise<void> => {},
    choose: (_request: IncomingMessage) => requests++,
    closeConnections: (): void => server.closeAllConnections(),
    /** Ignores further requests on the open connections, as a gateway does after a long pause. */
    forgetConnections() {
      forgotten = new Set(used)
    },
  }
  const server = createServer(async (incoming, outgoing) => {
    const { method, url, socket } = incoming
    if (forgotten.has(socket)) return
    used.add(socket)
    const body = await buffer(incoming).catch(() => '')
    if (balancer.refuses(incoming)) return void outgoing.writeHead(503).end('{"code":"NOT_READY"}')
    if (balancer.intercepts(incoming, outgoing)) return
    const headers = { ...incoming.headers, 'x-forwarded-for': '127.0.0.1' }
    await balancer.delay(incoming)
    const first = balancer.choose(incoming)
    for (const attempt of mesh.nodes.keys()) {
      if (socket.destroyed) return
      const onward = request(mesh.node(first + attempt).url + url, { method, headers, agent: false }).end(body)
      onward.on('error', () => undefined)
      outgoing.once('close', () => onward.destroy())
      const [response] = await once(onward, 'response').catch(() => [])
      if (!response || response.statusCode === 503) continue
      if (balancer.holdsStreams && incoming.headers.accept?.includes('event-stream')) return
      outgoing.writeHead(response.statusCode, response.headers).flushHeaders()
      response.on('error', () => outgoing.destroy()).pipe(outgoing)
      return
    }
    outgoing.writeHead(503).end()
  }).listen(0, '127.0.0.1')
  // As in nginx. With Node's 5 seconds, a client on a busy machine can reuse a connection just as it closes.
  server.keepAliveTimeout = 75_000
  await once(server, 'listening')
  balancer.url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`

  const revision = process.env.FLAGS_TEST_REVISION
  const mesh = new RelayedMesh({
    count: 3,
    ...(revision ? { root: checkOut(revision) } : { program: builtServer }),
    env: { FLAGS_ADMIN_KEY: adminKey },
    args: isBalanced ? ['--public-url', balancer.url, ...args] : args,
    ...options,
  })
  onTestFinished(() => {
    server.close().closeAllConnections()
    mesh.close()
  })
  await mesh.start()
  await call(balancer, 'POST', '/flags?ack=all', { key: 'pay', enabled: true })
  return { mesh, balancer }
}

/** Returns the delays of a mesh in which this node is cut off. */
export function cutOff(index: number): RelayedMesh['delayMs'] {
  return (from, to) => (from === index || to === index ? Number.POSITIVE_INFINITY : 0)
}
