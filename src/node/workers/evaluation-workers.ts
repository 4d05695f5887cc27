import { once } from 'node:events'
import { createServer } from 'node:net'
import { extname } from 'node:path'
import { isDeepStrictEqual } from 'node:util'
import { Worker } from 'node:worker_threads'
import type { Logger } from 'pino'
import { nodeTime } from '../../base/node-time.ts'
import { parseRulesetKey } from '../../base/register-keys.ts'
import type { CatalogCore } from '../../catalog/catalog.ts'
import type { OutdatedResources } from '../../catalog/visibility/outdated-resources.ts'
import type { RegisterValue } from '../../evaluation/ruleset/ruleset.ts'
import type { NodeView } from '../../http/ports.ts'
import { servesEveryone } from '../../http/reject-while-behind.ts'
import type { WorkerApi } from '../../http/workers/worker-api.ts'
import type { Collection } from '../../replica/ports.ts'
import type { EventCounters, EventExport } from '../telemetry/event-export.ts'
import {
  backlog,
  behind,
  type FromWorker,
  newest,
  sharedBytes,
  stale,
  type ToWorker,
  type WorkerTask,
  wrongClock,
} from './protocol.ts'

/** How often to look for changes that emit no event: readiness, returning peers and expired registers. */
const publishEveryMs = 250
/** Delay before restarting a worker, so that a crash loop does not use up a core. */
const replaceAfterMs = 200

export interface EvaluationWorkersDeps {
  readonly rules: Collection
  readonly catalog: Pick<CatalogCore, 'root' | 'keys' | 'onChange' | 'onRegisters'>
  readonly outdated: Pick<OutdatedResources, 'fallbacks'>
  readonly workerApi: WorkerApi
  readonly node: Pick<NodeView, 'behind' | 'isStale' | 'isYielding' | 'onStale'>
  readonly events: Pick<EventExport, 'counters'> | undefined
  readonly logger: Logger
}

/** The threads that answer evaluations. They share one port, and the operating system distributes the connections. */
export class EvaluationWorkers {
  readonly #deps: EvaluationWorkersDeps
  #task: WorkerTask
  readonly #workers = new Set<Worker>()
  readonly #publishing: NodeJS.Timeout
  readonly #stopListening: readonly (() => void)[]
  #root: string
  #peerHeaders: Readonly<Record<string, string>> = {}
  #closing = false

  constructor(deps: EvaluationWorkersDeps, task: Omit<WorkerTask, 'shared'>) {
    this.#deps = deps
    this.#task = { ...task, shared: new Int32Array(new SharedArrayBuffer(sharedBytes)) }
    this.#root = deps.catalog.root()
    this.#stopListening = [
      deps.catalog.keys.onChange(() => this.#tell({ type: 'keysChanged', number: this.#next() })),
      deps.catalog.onChange(({ wasPrepared }) => wasPrepared && this.#change([], true)),
      deps.catalog.onRegisters((registerKeys, isInForce) => {
        if (isInForce) this.#change(registerKeys)
        else this.#tell({ type: 'coming', registers: copyRegisters(this.#deps.rules, registerKeys) })
      }),
    ]
    deps.node.onStale(() => this.#publishState())
    this.#publishState()
    this.#publishing = setInterval(() => this.#publishState(), publishEveryMs).unref()
  }

  /** Resolves when all workers are ready. Rejects if the port cannot be shared. */
  async start(count: number): Promise<void> {
    await Promise.all(Array.from({ length: count }, () => this.#add()))
  }

  /** Sends further requests for the main thread to this socket. */
  moveSocket(socketPath: string): void {
    this.#task = { ...this.#task, socketPath }
    this.#tell({ type: 'socketMoved', socketPath })
  }

  /** Closes each connection after its response, so that clients connect elsewhere. */
  drain(): void {
    this.#tell({ type: 'drain' })
  }

  /** Finishes open requests. */
  async close(): Promise<void> {
    this.#closing = true
    clearInterval(this.#publishing)
    for (const stop of this.#stopListening) stop()
    const ended = [...this.#workers].map((worker) => once(worker, 'exit'))
    this.#tell({ type: 'close' })
    await Promise.all(ended)
  }

  async #add(): Promise<void> {
    const worker = new Worker(new URL(`./evaluation-worker${extname(import.meta.url)}`, import.meta.url), {
      workerData: this.#task,
    })
    this.#workers.add(worker)
    const { workerApi, rules, outdated, logger } = this.#deps
    const resumeStreams = workerApi.streams.connect((batch) => send(worker, { type: 'events', batch }))
    const listening = new Promise<void>((resolve, reject) => {
      worker.on('message', (message: FromWorker) => {
        if (message.type === 'listening') resolve()
        else if (message.type === 'answered') workerApi.count(message.answered)
        else if (message.type === 'observed') this.#record(message.json)
        else if (message.type === 'confirmed') workerApi.confirm(message.texts)
        else if (message.type === 'ready') resumeStreams(message.ids)
        else if (message.type === 'exported') this.#countExported(message.counters)
        else send(worker, { type: 'holder', key: message.key, holder: workerApi.findKeyHolder(message.key) })
      })
      worker.once('error', (error) => {
        if (!this.#closing) logger.error({ err: error }, 'evaluation worker failed')
        reject(error)
      })
    })
    worker.once('exit', () => {
      this.#workers.delete(worker)
      if (!this.#closing) setTimeout(() => this.#replace(), replaceAfterMs).unref()
    })
    const registerKeys = Array.from(rules.heads(), ({ key }) => key)
    const registers = [...outdated.fallbacks(), ...copyRegisters(rules, registerKeys)]
    const number = Atomics.load(this.#task.shared, newest)
    send(worker, { type: 'peers', headers: this.#peerHeaders })
    send(worker, { type: 'changed', number, root: this.#root, registers, isWhole: false })
    await listening
  }

  #replace(): void {
    if (this.#closing) return
    // If the new worker fails too, its exit starts the next replacement.
    this.#add().then(
      () => this.#deps.logger.warn('evaluation worker restarted'),
      () => undefined,
    )
  }

  #record(json: string): void {
    Atomics.sub(this.#task.shared, backlog, json.length)
    this.#deps.workerApi.record(JSON.parse(json))
  }

  #countExported({ sent, dropped }: EventCounters): void {
    const { counters } = this.#deps.events ?? {}
    if (!counters) return
    counters.sent += sent
    counters.dropped += dropped
  }

  #publishState(): void {
    Atomics.store(this.#task.shared, wrongClock, Number(nodeTime.correction !== null))
    Atomics.store(this.#task.shared, stale, Number(this.#deps.node.isStale()))
    Atomics.store(this.#task.shared, behind, Number(!servesEveryone(this.#deps.node)))
    const headers = this.#deps.workerApi.peerHeaders()
    if (!isDeepStrictEqual(headers, this.#peerHeaders)) this.#tell({ type: 'peers', headers })
    this.#peerHeaders = headers
    if (this.#deps.catalog.root() !== this.#root) this.#change([])
  }

  #change(registerKeys: readonly string[], isWhole = false): void {
    this.#root = this.#deps.catalog.root()
    const registers = copyRegisters(this.#deps.rules, registerKeys)
    this.#tell({ type: 'changed', number: this.#next(), root: this.#root, registers, isWhole })
  }

  /** Increments the shared number. Workers proxy all requests until they have received the change. */
  #next(): number {
    return Atomics.add(this.#task.shared, newest, 1) + 1
  }

  #tell(message: ToWorker): void {
    for (const worker of this.#workers) send(worker, message)
  }
}

function send(worker: Worker, message: ToWorker): void {
  worker.postMessage(message)
}

/** Copies the values, because a view would transfer its whole buffer. */
function copyRegisters(rules: Collection, registerKeys: readonly string[]): RegisterValue[] {
  return registerKeys.flatMap((key) => {
    if (!parseRulesetKey(key)) return []
    const { stamp = '', seen, value = null } = rules.get(key) ?? {}
    return [{ key, stamp, seen, value: value && new Uint8Array(value) }]
  })
}

/** Returns a free port. Threads that share a port would not detect a conflict. Rejects with the system's error. */
export async function freePort(host: string, port: number): Promise<number> {
  const server = createServer().listen({ host, port, exclusive: true })
  await once(server, 'listening')
  const address = server.address()
  server.close()
  await once(server, 'close')
  return typeof address === 'object' && address ? address.port : port
}
