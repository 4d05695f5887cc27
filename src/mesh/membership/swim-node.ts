import Swim, { type SwimMember, type SwimUpdate } from 'swim'
import { packetBytesMax } from '../../base/limits.ts'
import type { Address } from '../../replica/ports.ts'
import type { MemberNews } from './member-news.ts'
import { bytesInCompound, compoundHeaderBytes, encodeSwimMessage, swimTypes } from './swim-messages.ts'

export interface SwimNodeOptions {
  readonly local: Omit<SwimUpdate, 'state'>
  readonly news: Pick<MemberNews, 'take'>
  readonly send: (to: Address, messages: readonly Buffer[]) => void
  /** Called for each direct probe. */
  readonly onPing: (to: Address, seq: number) => void
}

/**
 * Creates an instance of npm `swim`, which keeps the states of the members and runs direct and indirect probes. It
 * sends through `send`, and receives only what its `net` emits. Its own socket would bind all addresses and read every
 * datagram. `prober.ts` starts its probes, `suspicions.ts` ends its suspicions, and `member-news.ts` is its queue.
 */
export function createSwimNode({ local, news, send, onPing }: SwimNodeOptions): Swim {
  const swim = new Swim({
    local,
    // Peers may still know the metadata of an earlier process. Only the incarnation matters.
    preferCurrentMeta: true,
    // Not used. The default codec would load a package.
    codec: 'json',
  })
  const { net, disseminator, failureDetector, membership } = swim
  net.udpSocket.close()
  net.listen = (callback) => callback()
  net.close = () => {}
  disseminator.start = () => {}
  failureDetector.tick = () => {}
  // The original makes a deep copy, which is slow. Metadata is never modified.
  Object.getPrototypeOf(membership.local).data = plainData
  net.sendMessages = (messages, host) => {
    const encoded = messages.map(({ type, data }) => encodeSwimMessage(type, data))
    send(host, encoded)
  }
  // Adds news to each probe.
  net.sendMessage = ({ type, data }, host) => {
    if (type === swimTypes.ping) onPing(host, (data as { readonly seq: number }).seq)
    const message = encodeSwimMessage(type, data)
    send(host, [message, ...news.take(packetBytesMax - compoundHeaderBytes - bytesInCompound(message))])
  }
  return swim
}

function plainData(this: SwimMember): SwimUpdate {
  return { host: this.host, state: this.state, incarnation: this.incarnation, meta: this.meta }
}
