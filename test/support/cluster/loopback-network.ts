import { randomBytes } from 'node:crypto'
import { createSocket } from 'node:dgram'
import pino from 'pino'
import { randomFraction, seededRandom } from '../../../src/base/random.ts'
import type { KnownPeer } from '../../../src/mesh/discovery/known-peers.ts'
import { createMesh, type Mesh, type MeshOptions } from '../../../src/mesh/mesh.ts'
import type { Address, MemberEvent, MemberState } from '../../../src/replica/ports.ts'
import { untilTrue } from './until.ts'

export interface Node {
  readonly mesh: Mesh
  readonly options: MeshOptions
  readonly url: string
  readonly events: MemberEvent[]
}

/**
 * Mesh nodes in this process, connected by real sockets on loopback. The network between them can drop datagrams and
 * cut links.
 */
export class LoopbackNetwork {
  readonly nodes: Node[] = []
  /** Datagrams that the simulated faults dropped. */
  lost = 0
  /** The fraction of datagrams to drop. */
  lossRatio = 0
  /** Returns true for a link that drops everything in this direction. */
  cut: (from: Address, to: Address) => boolean = () => false
  readonly #defaults: Partial<MeshOptions>
  readonly #random

  constructor(defaults: Partial<MeshOptions> = {}, seed = 1) {
    this.#random = seededRandom(seed)
    this.#defaults = { cluster: `test-${randomBytes(6).toString('hex')}`, ...defaults }
  }

  /** Adds a node that is bound but not started. */
  async open(options: Partial<MeshOptions> = {}): Promise<Node> {
    let address: Address = ''
    const all: MeshOptions = {
      host: '127.0.0.1',
      port: 0,
      portFixed: true,
      advertise: null,
      name: '',
      cluster: '',
      keyring: [],
      multicast: null,
      seeds: [],
      nodeId: randomBytes(8).toString('hex'),
      random: this.#random,
      logger: pino({ level: 'silent' }),
      ...this.#defaults,
      ...options,
      hears: (from) => this.#carries(from, address),
    }
    const mesh = await createMesh(all)
    address = mesh.address
    const node: Node = { mesh, options: all, url: `http://127.0.0.1:${mesh.address.split(':')[1]}`, events: [] }
    mesh.membership.onMember((event) => node.events.push(event))
    this.nodes.push(node)
    return node
  }

  /** `peers` are those of an earlier run. */
  async start(options: Partial<MeshOptions> = {}, peers: readonly KnownPeer[] = []): Promise<Node> {
    const node = await this.open(options)
    await node.mesh.start(node.url, peers)
    return node
  }

  /** Starts `count` nodes. The later ones join the first. */
  async startJoined(count: number, options: Partial<MeshOptions> = {}): Promise<readonly Node[]> {
    const started: Node[] = []
    for (let i = 0; i < count; i++) started.push(await this.start(options))
    for (const node of started.slice(1)) node.mesh.membership.join([started[0]!.mesh.address])
    await untilAllSee(started, 'alive')
    return started
  }

  async stop(): Promise<void> {
    await Promise.all(this.nodes.splice(0).map((node) => node.mesh.stop()))
  }

  /** Cuts a node off and then stops it. Its peers see the same as after `kill -9`. */
  async kill(node: Node): Promise<void> {
    const { cut } = this
    const { address } = node.mesh
    this.cut = (from, to) => from === address || to === address || cut(from, to)
    this.nodes.splice(this.nodes.indexOf(node), 1)
    await node.mesh.stop()
    await this.#drain()
    this.cut = cut
  }

  /**
   * Waits until each node has read all earlier datagrams. A loopback socket is a queue, and this datagram is its last.
   */
  async #drain(): Promise<void> {
    const malformed = (node: Node) => node.mesh.counters().drops.malformed
    const marks = this.nodes.map((node) => ({ node, before: malformed(node) }))
    const socket = createSocket('udp4')
    for (const { node } of marks) socket.send(Buffer.from('mark'), Number(node.mesh.address.split(':')[1]), '127.0.0.1')
    await untilTrue('all have read the mark', () => marks.every(({ node, before }) => malformed(node) > before))
    socket.close()
  }

  #carries(from: Address, to: Address): boolean {
    const carries = !this.cut(from, to) && randomFraction(this.#random) >= this.lossRatio
    if (!carries) this.lost++
    return carries
  }
}

/** Returns the state in which `node` sees `peer`, or undefined if it does not know the peer. */
export function seen(node: Node, peer: Node): MemberState | undefined {
  return node.mesh.membership.members().find(({ address }) => address === peer.mesh.address)?.state
}

/** Waits until all nodes see each other in this state. */
export async function untilAllSee(nodes: readonly Node[], state: MemberState, deadlineMs?: number): Promise<void> {
  const addresses = nodes.map(({ mesh }) => mesh.address)
  const seesAll = ({ mesh }: Node) => {
    const states = new Map(mesh.membership.members().map((member) => [member.address, member.state]))
    return addresses.every((address) => address === mesh.address || states.get(address) === state)
  }
  await untilTrue(`all ${nodes.length} nodes see each other ${state}`, () => nodes.every(seesAll), deadlineMs)
}
