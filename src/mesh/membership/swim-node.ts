import Swim, { type SwimUpdate } from 'swim'
import { packetBytesMax } from '../../base/limits.ts'
import type { Address } from '../../replica/ports.ts'
import { bytesLeftBeside, encodeSwimMessage, packSwimMessages, swimTypes } from './swim-messages.ts'

/**
 * One member is probed per interval. With ten intervals of suspicion, ten nodes notice a crash within 7 s, and a live
 * suspect has twenty chances to answer, of which it needs one.
 */
const probeIntervalMs = 500
export const suspicionMs = 10 * probeIntervalMs
/** Time for a direct answer: a hundred round trips of a local network, or a short pause of a busy process. */
const pingTimeoutMs = 150
/** Time for an indirect answer through three other members. */
const pingReqTimeoutMs = 350
/**
 * Factor for the interval and both timeouts on slow networks. The suspicion lasts as long on all nodes, so that they
 * agree on deaths. Members notify suspects at the same rate, so a live one has as many chances to answer.
 */
const slowFactor = 5

export interface SwimNodeOptions {
  readonly address: Address
  readonly incarnation: number
  readonly meta: SwimUpdate['meta']
  /** True: fewer probes with longer timeouts. Default: false. */
  readonly slowNetwork?: boolean
  readonly send: (to: Address, bytes: Uint8Array) => void
}

/**
 * Creates an instance of npm `swim` without its socket and codec. It sends through `send`, receives only what its `net`
 * emits, and keeps its own timers. Its own socket would bind all addresses and read every datagram. Its own encoding
 * uses a deprecated Buffer constructor, which took a tenth of the time to join a mesh.
 */
export function createSwimNode({ address, incarnation, meta, slowNetwork = false, send }: SwimNodeOptions): Swim {
  const factor = slowNetwork ? slowFactor : 1
  const swim = new Swim({
    local: { host: address, meta, incarnation },
    interval: factor * probeIntervalMs,
    pingTimeout: factor * pingTimeoutMs,
    pingReqTimeout: factor * pingReqTimeoutMs,
    suspectTimeout: suspicionMs,
    // Peers may still know the metadata of an earlier process. Only the incarnation matters.
    preferCurrentMeta: true,
    // The value of memberlist. Changes are also pushed immediately (see `News`), and exchanged with complete member
    // lists.
    disseminationFactor: 4,
    // Not used. The default codec would load a package.
    codec: 'json',
  })
  const { net, disseminator } = swim
  net.udpSocket.close()
  net.listen = (callback) => callback()
  net.close = () => {}
  disseminator.serializeUpdate = (update) => encodeSwimMessage(swimTypes.update, update)
  net.sendMessages = (messages, host) => {
    const encoded = messages.map(({ type, data }) => encodeSwimMessage(type, data))
    for (const datagram of packSwimMessages(encoded, packetBytesMax)) send(host, datagram)
  }
  // Adds news to each probe.
  net.sendMessage = ({ type, data }, host) => {
    const message = encodeSwimMessage(type, data)
    const news = disseminator.getUpdatesUpTo(bytesLeftBeside(message, packetBytesMax))
    for (const datagram of packSwimMessages([message, ...news], packetBytesMax)) send(host, datagram)
  }
  swim.membership.suspectListener = (member) => suspectOnce(swim, member)
  return swim
}

/**
 * swim restarts a suspicion with each failed probe. In a mesh of up to ten members, a crashed member would never be
 * declared dead. A member that has sent something since its probe is not suspect.
 */
function suspectOnce({ membership }: Swim, probed: SwimUpdate): void {
  const member = membership.get(probed.host)
  const pending = membership.hostToSuspectTimeout[probed.host] !== undefined
  if (member !== undefined && member.incarnation === probed.incarnation && !pending) membership.onSuspect(member)
}
