import type { ChildProcess } from 'node:child_process'
import { createSocket } from 'node:dgram'
import { once } from 'node:events'
import { mkdtempSync, rmSync } from 'node:fs'
import { type AddressInfo, connect, createServer, type Socket } from 'node:net'
import { tmpdir } from 'node:os'
import { basename, join } from 'node:path'
import { freeTcpPort, freeUdpPort } from '../../../scripts/cluster/free-ports.ts'
import { convergence } from './api.ts'
import { type LaunchOptions, type NodeProcess, spawnMain, whenReady } from './launch.ts'

export interface RelayedMeshOptions extends LaunchOptions {
  readonly count: number
  /** The ports at which clients reach the nodes. Default: free ones. */
  readonly httpPorts?: readonly number[]
  readonly args?: readonly string[]
  readonly delayMs?: RelayedMesh['delayMs']
}

/** The ports at which a node listens, and those of its relays, which it advertises. */
interface Ports {
  readonly http: number
  readonly mesh: number
  readonly relayedHttp: number
  readonly relayedMesh: number
}

/** Real nodes on loopback, whose traffic between each other passes relays in this process. Clients connect directly. */
export class RelayedMesh {
  readonly nodes: NodeProcess[] = []
  /** Returns the delay between two nodes by their indexes, or Infinity to drop. The sender is -1 for TCP. */
  delayMs: (from: number, to: number) => number
  readonly #options: RelayedMeshOptions
  readonly #directory = mkdtempSync(join(tmpdir(), 'flags-relayed-'))
  readonly #ports: Ports[] = []
  readonly #children: ChildProcess[] = []
  readonly #relays: { close(): void }[] = []
  #isClosed = false

  constructor(options: RelayedMeshOptions) {
    this.#options = options
    this.delayMs = options.delayMs ?? (() => 0)
  }

  /** Resolves when all nodes see each other. Call `close` also if it fails. */
  async start(): Promise<void> {
    for (let index = 0; index < this.#options.count; index++) await this.addNode(index)
    await convergence(this.nodes, this.#options.env?.FLAGS_ADMIN_KEY)
  }

  /** Starts a node at a new mesh address. */
  async addNode(index: number): Promise<void> {
    const relayed = { relayedHttp: await this.#relayTcp(index), relayedMesh: await this.#relayUdp(index) }
    const http = this.#options.httpPorts?.[index] ?? (await freeTcpPort())
    this.#ports[index] = { ...relayed, http, mesh: await freeUdpPort() }
    await this.startNode(index)
  }

  dataDir(index: number): string {
    return join(this.#directory, `${index}`)
  }

  node(index: number): NodeProcess {
    return this.nodes[index % this.nodes.length] as NodeProcess
  }

  /** Starts a node, also one that has stopped, and waits for this message in its log. */
  async startNode(index: number, message: 'ready' | 'listening' = 'ready'): Promise<void> {
    const { http, mesh, relayedHttp, relayedMesh } = this.#ports[index] as Ports
    const seeds = this.#ports
      .filter((_ports, other) => other !== index)
      .map((ports) => `127.0.0.1:${ports.relayedMesh}`)
    const args = [
      ...['--name', `node-${index}`, '--cluster', basename(this.#directory), '--data-dir', this.dataDir(index)],
      ...['--host', '127.0.0.1', '--port', `${http}`, '--mesh-port', `${mesh}`, '--multicast', 'off'],
      ...['--advertise', `127.0.0.1:${relayedMesh}`, '--advertise-port', `${relayedHttp}`],
      ...(seeds.length > 0 ? ['--seeds', seeds.join()] : ['--new-mesh']),
      ...(this.#options.args ?? []),
    ]
    const child = spawnMain(args, this.#options)
    this.#children.push(child)
    this.nodes[index] = { ...(await whenReady(child, undefined, message)), url: `http://127.0.0.1:${http}` }
  }

  close(): void {
    if (this.#isClosed) return
    this.#isClosed = true
    for (const child of this.#children) child.kill('SIGKILL')
    for (const relay of this.#relays) relay.close()
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 })
  }

  async #relayUdp(to: number): Promise<number> {
    const socket = createSocket({ type: 'udp4', recvBufferSize: 4 << 20 }).bind(0, '127.0.0.1')
    this.#relays.push(socket)
    socket.on('message', (datagram, { port }) => {
      // Nobody answers at the address of a replaced node.
      if (this.#ports[to]?.relayedMesh !== socket.address().port) return
      const from = this.#ports.findIndex(({ mesh }) => mesh === port)
      this.#after(this.delayMs(from, to), () => socket.send(datagram, this.#ports[to]?.mesh, '127.0.0.1'))
    })
    await once(socket, 'listening')
    return socket.address().port
  }

  async #relayTcp(to: number): Promise<number> {
    const pass = (source: Socket, target: Socket) => {
      let passed = Promise.resolve()
      // Keeps the order of the bytes when the delay changes.
      const inOrder = (act: () => void) => {
        const delayMs = this.delayMs(-1, to)
        if (delayMs === Number.POSITIVE_INFINITY) target.destroy()
        const due = new Promise<void>((resolve) => this.#after(delayMs, resolve))
        passed = passed.then(() => due).then(act)
      }
      source.setNoDelay().on('error', () => undefined)
      source.on('data', (bytes) => inOrder(() => target.write(bytes))).on('close', () => inOrder(() => target.end()))
    }
    const server = createServer((incoming) => {
      const outgoing = connect(this.#ports[to]?.http ?? 0, '127.0.0.1')
      pass(incoming, outgoing)
      pass(outgoing, incoming)
    }).listen(0, '127.0.0.1')
    this.#relays.push(server)
    await once(server, 'listening')
    return (server.address() as AddressInfo).port
  }

  #after(delayMs: number, act: () => void): void {
    if (delayMs === 0) act()
    else if (delayMs < Number.POSITIVE_INFINITY) setTimeout(() => this.#isClosed || act(), delayMs)
  }
}
