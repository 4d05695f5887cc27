import type { Server, ServerResponse } from 'node:http'
import type { Socket } from 'node:net'
import { connectionEvent } from './connection-event.ts'
import { whileListening } from './while-listening.ts'

/** A connection with its current response, in the property that Node.js uses. */
type RespondingSocket = Socket & { readonly _httpMessage?: ServerResponse | null }

/** The received bytes of a connection, and how many checks found no new one. */
interface Progress {
  readonly bytes: number
  silentChecks: number
}

const checksMax = 6

/**
 * Rejects a request with 408 if its client sends nothing for `silenceMs`, however long the whole upload takes. Checks
 * all connections at intervals, because a timeout for each socket costs 7 % of an evaluation. Counts checks rather than
 * time, because a busy node reads received bytes late, but always between two checks.
 */
export function limitSilence(server: Server, silenceMs: number): void {
  const connections = new Map<RespondingSocket, Progress | null>()
  server.on(connectionEvent(server), (socket: RespondingSocket) => {
    connections.set(socket, null)
    socket.once('close', () => connections.delete(socket))
  })

  function check(): void {
    for (const [socket, progress] of connections) {
      const response = socket._httpMessage
      // Other timeouts limit headers and idle connections.
      if (!response || response.req.complete) {
        if (progress !== null) connections.set(socket, null)
      } else if (progress?.bytes !== socket.bytesRead) {
        connections.set(socket, { bytes: socket.bytesRead, silentChecks: 0 })
      } else if (++progress.silentChecks === checksMax) {
        const error = Object.assign(new Error('The client has stopped sending.'), { code: 'ERR_HTTP_REQUEST_TIMEOUT' })
        if (!server.emit('clientError', error, socket)) socket.destroy()
      }
    }
  }

  whileListening(server, silenceMs / checksMax, check)
}
