import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { freeUdpPort } from '../../../scripts/cluster/free-ports.ts'
import { convergence } from './api.ts'
import { type LaunchOptions, type NodeProcess, spawnMain, whenReady } from './launch.ts'

/**
 * Real nodes on loopback. Each is a process with its own directory. They discover each other by multicast on a port of
 * their own.
 */
export class MeshOfNodes {
  readonly nodes: NodeProcess[] = []
  readonly directory = mkdtempSync(join(tmpdir(), 'flags-bench-'))
  readonly #children: ChildProcess[] = []
  readonly #common: readonly string[]
  readonly #options: LaunchOptions

  private constructor(multicastPort: number, options: LaunchOptions) {
    this.#options = options
    const place = ['--host', '127.0.0.1', '--port', '0', '--mesh-port', '0', '--cluster', `bench-${process.pid}`]
    this.#common = [...place, '--multicast', `239.255.70.71:${multicastPort}`]
  }

  /** Starts `count` nodes and waits until they see each other. */
  static async start(count: number, options: LaunchOptions = {}): Promise<MeshOfNodes> {
    const mesh = new MeshOfNodes(await freeUdpPort(), options)
    process.once('exit', () => mesh.#killAll())
    for (const signal of ['SIGINT', 'SIGTERM'] as const) process.once(signal, () => process.exit(130))
    await Promise.all(Array.from({ length: count }, () => mesh.add()))
    await convergence(mesh.nodes)
    return mesh
  }

  /** Starts a node and waits until it is ready. `directory` is a new one or that of an earlier node. */
  async add(directory = this.newDirectory()): Promise<NodeProcess> {
    const node = await whenReady(this.launch(directory), 300_000)
    this.nodes.push(node)
    return node
  }

  /** Starts the process of a node without waiting for it. */
  launch(directory = this.newDirectory(), args: readonly string[] = []): ChildProcess {
    const child = spawnMain([...this.#common, '--data-dir', directory, ...args], this.#options)
    this.#children.push(child)
    return child
  }

  newDirectory(): string {
    return mkdtempSync(join(this.directory, 'node-'))
  }

  #killAll(): void {
    for (const child of this.#children) child.kill('SIGKILL')
    rmSync(this.directory, { recursive: true, force: true })
  }
}
