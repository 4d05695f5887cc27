import { createSocket, type Socket } from 'node:dgram'
import { type Random, randomFraction } from '../../base/random.ts'
import type { Endpoint } from '../transport/address.ts'
import type { MeshLogger } from '../transport/logger.ts'

export interface MulticastOptions {
  readonly group: Endpoint
  /** Returns the present addresses of the interfaces for announcements. */
  readonly interfaces: () => readonly string[]
  readonly random: Random
  readonly logger: MeshLogger
  /** Returns the current encrypted announcement. */
  readonly announcement: () => Uint8Array
  /** The same for nodes of version 0.1.0. */
  readonly namelessAnnouncement: () => Uint8Array
  /** Number of known members. */
  readonly memberCount: () => number
  readonly onDatagram: (datagram: Uint8Array, from: Endpoint) => void
}

/** Pauses between the first announcements. Repeats reach nodes that missed one or are still starting. */
const firstGapsMs = [100, 200, 400, 800, 1_600]
/** Pause between later announcements, so that a restored network is noticed within seconds. */
const steadyGapMs = 5_000
/**
 * A node skips its announcement if it has heard this many since its last one (Trickle, RFC 6206). Every node processes
 * every announcement, so their number must not grow with the cluster.
 */
const redundantFrom = 6
/** Announcements stay on the local network. */
const timeToLive = 1

/**
 * Announces a node to a multicast group and receives the announcements of others. Follows changes of the interfaces.
 * If an interface cannot join the group, logs this once, and tries again before each announcement.
 */
export class MulticastDiscovery {
  readonly #options: MulticastOptions
  /** The addresses of the interfaces for which the sockets are open. */
  #interfaces: string | null = null
  #listener: Socket | null = null
  /** The interfaces on which the listener has joined the group. */
  readonly #joined = new Set<string>()
  /** By interface. */
  readonly #senders = new Map<string, Socket>()
  /** The interfaces whose failure was logged. */
  readonly #failed = new Set<string>()
  #timer: NodeJS.Timeout | undefined
  #sent = 0
  /** Announcements heard from other nodes since ours was last due. */
  #received = 0
  /** Number of members before the first announcement. */
  #membersBefore = 0
  #sending: Promise<void> = Promise.resolve()
  #stopped = false

  private constructor(options: MulticastOptions) {
    this.#options = options
  }

  /** Resolves after the first announcement. Never rejects. */
  static async start(options: MulticastOptions): Promise<MulticastDiscovery> {
    const discovery = new MulticastDiscovery(options)
    discovery.#sendNext()
    await discovery.#sending
    return discovery
  }

  /** Restarts the initial burst of announcements, unless it is still running. */
  announce(): void {
    if (this.#sent > firstGapsMs.length) this.restart()
  }

  /** Restarts the initial burst, because the node has moved to another network. */
  restart(): void {
    this.#sent = 0
    this.#membersBefore = this.#options.memberCount()
    this.#sendNext()
  }

  /** Counts an announcement from this cluster. Only members' announcements can make ours redundant. */
  onAnnouncement(isFromMember: boolean): void {
    if (isFromMember || this.#sent <= firstGapsMs.length) this.#received++
  }

  /** True from a change of the interfaces until the next announcement. */
  isOutdated(): boolean {
    return this.#options.interfaces().join() !== this.#interfaces
  }

  async stop(): Promise<void> {
    this.#stopped = true
    await this.#sending
    clearTimeout(this.#timer)
    await this.#close()
  }

  #sendNext(): void {
    this.#sending = this.#sending.then(() => this.#send())
  }

  async #send(): Promise<void> {
    await this.#followInterfaces()
    if (this.#stopped) return
    const { group, random, announcement, namelessAnnouncement, memberCount } = this.#options
    // The first announcements alternate between the two forms, because they are most of the work when many nodes start
    // together.
    const isSteady = this.#sent >= firstGapsMs.length
    const forms = isSteady
      ? [announcement, namelessAnnouncement]
      : [this.#sent % 2 === 0 ? announcement : namelessAnnouncement]
    const isRedundant = this.#sent > 0 && this.#received >= redundantFrom
    this.#received = 0
    for (const datagram of isRedundant ? [] : forms.map((form) => form())) {
      for (const sender of this.#senders.values()) sender.send(datagram, group.port, group.host, () => {})
    }
    // After both forms, members inform the others of this node. When many nodes start together, each of them receives
    // every announcement.
    const isKnown = this.#sent > 0 && memberCount() > this.#membersBefore
    if (isKnown) this.#sent = Math.max(this.#sent, firstGapsMs.length - 1)
    const gapMs = firstGapsMs[this.#sent++] ?? steadyGapMs
    clearTimeout(this.#timer)
    this.#timer = setTimeout(() => this.#sendNext(), gapMs * (0.75 + randomFraction(random) / 2))
  }

  async #followInterfaces(): Promise<void> {
    const { group, interfaces, logger } = this.#options
    const present = interfaces()
    const isChanged = present.join() !== this.#interfaces
    this.#interfaces = present.join()
    if (isChanged) {
      this.#failed.clear()
      await this.#close()
    }
    try {
      const listener = this.#listener ?? (await listen(this.#options))
      this.#listener = listener
      for (const address of present) if (!this.#senders.has(address)) await this.#open(listener, address)
      if (this.#senders.size === 0) throw new Error(`no interface of ${present.join(', ') || 'this host'} can join`)
    } catch (error) {
      if (isChanged) logger.warn({ group, error: String(error) }, 'multicast discovery failed')
    }
  }

  async #open(listener: Socket, address: string): Promise<void> {
    const { group, logger } = this.#options
    try {
      if (!this.#joined.has(address)) addMembership(listener, group.host, address)
      this.#joined.add(address)
      this.#senders.set(address, await openSender(address))
      if (this.#failed.delete(address))
        logger.info({ group, interface: address }, 'interface joined the multicast group')
    } catch (error) {
      if (!this.#failed.has(address))
        logger.warn({ group, interface: address, error: String(error) }, 'interface cannot join the multicast group')
      this.#failed.add(address)
    }
  }

  async #close(): Promise<void> {
    const sockets = [...this.#senders.values(), ...(this.#listener === null ? [] : [this.#listener])]
    this.#senders.clear()
    this.#joined.clear()
    this.#listener = null
    await Promise.all(sockets.map(close))
  }
}

/**
 * Receives the announcements of a group without sending. Resolves with a function that stops. Rejects if no interface
 * can join.
 */
export async function listenToGroup(
  group: Endpoint,
  interfaces: readonly string[],
  onDatagram: (datagram: Uint8Array, from: Endpoint) => void,
): Promise<() => Promise<void>> {
  const listener = await listen({ group, onDatagram })
  if (!interfaces.map((address) => join(listener, group.host, address)).includes(true)) {
    await close(listener)
    throw new Error(`no interface of ${interfaces.join(', ') || 'this host'} can join ${group.host}`)
  }
  return () => close(listener)
}

async function listen({ group, onDatagram }: Pick<MulticastOptions, 'group' | 'onDatagram'>): Promise<Socket> {
  const socket = createSocket({ type: 'udp4', reuseAddr: true })
  // A socket bound to the group receives only its datagrams. Windows does not support this.
  await bind(socket, group.port, process.platform === 'win32' ? '0.0.0.0' : group.host)
  return socket.on('message', (datagram, { address, port }) => onDatagram(datagram, { host: address, port }))
}

function addMembership(socket: Socket, group: string, address: string): void {
  try {
    socket.addMembership(group, address)
  } catch (error) {
    // The interface has several addresses, and has joined with another one.
    if ((error as NodeJS.ErrnoException).code !== 'EADDRINUSE') throw error
  }
}

function join(socket: Socket, group: string, address: string): boolean {
  try {
    addMembership(socket, group, address)
    return true
  } catch {
    // For example a tunnel or an inactive interface. Others may work.
    return false
  }
}

/** One socket per interface, because the interface cannot be set for a single datagram. */
async function openSender(address: string): Promise<Socket> {
  const socket = createSocket('udp4')
  await bind(socket, 0, address)
  socket.setMulticastInterface(address)
  socket.setMulticastTTL(timeToLive)
  // Delivers announcements to other nodes on this machine.
  socket.setMulticastLoopback(true)
  return socket
}

async function bind(socket: Socket, port: number, address: string): Promise<void> {
  await new Promise<void>((resolve, reject) => {
    socket.once('error', (error) => {
      socket.close()
      reject(error)
    })
    socket.bind(port, address, resolve)
  })
  // Later errors affect single datagrams, and announcements are repeated.
  socket.removeAllListeners('error').on('error', () => {})
}

async function close(socket: Socket): Promise<void> {
  await new Promise<void>((resolve) => socket.close(() => resolve()))
}
