import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { buffer } from 'node:stream/consumers'
import { pino } from 'pino'
import type { Now } from '../../../src/base/clock.ts'
import type { RegisterChange } from '../../../src/base/register.ts'
import { Mesh } from '../../../src/mesh/mesh.ts'
import type { Keyring } from '../../../src/mesh/transport/keyring.ts'
import { openUdpSocket, type UdpSocket } from '../../../src/mesh/transport/udp-socket.ts'
import { collectionEffects, meshEffects } from '../../../src/node/replica-effects.ts'
import { type Address, type Collection, noNotes, type Replica } from '../../../src/replica/ports.ts'
import { createReplica } from '../../../src/replica/replica.ts'
import { MemoryStore } from '../../../src/storage/memory-store.ts'

/** A mesh member that writes registers without validation, as a faulty, newer or hostile node could. */
export interface RawPeer {
  readonly replica: Replica
  readonly rules: Collection
  readonly mesh: Mesh
  /** Writes registers without validation. */
  write(changes: readonly RegisterChange[]): void
  /** Leaves the mesh. Further calls return the same promise. */
  stop(): Promise<void>
}

export interface RawPeerOptions {
  readonly keyring?: Keyring
  /** The address to join, with multicast disabled. Default: discovery on the default multicast group. */
  readonly join?: Address
  /** Called with each datagram as sent on the wire. */
  readonly onDatagram?: (datagram: Uint8Array) => void
  /** Called with each bulk frame before encryption. */
  readonly onFrame?: (frame: Uint8Array) => void
}

const random = { uint32: () => randomBytes(4).readUInt32LE() }
const now = (): Now => ({ monotonicMs: performance.now(), wallMs: Date.now() })

/** Joins the mesh with this name on loopback. */
export async function startRawPeer(cluster: string, options: RawPeerOptions = {}): Promise<RawPeer> {
  const { keyring = [], join, onDatagram = () => undefined, onFrame = () => undefined } = options
  const id = randomBytes(8).toString('hex')
  const socket = await openUdpSocket({ host: '127.0.0.1', port: 0, portFixed: true })
  const settings = {
    host: '127.0.0.1',
    port: 0,
    portFixed: true,
    advertise: null,
    name: '',
    cluster,
    keyring,
    multicast: join === undefined ? { host: '239.255.70.71', port: 7947 } : null,
    seeds: [],
    nodeId: id,
    random,
    logger: pino({ level: 'silent' }),
  }
  const mesh = new Mesh(settings, tapped(socket, onDatagram), settings.host)
  const sendBulk = (to: Address, frame: Uint8Array) => {
    onFrame(frame)
    mesh.sendBulk(to, frame)
  }
  const sendPacket = (to: Address, packet: Uint8Array) => mesh.sendPacket(to, packet)
  const effects = meshEffects({ sendPacket, sendBulk, isSending: () => false }, now, () => replica)
  const store = new MemoryStore()
  const kept = collectionEffects({
    store: () => store,
    now,
    collection: () => rules,
    onEvent: () => undefined,
    onForgotten: () => undefined,
    onFailure: () => undefined,
  })
  const replica: Replica = createReplica({
    self: mesh.address,
    id,
    random,
    effects,
    collections: [{ name: 'rules', effects: kept }],
  })
  const rules = replica.collection('rules')
  replica.start(now(), { records: [], notes: noNotes })
  const server = createServer(async (request, response) => {
    // null if the connection breaks, for example when this peer stops.
    const frame = await buffer(request).catch(() => null)
    if (frame !== null) response.writeHead(mesh.receiveBulk(frame) ? 204 : 400).end()
  }).listen(0, '127.0.0.1')
  await once(server, 'listening')
  mesh.onPacket((from, packet) => replica.onPacket(now(), from, packet))
  mesh.onBulk((from, frame) => replica.onBulk(now(), from, frame))
  mesh.membership.onMember((event) => replica.onMember(now(), event))
  await mesh.start(`http://127.0.0.1:${(server.address() as AddressInfo).port}`)
  if (join !== undefined) mesh.membership.join([join])
  let stopped: Promise<void> | undefined
  async function stop(): Promise<void> {
    await mesh.stop()
    server.closeAllConnections()
    server.close()
  }
  return {
    replica,
    rules,
    mesh,
    write: (changes) => void rules.write(now(), changes),
    stop: () => (stopped ??= stop()),
  }
}

function tapped(socket: UdpSocket, onDatagram: (datagram: Uint8Array) => void): UdpSocket {
  return {
    ...socket,
    send(to, datagram) {
      onDatagram(datagram)
      socket.send(to, datagram)
    },
  }
}
