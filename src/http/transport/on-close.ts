import type { Writable } from 'node:stream'

/**
 * Releases what a response holds when it ends. Does so immediately if the client has left during an earlier pause,
 * because the event `close` has then passed.
 */
export function onClose(response: Writable, release: () => void): void {
  if (response.destroyed) release()
  else response.once('close', release)
}
