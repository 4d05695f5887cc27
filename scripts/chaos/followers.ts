import { setTimeout as delay } from 'node:timers/promises'
import { FlagsClient } from '../../src/sdk/index.ts'
import type { Cluster } from './cluster.ts'

/** A client that loses its node tries the others for a while before it returns. */
const agreementDeadlineMs = 60_000
const balancerUrl = 'http://balancer'
const subject = { targetingKey: 'u' }

/**
 * Applications that evaluate locally, one SDK client for each node. Each of their requests goes to the next node, as
 * behind a load balancer with round robin.
 */
export class Followers {
  readonly #cluster: Cluster
  #clients: readonly FlagsClient[] = []
  #requests = 0

  constructor(cluster: Cluster) {
    this.#cluster = cluster
  }

  async start(): Promise<void> {
    const options = { urls: [balancerUrl], discover: false, reportMs: 0 }
    const locate: typeof fetch = async (input, init) => fetch(this.#locate(String(input)), init)
    this.#clients = await Promise.all(this.#cluster.nodes.map(() => FlagsClient.connect({ ...options, fetch: locate })))
    // Lost connections are expected. Without a listener, the clients print them.
    for (const client of this.#clients) client.on('error', () => undefined)
  }

  /**
   * Waits until every client evaluates each flag as the nodes do. Requires that the nodes agree and no write is in
   * progress. After the deadline, rejects with the first difference.
   */
  async agree(): Promise<void> {
    const expected = await this.#evaluated()
    const deadlineMs = performance.now() + agreementDeadlineMs
    for (const [index, client] of this.#clients.entries()) {
      for (let different = differenceOf(client, expected); different !== undefined; ) {
        if (performance.now() > deadlineMs) throw new Error(`client ${index} evaluates ${different}`)
        await delay(20)
        different = differenceOf(client, expected)
      }
    }
  }

  async stop(): Promise<void> {
    await Promise.all(this.#clients.map((client) => client.close()))
  }

  /** Returns the values that a node serves, by flag key. */
  async #evaluated(): Promise<ReadonlyMap<string, unknown>> {
    const response = await fetch(this.#locate(`${balancerUrl}/ofrep/v1/evaluate/flags`), {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify({ context: subject }),
    })
    if (!response.ok) throw new Error(`a node does not evaluate: status ${response.status}`)
    const { flags } = (await response.json()) as { flags: readonly { readonly key: string; readonly value: unknown }[] }
    return new Map(flags.map(({ key, value }) => [key, value]))
  }

  /** Returns the URL at the next running node. Throws if there is none. */
  #locate(url: string): string {
    const lives = this.#cluster.nodes.flatMap((node) => this.#cluster.serving(node) ?? [])
    const life = lives[this.#requests++ % lives.length]
    if (!life) throw new TypeError('no node is running')
    return url.replace(balancerUrl, life.process.url)
  }
}

function differenceOf(client: FlagsClient, expected: ReadonlyMap<string, unknown>): string | undefined {
  const keys = client.keys()
  if (keys.length !== expected.size) return `${keys.length} flags, and the nodes ${expected.size}`
  for (const [key, value] of expected) {
    const own = client.evaluate(key, subject).value
    if (own !== value) return `${key} to ${own}, and the nodes to ${value}`
  }
  return undefined
}
