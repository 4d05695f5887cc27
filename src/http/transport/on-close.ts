import type { Writable } from 'node:stream'

/**
 * Releases a response's resources when it ends. If the client has already disconnected, `close` will not fire again, so
 * they are released immediately.
 */
export function onClose(response: Writable, release: () => void): void {
  if (response.destroyed) release()
  else response.once('close', release)
}
