import type { Socket } from 'node:net'

/** Maximum milliseconds for which the node discards the rest of a rejected body. */
const lingerMsMax = 30_000
/** Milliseconds without data after which it stops earlier. */
const silenceMsMax = 5_000
/** Maximum connections at the same time, because reading takes processor time. All others close immediately. */
const lingeringMax = 16

let lingering = 0

/**
 * Lets the client finish its request before the connection closes. Clients such as those of Python, Java and Ruby send
 * the whole body before they read the response. If the connection closes first, they report a broken pipe instead of
 * the reason. Node.js reads and discards the rest of the body. Call it before the last response of a connection ends.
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
