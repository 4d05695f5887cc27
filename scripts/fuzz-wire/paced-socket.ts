import type { KeyObject } from 'node:crypto'
import { createSocket, type Socket } from 'node:dgram'
import { once } from 'node:events'
import { packetBytesMax } from '../../src/base/limits.ts'
import { decodeSwimMessages, encodeSwimMessage, swimTypes } from '../../src/mesh/membership/swim-messages.ts'
import { parseAddress } from '../../src/mesh/transport/address.ts'
import { Drops } from '../../src/mesh/transport/drops.ts'
import { Seal } from '../../src/mesh/transport/seal.ts'

/** Maximum datagrams in flight. The smallest common receive buffer (208 KB) holds this many of the largest size. */
const batchDatagrams = 64
/** Timeout for the response to a probe. After it, the probe or its response counts as lost. */
const responseMs = 1_000

/**
 * Sends datagrams no faster than the node reads them. A probe follows each batch, and the next batch waits for its
 * response. This also shows that the node keeps answering its peers.
 */
export class PacedSocket {
  /** The number of probes sent. The node counts them as received datagrams too. */
  probes = 0
  /** The number of answered probes. */
  answers = 0
  readonly #socket: Socket
  readonly #seal: Seal
  #sequence = 0
  #answered: (() => void) | null = null

  private constructor(socket: Socket, cluster: string, keyring: readonly KeyObject[]) {
    this.#socket = socket
    const address = `127.0.0.1:${socket.address().port}`
    this.#seal = new Seal({ cluster, keyring, address, bodyBytesMax: packetBytesMax, drops: new Drops() })
    socket.on('message', (datagram) => this.#onDatagram(datagram))
    // A stopped node rejects datagrams. Other checks detect that.
    socket.on('error', () => undefined)
  }

  static async open(to: string, cluster: string, keyring: readonly KeyObject[]): Promise<PacedSocket> {
    const { host, port } = parseAddress(to) ?? { host: '', port: 0 }
    const socket = createSocket('udp4')
    socket.connect(port, host)
    await once(socket, 'connect')
    return new PacedSocket(socket, cluster, keyring)
  }

  /** Sends `count` datagrams from `next`. Resolves when the node has read them or lost some. */
  async send(count: number, next: () => Uint8Array): Promise<void> {
    for (let sent = 0; sent < count; ) {
      for (let i = 0; i < batchDatagrams && sent < count; i++, sent++) this.#socket.send(next())
      await this.#probe()
    }
  }

  close(): void {
    this.#socket.close()
  }

  async #probe(): Promise<void> {
    const ping = encodeSwimMessage(swimTypes.ping, { seq: ++this.#sequence })
    const probe = this.#seal.seal('swim', ping)
    if (probe === null) throw new Error('A probe does not fit a datagram.')
    this.probes++
    const { promise, resolve } = Promise.withResolvers<void>()
    const timer = setTimeout(resolve, responseMs)
    this.#answered = () => {
      this.answers++
      resolve()
    }
    this.#socket.send(probe)
    await promise
    clearTimeout(timer)
    this.#answered = null
  }

  #onDatagram(datagram: Buffer): void {
    const opened = this.#seal.open(datagram)
    const messages = opened?.channel === 'swim' ? decodeSwimMessages(opened.body) : null
    const isResponse = messages?.some(({ event, data }) => event === 'ack' && data.seq === this.#sequence)
    if (isResponse) this.#answered?.()
  }
}
