import type { ChildProcess } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type NodeProcess, spawnMain, whenReady } from '../../../test/support/cluster/launch.ts'
import { createProxy, type ReverseProxy } from '../../../test/support/cluster/reverse-proxy.ts'
import { type Host, VirtualNetwork } from '../../../test/support/cluster/virtual-network.ts'

export const adminKey = 'an-admin-key-for-the-degraded-nodes'
const stallingDisk = join(import.meta.dirname, '../../../test/support/cluster/stalling-disk.mjs')

/** Three nodes in network namespaces, behind a real proxy with the manual's configuration. */
export class Service {
  readonly network = VirtualNetwork.create(3)
  readonly nodes: NodeProcess[] = []
  readonly #directory = mkdtempSync(join(tmpdir(), 'flags-degraded-'))
  readonly #children: ChildProcess[] = []
  readonly #kill = (): void => {
    for (const child of this.#children) child.kill('SIGKILL')
    void this.#proxy?.stop()
  }
  #proxy: ReverseProxy | undefined

  get url(): string {
    return this.#proxy?.url ?? ''
  }

  node(index: number): NodeProcess {
    return this.nodes[index] as NodeProcess
  }

  host(index: number): Host {
    return this.network.hosts[index] as Host
  }

  async start(proxy: string): Promise<void> {
    const { hosts, observer } = this.network
    process.once('exit', this.#kill)
    this.#proxy = await createProxy(
      proxy,
      hosts.map(({ address }) => `${address}:8080`),
      this.#directory,
      observer,
    )
    await Promise.all(hosts.map((_, index) => this.startNode(index)))
    await this.#proxy.start()
  }

  async startNode(index: number, until: 'ready' | 'listening' = 'ready'): Promise<void> {
    const host = this.host(index)
    const env = {
      FLAGS_HOST: host.address,
      FLAGS_DATA_DIR: this.#dataDir(index),
      FLAGS_SEEDS: this.network.hosts.map(({ address }) => `${address}:7946`).join(),
      FLAGS_MULTICAST: 'off',
      FLAGS_ADMIN_KEY: adminKey,
      FLAGS_MESH_KEY: Buffer.alloc(32, adminKey).toString('base64'),
      FLAGS_PUBLIC_URL: this.url,
      FLAGS_TRUST_PROXY: this.network.observer,
      FLAGS_DRAIN_MS: '2000',
      FLAGS_RATE_LIMIT: '0',
      STALL_FILE: `${this.#dataDir(index)}.stall`,
    }
    const child = spawnMain([], {
      env,
      within: this.network.within(host),
      runtime: [process.execPath, '--import', stallingDisk],
    })
    this.#children.push(child)
    this.nodes[index] = await whenReady(child, undefined, until)
  }

  /** Returns a function that repairs the disk. */
  slowDisk(index: number, flushMs: number): () => void {
    const file = `${this.#dataDir(index)}.stall`
    writeFileSync(file, String(flushMs))
    return () => rmSync(file)
  }

  wipe(index: number): void {
    rmSync(this.#dataDir(index), { recursive: true })
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#proxy?.stop()
    process.off('exit', this.#kill)
    this.#kill()
    this.network.stop()
    rmSync(this.#directory, { recursive: true, force: true, maxRetries: 5 })
  }

  #dataDir(index: number): string {
    return join(this.#directory, `node-${index}`)
  }
}
