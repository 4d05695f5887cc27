import { once } from 'node:events'
import { extname } from 'node:path'
import { Worker } from 'node:worker_threads'
import type { AmbiguousNumber } from '../../formats/ambiguous-numbers.ts'
import { roomForProcess } from '../transport/memory.ts'

/** Milliseconds that a thread waits for another document. To start one takes as long as to parse 100 kB. */
const idleMs = 5_000
/** A longer document gets a thread of its own, which is sized for the free memory and exits right afterward. */
const sharedCharactersMax = 100_000
/** Parsing takes about a hundred times a document's size. */
const heapMb = { min: 48, max: 256 }

/** Facts about a YAML document that parsing would lose. */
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
  /** The heap limit of each thread that is parsing, in MB. */
  readonly #busy = new Map<Worker, number>()
  readonly #idle = new Map<Worker, NodeJS.Timeout>()
  readonly #parseMs: number

  /** `parseMs` limits the time for one document. A document of the maximum size takes a few seconds. */
  constructor(parseMs = 30_000) {
    this.#parseMs = parseMs
  }

  /** The number of threads that are parsing. */
  get busy(): number {
    return this.#busy.size
  }

  async parse(text: string): Promise<ParsedYaml> {
    const isShared = text.length <= sharedCharactersMax
    const limitMb = this.#affordableHeapMb()
    const worker = (isShared && this.#take()) || this.#start(limitMb)
    this.#busy.set(worker, limitMb)
    try {
      worker.postMessage(text)
      const [parsed] = await once(worker, 'message', { signal: AbortSignal.timeout(this.#parseMs) })
      if (isShared) this.#keep(worker)
      else await worker.terminate()
      return parsed
    } catch (error) {
      void worker.terminate()
      const { code } = error as NodeJS.ErrnoException
      if (code === 'ABORT_ERR') return { message: `parsing takes more than ${this.#parseMs} ms` }
      if (code === 'ERR_WORKER_OUT_OF_MEMORY')
        return { message: 'parsing takes too much memory. Split the file, or send it as JSON' }
      throw error
    } finally {
      this.#busy.delete(worker)
    }
  }

  /** Leaves half of the free memory for the rest of the thread, its result and other requests. */
  #affordableHeapMb(): number {
    const promisedMb = this.#busy.values().reduce((sum, limitMb) => sum + limitMb, 0)
    return Math.max(heapMb.min, Math.min(heapMb.max, roomForProcess() / 2 ** 20 / 2 - promisedMb))
  }

  #start(limitMb: number): Worker {
    const worker = new Worker(new URL(`./yaml-worker${extname(import.meta.url)}`, import.meta.url), {
      resourceLimits: { maxOldGenerationSizeMb: limitMb, maxYoungGenerationSizeMb: limitMb / 8 },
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
