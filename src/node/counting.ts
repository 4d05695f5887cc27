import { join } from 'node:path'
import type { Logger } from 'pino'
import type { Now } from '../base/clock.ts'
import type { Steps } from '../base/pauses/steps.ts'
import { yieldEvery } from '../base/pauses/yield-every.ts'
import type { Config } from '../config/config.ts'
import { type CounterSource, parseCounterKey, type RunId } from '../counters/counter-register.ts'
import { EvaluationCounter } from '../counters/evaluations/evaluation-counter.ts'
import { Flush } from '../counters/flush.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import { noStamp } from '../crdt/stamp.ts'
import type { Collection, CollectionEffects, RegisterStore } from '../replica/ports.ts'
import { MemoryStore } from '../storage/memory-store.ts'
import { SqliteStore } from '../storage/sqlite-store.ts'
import type { StorageThread } from '../storage/storage-thread.ts'
import { secrets } from './crypto.ts'
import { collectionEffects } from './replica-effects.ts'

export interface CountingDeps {
  readonly config: Pick<Config, 'dataDir' | 'cluster' | 'renameMesh' | 'usageBytesPerSecond' | 'usageInMemory'>
  /** The thread that writes to disk, or null if nothing is stored. */
  readonly thread: StorageThread | null
  readonly nodeId: string
  readonly now: () => Now
  readonly logger: Logger
  readonly usage: () => Collection
}

/**
 * Stores and replicates this node's counters. They have their own database, which opens once the node is serving and
 * can be deleted at any time without affecting flags.
 */
export class Counting {
  readonly effects: CollectionEffects
  readonly evaluations: EvaluationCounter
  readonly #deps: CountingDeps
  readonly #sources: CounterSource[] = []
  readonly #listeners: ((register: RegisterRecord) => void)[] = []
  #store: RegisterStore = new MemoryStore()
  #flush: Flush | null = null
  #timer: NodeJS.Timeout | undefined
  #started: Promise<void> = Promise.resolve()
  #onHandedOver = () => {}
  /** The runs in which only this process should write. */
  readonly #runs = new Set<RunId>()

  constructor(deps: CountingDeps) {
    const { now, logger, usage } = deps
    this.#deps = deps
    const nodes = () => usage().peers().length + 1
    this.evaluations = new EvaluationCounter(() => this.newRun(), now().wallMs, nodes)
    this.effects = collectionEffects({
      store: () => this.#store,
      now,
      collection: usage,
      onEvent: (event) => {
        if (event.type === 'handed-over') this.#onHandedOver()
        if (event.type !== 'changed') return
        const registers = event.keys.map((key) => usage().get(key))
        if (!event.local && registers.some((register) => this.#isShared(register))) this.#changeRun()
        for (const register of registers) this.#tell(register)
      },
      onForgotten: (keys) => {
        for (const key of keys) this.#tell({ key, stamp: noStamp, seen: noStamp, value: null })
      },
      onFailure: (error) => logger.warn({ err: error }, 'failed to delete expired entries'),
    })
  }

  /** Returns a new id for the start of this process, or of a part of it. */
  newRun(): RunId {
    const run = this.#deps.nodeId.slice(0, 8) + secrets.newId().slice(0, 8)
    this.#runs.add(run)
    return run
  }

  /** Call it before a source publishes its counts early. See `Flush`. */
  checkRun(): void {
    this.#flush?.checkRun(this.#deps.now())
  }

  /** Adds a source of counts to replicate. Call this before `start`. */
  add(source: CounterSource): void {
    this.#sources.push(source)
  }

  /**
   * `listener` receives all existing, new and changed registers, and expired ones without a value. Call before the
   * start.
   */
  listen(listener: (register: RegisterRecord) => void): void {
    this.#listeners.push(listener)
  }

  /** Resolves once the database is open. Callers need not wait, because counts made before then are not lost. */
  start(): Promise<void> {
    this.#started = this.#join().catch((error) => {
      this.#deps.logger.warn({ err: error }, 'failed to start counting evaluations')
    })
    return this.#started
  }

  /** Hands all counts over to a peer before the node leaves, waiting at most `limitMs`. */
  async handOver(limitMs: number): Promise<void> {
    if (this.#flush === null) return
    this.#flushNow(false)
    const { promise, resolve } = Promise.withResolvers<void>()
    this.#onHandedOver = resolve
    const { now, usage } = this.#deps
    usage().leave(now(), limitMs)
    await promise
  }

  /** Sends the remaining counts. Call before the replica stops. */
  async flushLast(): Promise<void> {
    await this.#started
    clearTimeout(this.#timer)
    this.#flushNow(true)
    this.#flush = null
  }

  async close(): Promise<void> {
    await this.#store.close()
  }

  async #join(): Promise<void> {
    const { config, now, usage } = this.#deps
    const loaded = await this.#open()
    const collection = usage()
    collection.start(now(), loaded)
    this.#flush = new Flush({
      collection,
      bytesPerSecond: config.usageBytesPerSecond,
      newRun: () => {
        this.#runs.clear()
        return this.newRun()
      },
    })
    for (const source of [this.evaluations, ...this.#sources]) this.#flush.add(source)
    for (const register of collection.records()) this.#tell(register)
    this.#scheduleFlush(this.#flushNow(false))
  }

  async #open() {
    const { thread, config } = this.#deps
    if (thread === null || config.usageInMemory) return this.#store.load()
    const store = new SqliteStore(join(config.dataDir, 'usage'), config.cluster, thread, config.renameMesh)
    try {
      const loaded = await store.load()
      this.#store = store
      return loaded
    } catch (error) {
      this.#deps.logger.warn({ err: error }, 'failed to open the usage database')
      return this.#store.load()
    }
  }

  /**
   * Detects another process writing under our run ID. Emptying a register does not count, since any node may do that.
   */
  #isShared(register: RegisterRecord | undefined): boolean {
    return !!register?.value?.length && this.#runs.has(parseCounterKey(register.key).run)
  }

  #changeRun(): void {
    this.#deps.logger.warn('another process wrote to the counters of this one')
    this.#flush?.changeRun(this.#deps.now())
  }

  #tell(register: RegisterRecord | undefined): void {
    if (register) for (const listener of this.#listeners) listener(register)
  }

  #scheduleFlush(afterMs: number): void {
    // The node can stop while a flush is paused.
    if (this.#flush === null) return
    this.#timer = setTimeout(async () => {
      this.#scheduleFlush(await yieldEvery(this.#flushInSteps()).catch((error) => this.#onFlushError(error)))
    }, afterMs).unref()
  }

  *#flushInSteps(): Steps<number> {
    this.checkRun()
    yield* this.evaluations.prepareFlush(this.#deps.now())
    return this.#flushNow(false)
  }

  #flushNow(isLast: boolean): number {
    try {
      return this.#flush?.run(this.#deps.now(), isLast) ?? 0
    } catch (error) {
      return this.#onFlushError(error)
    }
  }

  /** Errors in counting must not end the process. Returns the milliseconds until the next attempt. */
  #onFlushError(error: unknown): number {
    this.#deps.logger.warn({ err: error }, 'failed to flush evaluation counts')
    return 60_000
  }
}
