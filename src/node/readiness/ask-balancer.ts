import type { IncomingHttpHeaders } from 'node:http'
import type { RequestOptions } from 'node:https'
import { murmur32 } from '../../base/hashing/hash.ts'
import { request } from '../../base/node-http.ts'
import type { NodeView } from '../../http/ports.ts'
import { type Claim, dataRanks, type OwnStanding } from './standing.ts'

const timeoutMs = 1_000
/** The request: a node's id and a hash of its mesh. */
const peerHeader = 'flags-peer'
/** The response: the number of nodes that serve without the asking one. Version 0.5.0 sends and reads only this. */
const groupHeader = 'flags-group'
/** The fields of `Standing` and a hash of the received `Host`, separated by spaces. */
const standingHeader = 'flags-standing'

type Identity = Pick<NodeView, 'id' | 'identity'>

/** Asks whichever node the load balancer selects. Resolves with undefined unless a ready node of this mesh answers. */
export function askBalancer(url: string, node: Identity): Promise<Claim | undefined> {
  const send = url.startsWith('https:') ? process.getBuiltinModule('node:https').request : request
  const options: RequestOptions = {
    headers: { [peerHeader]: describePeer(node) },
    signal: AbortSignal.timeout(timeoutMs),
    // Use a new connection each time, so that a TCP load balancer can pick another node.
    agent: false,
    // Nothing secret is exchanged, and nodes should not need a CA to talk to each other.
    rejectUnauthorized: false,
  }
  return new Promise((resolve) => {
    send(`${url}/health/ready`, options, (response) => {
      resolve(parseClaim(response.headers, new URL(url).host))
      response.destroy()
    })
      .on('error', () => resolve(undefined))
      .end()
  })
}

/** Returns the headers with which a ready node answers `askBalancer`, and none for other requests. */
export function answerPeer(
  headers: IncomingHttpHeaders,
  { identity }: Identity,
  standing: () => OwnStanding,
): Record<string, string> {
  const peer = headers[peerHeader]
  if (typeof peer !== 'string') return {}
  const [asker = ''] = peer.split(' ')
  if (peer !== describePeer({ id: asker, identity })) return { [groupHeader]: '0' }
  const { id, dataRank, severity, groupSize, highestId, restoredWallMs, liveIds } = standing()
  const servesWithout = asker !== id && !liveIds.includes(asker) && dataRank !== dataRanks.empty
  const hostHash = murmur32(headers.host ?? '')
  return {
    [groupHeader]: String(servesWithout ? groupSize : 0),
    [standingHeader]: [id, dataRank, severity, groupSize, highestId, hostHash, restoredWallMs].join(' '),
  }
}

function parseClaim(headers: IncomingHttpHeaders, host: string): Claim | undefined {
  const group = headers[groupHeader]
  if (group === undefined) return undefined
  const [
    id = '',
    dataRank = dataRanks.established,
    severity = 0,
    groupSize = group,
    highestId = '',
    hostHash,
    restored,
  ] = headers[standingHeader]?.toString().split(' ') ?? []
  return {
    id,
    dataRank: Number(dataRank),
    severity: Number(severity),
    groupSize: Number(groupSize),
    highestId,
    restoredWallMs: restored === undefined ? undefined : Number(restored),
    hasLostAsker: Number(group) > 0,
    isHostRewritten: hostHash !== String(murmur32(host)),
  }
}

function describePeer({ id, identity }: Identity): string {
  return `${id} ${murmur32(`${identity.mesh} ${identity.meshKey}`)}`
}
