import { type FileHandle, open, rm } from 'node:fs/promises'
import type { MessagePort } from 'node:worker_threads'
import { FlagsError } from '../base/errors.ts'
import { commitStepsMax, diskBytesPerMsMin, diskStallMs, pendingStepsMax, registersAtOnceMax } from '../base/limits.ts'
import { endStep } from '../base/pauses/yield-every.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import type { NodeId, RegisterStore, ReplicaNotes } from '../replica/ports.ts'
import type { BackupOrigin, RestorePlan } from './backup.ts'
import { createTemporaryPath } from './data-directory.ts'
import type { Loaded } from './loaded.ts'
import type { Reply, Request, Step } from './protocol.ts'
import { packRecords, unpackRecords } from './record-page.ts'
import { StorageThread } from './storage-thread.ts'

/**
 * Maximum milliseconds that a commit waits while further steps arrive. A client that writes alone never waits. With 64
 * clients on one core, a write takes a seventh less processor time than with 5 ms, and is confirmed earlier.
 */
const gatherMsMax = 15

/** A step with unpacked records. */
type Work =
  | { readonly type: 'append'; readonly records: readonly RegisterRecord[]; readonly notes: ReplicaNotes }
  | Extract<Step, { readonly type: 'identify' | 'remove' | 'restore' }>

interface Waiting extends PromiseWithResolvers<void> {
  readonly work: Work
}

/**
 * Stores registers in an SQLite file (write-ahead log, synchronous=FULL) in another thread, so that a slow `fsync` does
 * not delay evaluations. Group commit: a commit contains all steps that arrived during the previous one, and waits for
 * more while they keep arriving. Fewer commits take less processor time, and a disk with 100 `fsync` per second accepts
 * many more writes.
 *
 * The constructor starts to open the file, in parallel with the rest of the start.
 */
export class SqliteStore implements RegisterStore {
  readonly #port: MessagePort
  #loaded: Promise<Loaded> | null
  readonly #ended: Promise<void>
  readonly #waiting: Waiting[] = []
  #committing: readonly Waiting[] = []
  #committingSinceMs = 0
  #isGathering = false
  #failure: string | null = null
  readonly #directory: string
  #lastBackup: Promise<unknown> = Promise.resolve()
  #onBackedUp: ((failure: string | null) => void) | undefined
  #closing = false
  #hasEnded = false

  /**
   * `cluster` is the name of the mesh. Null accepts the directory of any mesh. With `renames`, the directory of another
   * mesh gets this name. Stores can share a thread.
   */
  constructor(directory: string, cluster: string | null = null, thread = new StorageThread(), renames = false) {
    this.#directory = directory
    this.#port = thread.open({ directory, cluster, renames }, (error) =>
      this.#end(`the storage thread failed: ${String(error)}`),
    )
    this.#ended = new Promise((resolve) => this.#port.once('close', () => resolve()))
    this.#loaded = this.#receive()
    // Callers of `load` receive the rejection. Without a caller, it must not end the process.
    this.#loaded.catch(() => {})
  }

  /**
   * Rejects with STORAGE_UNAVAILABLE if the directory is in use, unusable, or belongs to another mesh or a newer
   * release. Call it once: the store does not keep the records, because later writes replace most of them.
   */
  load(): Promise<Loaded> {
    const loaded = this.#loaded
    if (loaded === null) throw new Error('the records were already loaded')
    this.#loaded = null
    return loaded
  }

  append(records: readonly RegisterRecord[], notes: ReplicaNotes): Promise<void> {
    return this.#enqueue({ type: 'append', records, notes })
  }

  remove(keys: readonly string[]): Promise<void> {
    return this.#enqueue({ type: 'remove', keys })
  }

  /** Call it before the first `append`. */
  takeNewId(nodeId: NodeId): Promise<void> {
    return this.#enqueue({ type: 'identify', nodeId })
  }

  restore(plan: RestorePlan): Promise<void> {
    return this.#enqueue({ type: 'restore', plan })
  }

  /** Resolves with a copy that includes all pending appends, and rejects if one fails. Closing it frees its space. */
  backUp(origin: BackupOrigin): Promise<FileHandle> {
    const pending = [...this.#committing, ...this.#waiting].map(({ promise }) => promise)
    const copy = Promise.all([...pending, this.#lastBackup]).then(() => this.#copy(origin))
    this.#lastBackup = Promise.allSettled([this.#lastBackup, copy]).then(() => undefined)
    return copy
  }

  failure(): string | null {
    if (this.#failure !== null) return this.#failure
    const lateMs = performance.now() - this.#committingSinceMs - diskStallMs
    const isStalled =
      this.#committing.length > 0 && lateMs > 0 && lateMs > measureWaiting(this.#committing) / diskBytesPerMsMin
    return isStalled ? `the disk has not responded for ${diskStallMs / 1000} s` : null
  }

  /** Writes pending steps, then closes. Rejects later appends. */
  async close(): Promise<void> {
    if (!this.#closing) {
      this.#closing = true
      this.#next()
    }
    await this.#ended
  }

  async #copy(origin: BackupOrigin): Promise<FileHandle> {
    if (this.#closing || this.#hasEnded) throw unavailable('the store is closed')
    const path = createTemporaryPath(this.#directory)
    const failure = await new Promise<string | null>((resolve) => {
      this.#onBackedUp = resolve
      this.#send({ type: 'backUp', path, origin })
    })
    if (failure !== null) throw unavailable(failure)
    return open(path).finally(() => rm(path, { force: true }))
  }

  #receive(): Promise<Loaded> {
    let received = nothing()
    return new Promise((resolve, reject) => {
      this.#port.on('message', (reply: Reply) => {
        if (reply.type === 'page') {
          for (const record of unpackRecords(reply.page)) received.records.push(record)
          for (const hash of reply.hashes) received.hashes.push(hash)
        } else if (reply.type === 'void') received = nothing()
        else if (reply.type === 'opened') {
          const { type: _, fallbacks, ...found } = reply
          resolve({ ...received, fallbacks: unpackRecords(fallbacks), ...found })
          received = nothing()
        } else if (reply.type === 'standing') this.#failure = reply.failure
        else if (reply.type === 'refused') reject(new FlagsError('STORAGE_UNAVAILABLE', reply.reason))
        else if (reply.type === 'backedUp') this.#onBackedUp?.(reply.failure)
        else this.#settle(reply.failure)
      })
      this.#port.once('close', () => {
        this.#end('the store is closed')
        reject(new FlagsError('STORAGE_UNAVAILABLE', this.#failure ?? 'the store is closed'))
      })
    })
  }

  #enqueue(work: Work): Promise<void> {
    if (this.#closing || this.#hasEnded) return Promise.reject(unavailable(this.#failure ?? 'the store is closed'))
    if (this.#waiting.length >= pendingStepsMax)
      return Promise.reject(unavailable('too many writes are waiting for the disk'))
    const waiting = { work, ...Promise.withResolvers<void>() }
    this.#waiting.push(waiting)
    this.#gather()
    return waiting.promise
  }

  /** Starts the next commit after the first turn of the event loop that adds no step, or after `gatherMsMax`. */
  #gather(): void {
    if (this.#isGathering || this.#committing.length > 0) return
    this.#isGathering = true
    const startedMs = performance.now()
    const look = (before: number) => {
      const { length } = this.#waiting
      // A single write does not wait for others.
      if (length > Math.max(before, 1) && performance.now() - startedMs < gatherMsMax) setImmediate(look, length)
      else {
        this.#isGathering = false
        if (length > 0) this.#next()
      }
    }
    setImmediate(look, 0)
  }

  /** Runs one commit at a time. Steps that arrive meanwhile form the next one. */
  #next(): void {
    if (this.#committing.length > 0 || this.#hasEnded) return
    if (this.#waiting.length === 0) {
      if (this.#closing) this.#send({ type: 'close' })
      return
    }
    const large = this.#waiting.findIndex(
      ({ work }) => work.type === 'append' && work.records.length > registersAtOnceMax,
    )
    this.#committing = this.#waiting.splice(0, large < 0 ? commitStepsMax : Math.min(large || 1, commitStepsMax))
    this.#committingSinceMs = performance.now()
    if (large === 0) void this.#commitLarge(this.#committing)
    else this.#send({ type: 'commit', steps: combineSteps(this.#committing.map(({ work }) => work)) })
  }

  /** Sends the records in parts, because packing tens of thousands of them would block evaluations. */
  async #commitLarge([waiting]: readonly Waiting[]): Promise<void> {
    if (waiting?.work.type !== 'append') return
    const { records, notes } = waiting.work
    for (let at = 0; at < records.length; at += registersAtOnceMax) {
      this.#send({ type: 'coming', page: packRecords(records.slice(at, at + registersAtOnceMax)) })
      await endStep()
    }
    this.#send({ type: 'commit', steps: [{ type: 'append', page: packRecords([]), notes }] })
  }

  #settle(failure: string | null): void {
    this.#failure = failure
    const settled = this.#committing
    this.#committing = []
    for (const { resolve, reject } of settled)
      if (failure === null) resolve()
      else reject(unavailable(failure))
    if (this.#closing) this.#next()
    else if (this.#waiting.length > 0) this.#gather()
  }

  /** Rejects all pending writes after the thread has ended. */
  #end(reason: string): void {
    if (this.#hasEnded) return
    this.#hasEnded = true
    this.#onBackedUp?.(reason)
    if (!this.#closing) this.#failure = reason
    for (const { reject } of [...this.#committing, ...this.#waiting.splice(0)]) reject(unavailable(reason))
    this.#committing = []
  }

  #send(request: Request): void {
    const parts = request.type === 'coming' ? [request] : request.type === 'commit' ? request.steps : []
    this.#port.postMessage(
      request,
      parts.flatMap((part) => ('page' in part ? [part.page.values.buffer] : [])),
    )
  }
}

function nothing(): { readonly records: RegisterRecord[]; readonly hashes: number[] } {
  return { records: [], hashes: [] }
}

function measureWaiting(waiting: readonly Waiting[]): number {
  const records = waiting.flatMap(({ work }) => (work.type === 'append' ? work.records : []))
  return records.reduce((sum, { value }) => sum + (value?.length ?? 0), 0)
}

/** Combines consecutive appends, because the transfer of a page costs more than the content of a write. */
function combineSteps(works: readonly Work[]): Step[] {
  const steps: Step[] = []
  let records: RegisterRecord[] = []
  for (const [index, work] of works.entries()) {
    if (work.type !== 'append') {
      steps.push(work)
      continue
    }
    records.push(...work.records)
    if (works[index + 1]?.type === 'append') continue
    steps.push({ type: 'append', page: packRecords(records), notes: work.notes })
    records = []
  }
  return steps
}

/** Contains only the reason. The caller adds the sentence. */
function unavailable(reason: string): FlagsError {
  return new FlagsError('STORAGE_UNAVAILABLE', reason, { retryAfterSeconds: 1 })
}
