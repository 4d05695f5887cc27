import { once } from 'node:events'
import { extname } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { AmbiguousNumber } from '../../formats/ambiguous-numbers.ts'

/** Milliseconds that a thread waits for another document. To start one takes as long as to parse 100 kB. */
const idleMs = 5_000

/** What only the text of a document shows. */
export interface YamlNotes {
  readonly ambiguous: readonly AmbiguousNumber[]
  readonly lacksSegments: boolean
  /** A warning for each resource of Kubernetes without flags. */
  readonly ignored: readonly string[]
}

export interface ParsedYaml {
  readonly value?: unknown
  readonly notes?: YamlNotes
  readonly message?: string
}

/**
 * Threads that parse YAML, so that other requests do not wait. Even small documents need them, because a few hundred
 * nested keys take minutes. An idle thread takes the next document.
 */
export class YamlThreads {
  /** The number of threads that are parsing. */
  busy = 0
  readonly #idle = new Map<Worker, NodeJS.Timeout>()
  readonly #parseMs: number

  /** `parseMs` limits the time for one document. A document of the maximum size takes a few seconds. */
  constructor(parseMs = 30_000) {
    this.#parseMs = parseMs
  }

  async parse(text: string): Promise<ParsedYaml> {
    const worker = this.#take() ?? this.#start()
    this.busy++
    try {
      worker.postMessage(text)
      const [parsed] = await once(worker, 'message', { signal: AbortSignal.timeout(this.#parseMs) })
      this.#keep(worker)
      return parsed
    } catch (error) {
      void worker.terminate()
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ABORT_ERR') return { message: `parsing takes more than ${this.#parseMs} ms` }
      if (code === 'ERR_WORKER_OUT_OF_MEMORY') return { message: 'parsing takes too much memory' }
      throw error
    } finally {
      this.busy--
    }
  }

  #start(): Worker {
    const worker = new Worker(new URL(`./yaml-worker${extname(import.meta.url)}`, import.meta.url), {
      resourceLimits: { maxOldGenerationSizeMb: 256 },
    })
    // A thread can also run out of memory while it is idle. Without a listener, the error would end the node.
    worker.on('error', () => this.#idle.delete(worker))
    return worker
  }

  #take(): Worker | undefined {
    const [held] = this.#idle
    if (!held) return undefined
    const [worker, timer] = held
    clearTimeout(timer)
    this.#idle.delete(worker)
    worker.ref()
    return worker
  }

  /** Keeps a thread for the next document, but does not keep the process running for it. */
  #keep(worker: Worker): void {
    worker.unref()
    const timer = setTimeout(() => {
      this.#idle.delete(worker)
      void worker.terminate()
    }, idleMs)
    this.#idle.set(worker, timer.unref())
  }
}
