import type { IncomingHttpHeaders, IncomingMessage } from 'node:http'
import { BlockList, isIPv4, isIPv6, SocketAddress } from 'node:net'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { memoize } from '../../base/cache/memoize.ts'
import { abbreviateList } from '../../base/text/list-text.ts'
import { fullIPv6 } from '../../base/to-network.ts'
import type { Network } from './limits.ts'

/** Maximum proxies that one request passes. Limits the work for a long header. */
const hopsMax = 16
/** Maximum addresses whose check is cached. */
const cachedMax = 1_000
/** Maximum addresses that the node remembers for the hint, and the time for which it names each. */
const unlistedMax = 16
const hintMs = 600_000

/**
 * Determines the address of the client for rules, limits, guards, receipts and the audit log. Invariants:
 * 1. An entry of `X-Forwarded-For` counts only if a listed proxy has added it, so no caller chooses its own address.
 * 2. An address has one form: IPv4 in decimal, also on an IPv6 socket, and IPv6 as in RFC 5952.
 */
export class ClientAddresses {
  /** True for the address of a listed proxy. Cached, because a check takes several microseconds. */
  readonly #isListed: (address: string) => boolean
  readonly #isBehindWorkers: boolean
  /** Maps addresses whose header the node ignored to the last time, by the monotonic clock. */
  readonly #unlisted = new BoundedCache<string, number>(unlistedMax)

  constructor(trusted: readonly Network[], isBehindWorkers: boolean) {
    this.#isBehindWorkers = isBehindWorkers
    const networks = trusted.length === 0 ? undefined : new BlockList()
    for (const { address, prefixBits } of trusted) networks?.addSubnet(address, prefixBits, addressFamily(address))
    this.#isListed = networks
      ? memoize(cachedMax, (address) => networks.check(address, addressFamily(address)))
      : () => false
  }

  /** Returns the client of a request, or '' if its connection is already closed. */
  ofRequest({ socket, headers }: Pick<IncomingMessage, 'socket' | 'headers'>): string {
    return this.of(socket.remoteAddress, headers)
  }

  /** Returns the client of a request from the connection with the address `peer`. Runs on the fast path. */
  of(peer: string | undefined, headers: IncomingHttpHeaders): string {
    if (peer !== undefined) {
      const address = withoutMapping(peer)
      return headers['x-forwarded-for'] === undefined ? address : this.#behind(address, readHops(headers))
    }
    if (!this.#isBehindWorkers) return ''
    // A worker connects through a socket without an address, and appends the address of its connection.
    const hops = readHops(headers)
    return this.#behind(withoutMapping(hops.pop() ?? ''), hops)
  }

  /** Returns a hint if the node has recently ignored the header. */
  hints(nowMs = performance.now()): string[] {
    const recent = [...this.#unlisted].filter(([, seenMs]) => nowMs - seenMs < hintMs).map(([address]) => address)
    if (recent.length === 0) return []
    return [
      `this node ignores X-Forwarded-For from ${abbreviateList(recent, 3)}, so all callers behind it share one address in rules, guards, limits and the audit log: if it is your proxy, add it to --trust-proxy`,
    ]
  }

  /** Follows the entries from the last to the first, until an address is not that of a listed proxy. */
  #behind(peer: string, hops: readonly string[]): string {
    let client = peer
    for (let i = hops.length - 1; i >= 0; i--) {
      if (!this.#isListed(client)) {
        if (i === hops.length - 1) this.#noteUnlisted(peer)
        break
      }
      const sender = parseHop(hops[i] as string)
      if (sender === undefined) break
      client = sender
    }
    return client
  }

  #noteUnlisted(address: string): void {
    if (address === '') return
    this.#unlisted.set(address, performance.now())
  }
}

/** Returns the last entries of the header. Node.js joins repeated headers with commas. */
function readHops(headers: IncomingHttpHeaders): string[] {
  const header = headers['x-forwarded-for']
  if (typeof header !== 'string') return []
  if (!header.includes(',')) return [header.trim()]
  return header
    .split(',')
    .slice(-hopsMax)
    .map((hop) => hop.trim())
}

/** Returns undefined for an entry such as `unknown`. Some load balancers add the port: `[2001:db8::1]:4711`. */
function parseHop(hop: string): string | undefined {
  if (isIPv4(hop) || fullIPv6.test(hop)) return hop
  const [, inBrackets, beforePort] = /^\[([^\]]+)\](?::\d+)?$|^([\d.]+):\d+$/.exec(hop) ?? []
  const address = inBrackets ?? beforePort ?? hop
  if (isIPv4(address)) return address
  if (!isIPv6(address)) return undefined
  const [withoutZone] = address.split('%')
  return withoutMapping(new SocketAddress({ address: withoutZone, family: 'ipv6' }).address)
}

/** A socket for both families reports an IPv4 client as `::ffff:10.0.0.1`. */
function withoutMapping(address: string): string {
  return address.startsWith('::ffff:') && address.includes('.') ? address.slice('::ffff:'.length) : address
}

function addressFamily(address: string): 'ipv4' | 'ipv6' {
  return address.includes(':') ? 'ipv6' : 'ipv4'
}

/** True if a request came through a proxy. Our own workers add a hop, which does not count. */
export function isForwarded(headers: IncomingHttpHeaders, isFromWorker: boolean): boolean {
  const hops = headers['x-forwarded-for']?.toString().split(',').length ?? 0
  return hops > (isFromWorker ? 1 : 0) || headers.forwarded !== undefined
}
