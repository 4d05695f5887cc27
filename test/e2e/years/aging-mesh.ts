import { statSync } from 'node:fs'
import { join } from 'node:path'
import { expect } from 'vitest'
import { runCli } from '../../../src/cli/cli.ts'
import { recordingTerminal } from '../../cli/recording-terminal.ts'
import { ask, convergence, metric } from '../../support/cluster/api.ts'
import { MovedTime } from '../../support/cluster/moved-time.ts'
import { makeDirectory, type NodeProcess, startNode, uniqueCluster } from '../../support/cluster/node-process.ts'

/**
 * A flush of the counts frees the places of deleted environments. By default, it can wait for a real minute, in which
 * the moved clock passes a whole quarter of pull requests. With this budget, it waits for 5 seconds.
 */
const frequentFlushes = { FLAGS_USAGE_BUDGET: '1000000' }

interface Machine {
  readonly node: NodeProcess
  readonly dataDir: string
}

/** Three nodes with a moved clock. Each request goes to the next one. */
export class AgingMesh {
  readonly time = new MovedTime()
  readonly #cluster = uniqueCluster()
  readonly #home = makeDirectory()
  /** The oldest first. */
  readonly #machines: Machine[] = []
  #requests = 0

  get nodes(): NodeProcess[] {
    return this.#machines.map(({ node }) => node)
  }

  /** Starts the missing nodes with empty disks. The last one receives the arguments. */
  async fill(...args: readonly string[]): Promise<void> {
    while (this.#machines.length < 3) {
      const dataDir = makeDirectory()
      const options = { dataDir, cluster: this.#cluster, env: { ...this.time.env, ...frequentFlushes } }
      const node = await startNode({ ...options, args: this.#machines.length === 2 ? args : [] })
      this.#machines.push({ node, dataDir })
    }
    await convergence(this.nodes)
  }

  /** Replaces the oldest nodes and their disks. */
  async replace(count: number, ...args: readonly string[]): Promise<void> {
    for (const { node } of this.#machines.splice(0, count)) await node.end('SIGTERM')
    await this.fill(...args)
  }

  /** Replaces the oldest node with one that has restored a backup in isolation, and merges it on purpose. */
  async replaceWithOldCopy(backup: string): Promise<void> {
    await this.#machines.shift()?.node.end('SIGTERM')
    const dataDir = makeDirectory()
    const options = { dataDir, cluster: this.#cluster, env: { ...this.time.env, ...frequentFlushes } }
    await (await startNode({ ...options, args: ['--multicast', 'off', '--restore', backup] })).end('SIGTERM')
    this.#machines.push({ node: await startNode({ ...options, args: ['--rejoin'] }), dataDir })
    await convergence(this.nodes)
  }

  /** Runs a command that must succeed, and returns its output. */
  async run(...words: readonly string[]): Promise<string> {
    const { terminal, output } = recordingTerminal()
    const variables = { FLAGS_URL: this.#next().url, XDG_CONFIG_HOME: this.#home }
    const code = await runCli(words, variables, async () => undefined, terminal)
    expect(code, `flags-mesh ${words.join(' ')}: ${output.err}`).toBe(0)
    return output.out
  }

  /** Sends a request that must succeed, and returns the body of its response. */
  async call(method: string, path: string, body?: unknown): Promise<Record<string, unknown>> {
    const response = await ask(this.#next(), method, path, body)
    expect(response?.status, `${method} ${path}: ${JSON.stringify(response?.body)}`).toBeLessThan(300)
    return response?.body ?? {}
  }

  /** Returns the costs of the oldest node. */
  async measure() {
    const { node, dataDir } = this.#machines[0] as Machine
    return {
      tombstones: await metric(node, 'flags_ruleset_tombstones'),
      diskBytes: statSync(join(dataDir, 'flags.db')).size,
      memoryBytes: await metric(node, 'process_resident_memory_bytes'),
    }
  }

  #next(): NodeProcess {
    return this.nodes[this.#requests++ % this.#machines.length] as NodeProcess
  }
}
