import type { Socket } from 'node:net'

/** Maximum milliseconds for which the node discards the rest of a rejected body. */
const lingerMsMax = 30_000
/** Milliseconds without data after which it stops earlier. */
const silenceMsMax = 5_000
/** Maximum connections at the same time, because reading takes processor time. All others close immediately. */
const lingeringMax = 16

let lingering = 0

/**
 * Lets the client finish sending before the connection closes. Python, Java and Ruby clients, among others, send the
 * whole body before they read the response, and would report a broken pipe instead of our error. Node.js reads and
 * discards the rest of the body. Call this before the connection's last response ends.
 */
export function lingerBeforeClose(socket: Socket): void {
  if (socket.destroyed || lingering === lingeringMax) return
  lingering++
  socket.once('close', () => lingering--)
  socket.destroySoon = () => {
    socket.end()
    const close = () => socket.destroy()
    const deadline = setTimeout(close, lingerMsMax).unref()
    socket.setTimeout(silenceMsMax, close)
    socket.once('end', close).once('close', () => clearTimeout(deadline))
  }
}
