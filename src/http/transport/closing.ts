import type { IncomingMessage, Server, ServerResponse } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import type { App } from '../types.ts'

declare module 'fastify' {
  interface FastifyInstance {
    /**
     * Keeps serving for `ms` milliseconds, but closes each connection after its response, so that clients and load
     * balancers open the next one to another node. Does not close the server; `close` does.
     */
    drain(ms: number): Promise<void>
  }
}

/**
 * Closes each connection after its next response. Idle connections stay open, because a client may be sending a request
 * at this moment, and it would be lost.
 */
export function closeAfterResponses(server: Pick<Server, 'prependListener'>): void {
  server.prependListener('request', (_request: IncomingMessage, response: ServerResponse) => {
    response.setHeader('connection', 'close')
  })
}

/** Adds `drain` to the app. It costs nothing per request until it is called. */
export function allowDraining(app: App): void {
  app.decorate('drain', async (ms: number) => {
    closeAfterResponses(app.server)
    await delay(ms)
  })
}

/** Milliseconds between checks for idle connections. */
const sweepMs = 50
/**
 * Maximum milliseconds for requests in flight. Service managers kill a process after 30 s, and the node still has to
 * leave the mesh and close its files.
 */
const finishMsMax = 15_000

/**
 * Closes connections as soon as they are idle, and all others after `finishMs`, because a client may never complete its
 * request.
 */
export function sweepUntilClosed(
  server: Pick<Server, 'closeIdleConnections' | 'closeAllConnections' | 'once'>,
  finishMs = finishMsMax,
): void {
  const sweep = setInterval(() => server.closeIdleConnections(), sweepMs)
  const deadline = setTimeout(() => server.closeAllConnections(), finishMs)
  server.once('close', () => {
    clearInterval(sweep)
    clearTimeout(deadline)
  })
}

/**
 * Shuts down gracefully: first streams (`stopStreams`), then requests in flight, then their connections. Otherwise the
 * server would wait for keep-alive connections to time out.
 */
export function closeGracefully(app: App, stopStreams: () => void): void {
  app.addHook('preClose', async () => {
    stopStreams()
    if (!app.server.listening) return
    await waitForLull(app.server)
    sweepUntilClosed(app.server)
  })
}

const lullMs = 5
const lullAttemptsMax = 200

/**
 * Closing a listener resets the connections that it has not accepted or read yet, and a proxy cannot retry their
 * writes. So wait for a moment without new ones.
 */
async function waitForLull(server: Pick<Server, 'on'>): Promise<void> {
  let hasAccepted = true
  server.on('connection', () => {
    hasAccepted = true
  })
  for (let attempt = 0; hasAccepted && attempt < lullAttemptsMax; attempt++) {
    hasAccepted = false
    await delay(lullMs)
    await new Promise((resolve) => setImmediate(resolve))
  }
}
