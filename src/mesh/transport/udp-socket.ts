import { createSocket, type Socket, type SocketOptions } from 'node:dgram'
import { lookup, V4MAPPED } from 'node:dns'
import { isIPv4 } from 'node:net'
import { setTimeout as delay } from 'node:timers/promises'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import type { Address } from '../../replica/ports.ts'
import { type Endpoint, isLiteral, parseAddress } from './address.ts'

export interface UdpCounters {
  readonly datagramsSent: number
  readonly datagramBytesSent: number
  readonly datagramsReceived: number
  readonly datagramBytesReceived: number
  /** Datagrams that the system refused to send. Losses in the network are not visible. */
  readonly sendErrors: number
}

export interface UdpSocketOptions {
  /** The address or host name to bind. */
  readonly host: string
  /** 0 lets the system choose. */
  readonly port: number
  /** If false, a busy port falls back to one of the next hundred. */
  readonly portFixed: boolean
  /** The discovery port, which an automatically selected mesh port must avoid. */
  readonly multicast?: { readonly port: number } | null
}

/** A UDP socket on one address. Never throws after it was opened. */
export interface UdpSocket {
  readonly port: number
  send(to: Address, datagram: Uint8Array): void
  /** `from` is the source address. */
  onDatagram(listener: (datagram: Uint8Array, from: Endpoint) => void): void
  counters(): UdpCounters
  /** Waits a moment for sent datagrams. */
  close(): Promise<void>
}

/** Size of the receive buffer: several thousand datagrams while the process is busy. */
const receiveBufferBytes = 4 * 1024 * 1024
/** Number of ports to try after one in use. */
const portsTried = 100
/** Lifetime of a cached lookup. Otherwise each datagram would need one. */
const lookupBelievedMs = 10_000
/** Maximum cached names. */
const lookupsMax = 1_000

/** Binds the socket. Rejects with the system's error (`EADDRINUSE`, `EADDRNOTAVAIL`). */
export async function openUdpSocket(options: UdpSocketOptions): Promise<UdpSocket> {
  const last = options.portFixed || options.port === 0 ? options.port : Math.min(options.port + portsTried, 65_535)
  for (let port = options.port; ; port++) {
    if (!options.portFixed && port === options.multicast?.port) continue
    try {
      return wrap(await bind(options.host, port))
    } catch (error) {
      if (port >= last || (error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
    }
  }
}

async function bind(host: string, port: number): Promise<Socket> {
  const socket = createSocket({ type: host.includes(':') ? 'udp6' : 'udp4', lookup: cachedLookup() })
  await new Promise<void>((resolve, reject) => {
    socket.once('error', (error) => {
      socket.close()
      reject(error)
    })
    socket.bind(port, host, resolve)
  })
  socket.removeAllListeners('error')
  try {
    socket.setRecvBufferSize(receiveBufferBytes)
  } catch {
    // The system limit is lower. More datagrams may be dropped, but gossip resends them.
  }
  return socket
}

function wrap(socket: Socket): UdpSocket {
  const counts = {
    datagramsSent: 0,
    datagramBytesSent: 0,
    datagramsReceived: 0,
    datagramBytesReceived: 0,
    sendErrors: 0,
  }
  let pending = 0
  let closing = false
  const port = socket.address().port
  socket.on('error', () => counts.sendErrors++)
  return {
    port,
    send(to, datagram) {
      const endpoint = parseAddress(to)
      if (endpoint === null || closing) {
        counts.sendErrors++
        return
      }
      pending++
      socket.send(datagram, endpoint.port, endpoint.host, (error) => {
        pending--
        if (error) counts.sendErrors++
      })
      counts.datagramsSent++
      counts.datagramBytesSent += datagram.length
    },
    onDatagram(listener) {
      socket.on('message', (datagram, { address, port }) => {
        counts.datagramsReceived++
        counts.datagramBytesReceived += datagram.length
        listener(datagram, { host: address, port })
      })
    },
    counters: () => ({ ...counts }),
    async close() {
      closing = true
      for (let waits = 0; pending > 0 && waits < 20; waits++) await delay(10)
      await new Promise<void>((resolve) => socket.close(() => resolve()))
    },
  }
}

type Lookup = NonNullable<SocketOptions['lookup']>
type LookupResult = Parameters<Parameters<Lookup>[2]>

/** Caches name lookups for a short time, including failed ones. Addresses need none. */
function cachedLookup(): Lookup {
  const responses = new BoundedCache<string, { readonly answer: LookupResult; readonly untilMs: number }>(lookupsMax)
  return (host, options, callback) => {
    // Contrary to its documentation, Node.js passes the socket family as a number.
    const family = options as unknown as 4 | 6
    if (isLiteral(host)) {
      callback(null, family === 6 && isIPv4(host) ? `::ffff:${host}` : host, family)
      return
    }
    const held = responses.get(host)
    if (held !== undefined && held.untilMs > performance.now()) {
      callback(...held.answer)
      return
    }
    lookup(host, { family, all: false, hints: family === 6 ? V4MAPPED : 0 }, (...answer: LookupResult) => {
      responses.set(host, { answer, untilMs: performance.now() + lookupBelievedMs })
      callback(...answer)
    })
  }
}
