import { createSocket, type Socket } from 'node:dgram'
import type { AddressInfo } from 'node:net'
import { expect, onTestFinished, test } from 'vitest'
import { packetBytesMax } from '../../../src/base/limits.ts'
import { encodeHello } from '../../../src/mesh/discovery/hello.ts'
import { encodeSwimMessage, swimTypes } from '../../../src/mesh/membership/swim-messages.ts'
import { Drops } from '../../../src/mesh/transport/drops.ts'
import { type Channel, Seal } from '../../../src/mesh/transport/seal.ts'
import { encodePacket } from '../../../src/replica/wire/wire.ts'
import { ask, convergence, meshOf } from '../../support/cluster/api.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'
import { startRawPeer } from '../../support/cluster/raw-peer.ts'
import { until } from '../../support/cluster/until.ts'

/** Sends arbitrary datagrams with a forged sender. In a mesh without a key, that requires nothing else. */
class Spoofer {
  readonly #socket: Socket
  readonly #cluster: string
  readonly #port: number
  sentBytes = 0

  constructor(socket: Socket, cluster: string, meshAddress: string) {
    this.#socket = socket
    this.#cluster = cluster
    this.#port = Number(meshAddress.split(':')[1])
  }

  async send(as: string, channel: Channel, body: Uint8Array): Promise<void> {
    const options = {
      cluster: this.#cluster,
      keyring: [],
      address: as,
      bodyBytesMax: packetBytesMax,
      drops: new Drops(),
    }
    const datagram = new Seal(options).seal(channel, body) as Buffer
    this.sentBytes += datagram.length
    await new Promise<void>((resolve) => this.#socket.send(datagram, this.#port, '127.0.0.1', () => resolve()))
  }

  /** Waits until the node has read all earlier datagrams. Its socket is a queue, and it answers the last datagram. */
  async drain(): Promise<void> {
    let answered = 0
    this.#socket.on('message', () => answered++)
    const own = `127.0.0.1:${(this.#socket.address() as AddressInfo).port}`
    await until('the node has read it all', async () => {
      await this.send(own, 'swim', encodeSwimMessage(swimTypes.ping, { seq: 1 }))
      return answered > 0 ? true : null
    })
  }
}

const url = 'http://10.9.9.9:8080'
const hello = encodeHello({ id: 'ab'.repeat(8), name: '', url, incarnation: 2_000_000_000, viewDigest: 0 })

async function openSocket(): Promise<Socket> {
  const socket = createSocket('udp4')
  await new Promise<void>((resolve) => socket.bind(0, '127.0.0.1', resolve))
  onTestFinished(() => void socket.close())
  return socket
}

async function start(count = 2) {
  const cluster = uniqueCluster()
  const nodes = await Promise.all(
    Array.from({ length: count }, () =>
      startNode({ dataDir: makeDirectory(), cluster, args: ['--multicast', '239.255.70.71:7947'] }),
    ),
  )
  await convergence(nodes)
  const [node] = nodes as [NodeProcess]
  const { members } = await meshOf(node)
  const { address = '' } = members.find((member) => member.url === node.url) ?? {}
  return { cluster, nodes, node, spoofer: new Spoofer(await openSocket(), cluster, address) }
}

test('3,000 invented nodes never become members, and a named address receives less than was sent in its name', async () => {
  const { cluster, nodes, node, spoofer } = await start()
  const victim = await openSocket()
  let victimBytes = 0
  victim.on('message', (datagram) => {
    victimBytes += datagram.length
  })
  for (let i = 0; i < 3_000; i++) await spoofer.send(`10.${i % 200}.${i >> 8}.${i & 255}:7946`, 'hello', hello)
  const address = `127.0.0.1:${(victim.address() as AddressInfo).port}`
  const named = {
    host: address,
    state: 0,
    incarnation: 2_000_000_000,
    meta: { id: 'cd'.repeat(8), url, left: false, name: '' },
  }
  const sentBefore = spoofer.sentBytes
  for (let i = 0; i < 200; i++) {
    await spoofer.send(address, 'hello', hello)
    await spoofer.send(address, 'swim', encodeSwimMessage(swimTypes.sync, named))
    await spoofer.send(address, 'swim', encodeSwimMessage(swimTypes.ping, { seq: i }))
    await spoofer.send(`10.1.1.${i}:7946`, 'swim', encodeSwimMessage(swimTypes.update, named))
  }
  const inHisName = spoofer.sentBytes - sentBefore
  await spoofer.drain()
  expect(victimBytes).toBeGreaterThan(0)
  expect(victimBytes).toBeLessThan(inHisName)
  expect((await meshOf(node)).members).toHaveLength(nodes.length)
  // A peer that receives datagrams at its address can still join.
  const peer = await startRawPeer(cluster)
  onTestFinished(() => peer.stop())
  await until('the peer is a member', async () => ((await meshOf(node)).members.length === 3 ? true : null))
})

test('three made-up peers that call its clock wrong stop no write', async () => {
  const { node, spoofer } = await start()
  const accusation = encodePacket({
    root: '0'.repeat(16),
    wallMs: Date.now() - 3_600_000,
    aheadMs: 3_600_000,
    durable: true,
    answer: false,
    syncHint: false,
    toAll: false,
    leaving: false,
    farewell: 1,
    others: 0,
    rumors: [],
    announcements: [],
    acks: [],
  })
  for (let round = 0; round < 5; round++) {
    for (let i = 0; i < 3; i++) {
      await spoofer.send(`10.0.0.${i}:7946`, 'hello', hello)
      await spoofer.send(`10.0.0.${i}:7946`, 'replica', accusation)
    }
  }
  await spoofer.drain()
  expect((await ask(node, 'POST', '/flags', { key: 'first' }))?.status).toBe(201)
})
