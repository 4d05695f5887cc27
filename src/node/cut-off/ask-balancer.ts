import type { RequestOptions } from 'node:https'
import { request } from '../../base/node-http.ts'
import { groupHeader, peerHeader } from '../../http/routes/health.ts'

const timeoutMs = 1_000

/**
 * Asks whichever node the load balancer selects. Resolves with the number of live nodes that serve without this one,
 * or with 0 if the request fails or reaches no such node. See `describePeer` for `peer`.
 */
export function askBalancer(url: string, peer: string): Promise<number> {
  const send = url.startsWith('https:') ? process.getBuiltinModule('node:https').request : request
  const options: RequestOptions = {
    headers: { [peerHeader]: peer },
    signal: AbortSignal.timeout(timeoutMs),
    // Each request has a new connection, which a balancer for TCP can pass to another node.
    agent: false,
    // As between peers, nodes need no certificate authority. Neither the request nor the response has a secret.
    rejectUnauthorized: false,
  }
  return new Promise((resolve) => {
    send(`${url}/health/ready`, options, (response) => {
      resolve(Number(response.headers[groupHeader]) || 0)
      response.destroy()
    })
      .on('error', () => resolve(0))
      .end()
  })
}
