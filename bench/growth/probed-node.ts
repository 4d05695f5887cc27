import { once } from 'node:events'
import { get, type IncomingMessage } from 'node:http'
import { join } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout as delay } from 'node:timers/promises'
import { type NodeProcess, spawnMain, whenReady } from '../../test/support/cluster/launch.ts'
import { peakResidentBytes } from '../../test/support/cluster/process-figures.ts'
import { tenth } from '../support/report.ts'
import type { Probed } from './probe.ts'

export const adminKey = 'the-admin-key-of-the-growth-benchmark'

/** What one action costs the main thread of a node. `bytes` is what a client receives, or what the log stores. */
export interface Cost {
  readonly cpuMs: number
  readonly turnMs: number
  readonly bytes?: number
}

interface StartOptions {
  readonly servesFlagd?: boolean
  /** A command that runs the node, such as in a control group. */
  readonly within?: readonly string[]
  /** True to leave the first administrative request to the caller. */
  readonly isCold?: boolean
  readonly joins?: ProbedNode
}

/** A node with keys, whose main thread `probe.ts` measures. */
export class ProbedNode {
  readonly process: NodeProcess
  readonly #socketPath: string

  private constructor(started: NodeProcess, socketPath: string) {
    this.process = started
    this.#socketPath = socketPath
  }

  /** Starts a node with the data in this folder, and waits until it has compiled its flags. */
  static async start(
    folder: string,
    { servesFlagd = false, within = [], isCold, joins }: StartOptions = {},
  ): Promise<ProbedNode> {
    const socketPath = join(folder, `probe-${performance.now()}`)
    const alone = ['--port', '0', '--mesh-port', '0', '--multicast', 'off', '--data-dir', join(folder, 'data')]
    const seeds = joins ? ['--seeds', joins.meshAddress] : []
    const child = spawnMain([...alone, ...seeds, ...(servesFlagd ? ['--flagd-port', '0'] : [])], {
      within,
      runtime: [process.execPath, '--expose-gc', '--import', join(import.meta.dirname, 'probe.ts')],
      env: { FLAGS_ADMIN_KEY: adminKey, GROWTH_SOCKET: socketPath },
    })
    const kill = () => child.kill('SIGKILL')
    process.once('exit', kill)
    child.once('exit', () => process.off('exit', kill))
    const node = new ProbedNode(await whenReady(child), socketPath)
    // The first request for a rare route creates all routes, which does not depend on the company.
    if (!isCold) await node.send('GET', '/whoami')
    await node.rest()
    return node
  }

  get meshAddress(): string {
    return String(this.process.log.find(({ msg }) => msg === 'listening')?.mesh)
  }

  get flagdPort(): number {
    return Number(this.process.log.find(({ msg }) => msg === 'serving providers of flagd')?.port)
  }

  /** Sends a request as the admin. */
  request(method: string, path: string, body?: object, headers: object = {}): Promise<Response> {
    const sent = {
      authorization: `Bearer ${adminKey}`,
      ...(body && { 'content-type': 'application/json' }),
      ...headers,
    }
    return fetch(this.process.url + path, { method, headers: sent, ...(body && { body: JSON.stringify(body) }) })
  }

  /** Does the same, and returns the body. Throws for an error. */
  async send(method: string, path: string, body?: object, headers?: object): Promise<string> {
    const response = await this.request(method, path, body, headers)
    const text = await response.text()
    if (response.status >= 400) throw new Error(`${method} ${path} returned ${text.slice(0, 500)}`)
    return text
  }

  /** Measures an action, which can return a number of bytes. */
  async costOf(act: () => Promise<unknown>): Promise<Cost> {
    const before = await this.#probe('/')
    const bytes = await act()
    const { cpuMs, turnMs } = await this.#probe('/')
    return { cpuMs: tenth(cpuMs - before.cpuMs), turnMs: tenth(turnMs), ...(typeof bytes === 'number' && { bytes }) }
  }

  /** Returns the longest turn, without garbage collection, of an action and of the work that it leaves behind. */
  async blockedBy(act: () => Promise<unknown>): Promise<number> {
    await this.#probe('/')
    await act()
    let last = await this.#probe('/')
    for (let longestMs = last.workMs; ; ) {
      await delay(50)
      const probed = await this.#probe('/')
      longestMs = Math.max(longestMs, probed.workMs)
      if (probed.cpuMs - last.cpuMs < 5) return tenth(longestMs)
      last = probed
    }
  }

  /** Waits until the node has finished its work in the background. */
  async rest(): Promise<void> {
    while ((await this.costOf(() => delay(200))).cpuMs > 15);
  }

  async liveMb(): Promise<number> {
    return tenth(((await this.#probe('/collect')).liveBytes ?? 0) / 2 ** 20)
  }

  /** Returns the most resident memory that the process has had. */
  peakMb(): number {
    return Math.round(peakResidentBytes(this.process.pid) / 2 ** 20)
  }

  async #probe(path: string): Promise<Probed> {
    const [response] = (await once(get({ socketPath: this.#socketPath, path }), 'response')) as [IncomingMessage]
    return (await json(response)) as Probed
  }
}
