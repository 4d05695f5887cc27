import { get, type IncomingMessage } from 'node:http'
import { setTimeout as delay } from 'node:timers/promises'
import { type Random, randomFraction, sample } from '../../src/base/random.ts'
import type { AcknowledgedWrites } from './acknowledged-writes.ts'
import type { Cluster, Life } from './cluster.ts'
import type { Impact } from './impact.ts'

/** The mean interval between evaluations on a node: 30 per second. */
const gapMs = 33
/** The client's timeout. A slower evaluation counts as failed. */
const timeoutMs = 5_000
/** Younger writes may still be propagating to a healthy node. */
const onItsWayMs = 200

interface ReceivedResponse {
  readonly status: number
  readonly root: string
  readonly value: number
}

/**
 * Evaluation clients, one for each node. Each evaluates in a loop over one connection. Their responses show which
 * ruleset each node has.
 */
export class Evaluators {
  readonly #cluster: Cluster
  readonly #acknowledgedWrites: AcknowledgedWrites
  readonly #random: Random
  readonly #current: () => Impact
  readonly #roots = new Map<number, { readonly root: string; readonly askedMs: number }>()
  #stopped = false

  constructor(cluster: Cluster, acknowledgedWrites: AcknowledgedWrites, random: Random, current: () => Impact) {
    this.#cluster = cluster
    this.#acknowledgedWrites = acknowledgedWrites
    this.#random = random
    this.#current = current
  }

  start(): void {
    for (const node of this.#cluster.nodes) void this.#ask(node)
  }

  stop(): void {
    this.#stopped = true
  }

  /** Returns true if all nodes have answered requests sent since then, with the same ruleset. */
  agreeSince(sinceMs: number): boolean {
    const seen = this.#cluster.nodes.map((node) => this.#roots.get(node))
    return new Set(seen.map((last) => last?.root)).size === 1 && seen.every((last) => (last?.askedMs ?? 0) >= sinceMs)
  }

  async #ask(node: number): Promise<void> {
    while (!this.#stopped) {
      await delay(2 * gapMs * randomFraction(this.#random))
      const life = this.#cluster.serving(node)
      if (life !== null) await this.#evaluate(life)
    }
  }

  async #evaluate(life: Life): Promise<void> {
    const { node, pauses } = life
    const [key = ''] = sample(this.#random, this.#acknowledgedWrites.beatKeys, 1)
    const impact = this.#current()
    const askedMs = performance.now()
    const response = await request(life, key).catch((error: unknown) => String(error))
    // A fault hit the node during the request, so it did not have to answer.
    if (this.#cluster.serving(node) !== life || life.pauses !== pauses) return
    const tookMs = performance.now() - askedMs
    if (typeof response === 'string' || response.status !== 200) {
      const failure = typeof response === 'string' ? response : `status ${response.status}`
      impact.add({ node, failure: `${failure} after ${Math.round(tookMs)} ms`, behindMs: 0, tookMs })
      return
    }
    this.#roots.set(node, { root: response.root, askedMs })
    const behindMs = this.#acknowledgedWrites.behindMs(key, response.value, askedMs)
    impact.add({ node, failure: null, behindMs: behindMs > onItsWayMs ? behindMs : 0, tookMs })
  }
}

function request({ process, agent }: Life, key: string): Promise<ReceivedResponse> {
  const url = `${process.url}/api/v1/flags/${key}/evaluate?user_id=u`
  return new Promise((resolve, reject) => {
    const outgoing = get(url, { agent, signal: AbortSignal.timeout(timeoutMs) }, (response) => {
      read(response).then(resolve, reject)
    })
    outgoing.on('error', reject)
  })
}

async function read(response: IncomingMessage): Promise<ReceivedResponse> {
  let text = ''
  for await (const chunk of response.setEncoding('utf8')) text += chunk
  const { value } = JSON.parse(text) as { value?: unknown }
  return { status: response.statusCode ?? 0, root: String(response.headers['flags-version']), value: Number(value) }
}
