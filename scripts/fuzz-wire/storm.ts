import { ask, meshOf, rootOf } from '../../test/support/cluster/api.ts'
import { startEvaluations } from '../../test/support/cluster/evaluation-load.ts'
import type { NodeProcess } from '../../test/support/cluster/launch.ts'
import { type Metrics, metricsOf } from '../../test/support/cluster/metrics.ts'
import type { RawPeer } from '../../test/support/cluster/raw-peer.ts'
import { until } from '../../test/support/cluster/until.ts'
import type { Inputs, Kind } from './inputs.ts'
import type { PacedSocket } from './paced-socket.ts'
import { agreement } from './traffic.ts'

export interface StormDeps {
  readonly node: NodeProcess
  readonly peer: RawPeer
  readonly socket: PacedSocket
  readonly inputs: Inputs
  readonly datagrams: number
  readonly bodies: number
  readonly log: (line: string) => void
}

export interface WireFuzzReport {
  /** Datagrams that reached the node's socket, without those of its peer and the probes. */
  readonly datagramsReached: number
  readonly datagramsSent: number
  /** Includes bodies that the node rejected early, so that the response was lost. */
  readonly bodiesAnswered: number
  readonly made: Readonly<Record<Kind, number>>
  /** Dropped inputs by the name of their metric. */
  readonly drops: Readonly<Record<string, number>>
  readonly probes: number
  readonly probesAnswered: number
  readonly evaluations: number
  readonly residentBytes: ResidentBytes
  readonly seconds: number
  /** Unexpected results, one sentence each. */
  readonly faults: readonly string[]
}

/** Resident memory of the node: after a fifth of the inputs, the maximum after that, and at the end. */
interface ResidentBytes {
  warm: number
  most: number
  last: number
}

/** The fraction of the inputs after which memory must stay constant. */
const warmUp = 0.2
/** Permitted growth from `warm` to `last`, for garbage that is not collected yet. */
const growthBytesMax = 40 * 1024 * 1024
/** Maximum datagrams sent per datagram that must reach the node. Beyond it, the run fails. */
const attemptsMax = 3
/** Datagrams between reads of the metrics, and between progress lines. */
const [roundDatagrams, linePerDatagrams] = [2_500, 100_000]
const bodiesAtOnce = 4
/** Longer than any response of a running node on a busy machine. */
const responseTimeoutMs = 30_000
/** Peers report their state once a second. */
const heardMsMax = 2_000
const faultsMax = 10
/**
 * The node rejects a larger body before it is complete and closes the connection. A client that is still sending can
 * lose the response.
 */
const rejectedWholeBytesMax = 64 * 1024
const lostConnection: readonly unknown[] = ['EPIPE', 'ECONNRESET', 'UND_ERR_SOCKET']

/** A run against one node. */
export class Storm {
  readonly #deps: StormDeps
  readonly #faults: string[] = []
  readonly #resident: ResidentBytes = { warm: 0, most: 0, last: 0 }
  #sent = 0
  #reached = 0
  #bodiesBegun = 0
  #bodiesAnswered = 0

  constructor(deps: StormDeps) {
    this.#deps = deps
  }

  async run(): Promise<WireFuzzReport> {
    const { node, inputs, socket } = this.#deps
    const startedMs = performance.now()
    const [before, root] = [await lookAt(node), await rootOf(node)]
    const load = startEvaluations([node], 'theirs-0')
    await Promise.all([this.#sendDatagrams(before), ...Array.from({ length: bodiesAtOnce }, () => this.#sendBodies())])
    await lookAt(node).then(
      (metrics) => this.#look(metrics),
      (error) => this.#fault(`the node is gone: ${error}`),
    )
    const { asked, failures } = await load.stop()
    for (const failure of failures) this.#fault(`an evaluation failed: ${failure}`)
    await this.#checkAfterwards(root)
    const after = await lookAt(node).catch(() => before)
    return {
      datagramsReached: this.#reached,
      datagramsSent: this.#sent,
      bodiesAnswered: this.#bodiesAnswered,
      made: inputs.made,
      drops: dropsBetween(before, after),
      probes: socket.probes,
      probesAnswered: socket.answers,
      evaluations: asked,
      residentBytes: this.#resident,
      seconds: (performance.now() - startedMs) / 1_000,
      faults: this.#faults,
    }
  }

  async #sendDatagrams(before: Metrics): Promise<void> {
    const { node, peer, socket, inputs, datagrams } = this.#deps
    const peerBefore = peer.mesh.counters().datagramsSent
    while (this.#reached < datagrams && this.#goesOn()) {
      if (this.#sent > attemptsMax * datagrams) return this.#fault('too many datagrams were lost on their way')
      const round = Math.min(roundDatagrams, datagrams - this.#reached)
      await socket.send(round, () => inputs.datagram())
      this.#sent += round
      const metrics = await lookAt(node).catch((error) => this.#fault(`the node is gone: ${error}`))
      if (metrics === undefined) return
      // Subtracts the probes and the datagrams of the peer, although some of those may have gone elsewhere.
      const others = socket.probes + peer.mesh.counters().datagramsSent - peerBefore
      this.#reached = between(before, metrics, 'flags_mesh_datagrams_received_total') - others
      this.#look(metrics)
    }
  }

  async #sendBodies(): Promise<void> {
    const { node, inputs, bodies } = this.#deps
    while (this.#bodiesBegun < bodies && this.#goesOn()) {
      this.#bodiesBegun++
      const headers = { 'content-type': 'application/octet-stream' }
      const signal = AbortSignal.timeout(responseTimeoutMs)
      const body = Buffer.from(inputs.bulkBody())
      try {
        const response = await fetch(`${node.url}/mesh/bulk`, {
          method: 'POST',
          headers,
          body,
          signal,
        })
        await response.arrayBuffer()
        if (response.status !== 204 && response.status !== 400)
          this.#fault(`a bulk body was answered ${response.status}`)
        this.#bodiesAnswered++
      } catch (error) {
        const { code } = ((error as Error).cause ?? {}) as { readonly code?: unknown }
        if (body.length > rejectedWholeBytesMax && lostConnection.includes(code)) this.#bodiesAnswered++
        else this.#fault(`a bulk body was not answered: ${error} (${code})`)
      }
    }
  }

  #look(metrics: Metrics): void {
    const { datagrams, bodies, log } = this.#deps
    const bytes = metrics.get('process_resident_memory_bytes') ?? 0
    const resident = this.#resident
    const done = (this.#reached + this.#bodiesAnswered) / (datagrams + bodies)
    if (resident.warm === 0 && done >= warmUp) resident.warm = bytes
    if (resident.warm > 0) resident.most = Math.max(resident.most, bytes)
    resident.last = bytes
    if (Math.floor(this.#sent / linePerDatagrams) === Math.floor((this.#sent - roundDatagrams) / linePerDatagrams))
      return
    log(`${this.#reached} datagrams, ${this.#bodiesAnswered} bodies, ${megabytes(bytes)} MB`)
  }

  async #checkAfterwards(root: string): Promise<void> {
    const { node, peer } = this.#deps
    const { warm, last } = this.#resident
    if (last - warm > growthBytesMax) this.#fault(`memory grew from ${megabytes(warm)} to ${megabytes(last)} MB`)
    try {
      const after = await rootOf(node)
      if (after !== root) this.#fault(`the ruleset changed from ${root} to ${after}`)
      // Invented peers may have affected the node's clock check. The node forgets them soon.
      await until('the node takes a write', async () =>
        (await ask(node, 'PUT', '/flags/after', { key: 'after' }))?.status === 201 ? true : null,
      )
      await agreement(node, peer)
      peer.write([{ key: 'flag|default|after|definition', value: null }])
      await agreement(node, peer)
      await until('the node hears its peer', async () => ((await silenceMs(node, peer)) < heardMsMax ? true : null))
    } catch (error) {
      this.#fault(`${error}`)
    }
  }

  #goesOn(): boolean {
    return this.#faults.length < faultsMax
  }

  #fault(what: string): undefined {
    if (this.#goesOn()) this.#faults.push(what)
  }
}

/** Returns the time since the node last heard from its peer. */
async function silenceMs(node: NodeProcess, { mesh }: RawPeer): Promise<number> {
  const { members } = await meshOf(node)
  const { state, lastSeenMs } = members.find(({ address }) => address === mesh.address) ?? {
    state: '',
    lastSeenMs: null,
  }
  return state === 'alive' && lastSeenMs !== null ? lastSeenMs : Number.POSITIVE_INFINITY
}

function lookAt({ url }: NodeProcess): Promise<Metrics> {
  return metricsOf(url, AbortSignal.timeout(responseTimeoutMs))
}

function between(before: Metrics, after: Metrics, name: string): number {
  return (after.get(name) ?? 0) - (before.get(name) ?? 0)
}

function dropsBetween(before: Metrics, after: Metrics): Record<string, number> {
  const names = [...after.keys()].filter((name) => name.includes('_dropped_'))
  return Object.fromEntries(
    names.map((name) => [name, between(before, after, name)]).filter(([, count]) => count !== 0),
  )
}

export function megabytes(bytes: number): number {
  return Math.round(bytes / 2 ** 20)
}
