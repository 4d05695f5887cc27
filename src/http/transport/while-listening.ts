import type { Server } from 'node:http'

/** Calls `act` every `ms` milliseconds while the server listens. A server that never starts never emits `close`. */
export function whileListening(server: Server, ms: number, act: () => void): void {
  server.once('listening', () => {
    const timer = setInterval(act, ms).unref()
    server.once('close', () => clearInterval(timer))
  })
}
