import type { Server } from 'node:http'

/**
 * Returns the event that a server emits when a connection is ready for requests. Avoids loading `node:tls`, which few
 * nodes need.
 */
export function connectionEvent(server: Server): 'connection' | 'secureConnection' {
  return 'setSecureContext' in server ? 'secureConnection' : 'connection'
}
