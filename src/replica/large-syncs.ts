import type { Now } from '../base/clock.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import type { MergeListener } from './exchange/anti-entropy.ts'
import type { MergeQueue, MergeSteps } from './merge-queue.ts'
import type { PendingWrites } from './pending-writes.ts'
import type { Effects } from './ports.ts'

export interface LargeSyncsDeps {
  readonly effects: Pick<Effects, 'emit'>
  readonly pendingWrites: Pick<PendingWrites, 'holdSaves' | 'releaseSaves'>
  readonly queue: MergeQueue
  readonly recordsPerStep: number
  readonly identifyResource: (registerKey: string) => string
  /** Overlapping syncs deliver the same records. */
  readonly isMerged: (record: RegisterRecord) => boolean
  /** Returns the records that took effect. */
  readonly merge: (now: Now, records: readonly RegisterRecord[], sync?: number) => readonly RegisterRecord[]
}

interface PartialSync {
  readonly id: number
  /** The records that are left to merge, by resource. */
  readonly remaining: Map<string, RegisterRecord[]>
  readonly listener: MergeListener
}

/**
 * Merges the result of a large sync in steps, so that a peer's import does not stall evaluations. Invariants:
 * 1. All records of a flag or segment are merged in the same step.
 * 2. Nothing from peers reaches the disk until the last step, so a crash cannot leave half of a write behind.
 * 3. A peer's change that arrives in between finds its resources as if the whole sync were merged.
 */
export class LargeSyncs {
  readonly #deps: LargeSyncsDeps
  #partial: PartialSync | undefined
  #lastId = 0

  constructor(deps: LargeSyncsDeps) {
    this.#deps = deps
  }

  /** True while the replica has only a part of a sync. */
  get isPartial(): boolean {
    return this.#partial !== undefined
  }

  /** A small sync is merged before this returns. */
  take(now: Now, records: readonly RegisterRecord[], listener: MergeListener): void {
    const { queue, recordsPerStep, merge } = this.#deps
    if (records.length > recordsPerStep) queue.add(this.#mergeInSteps(records, listener))
    else {
      listener.onStep(merge(now, records))
      listener.onEnd(now)
    }
  }

  /** Merges the rest of a partial sync without pausing. */
  finish(now: Now): void {
    while (this.#partial) this.#deps.queue.step(now)
  }

  *#mergeInSteps(records: readonly RegisterRecord[], listener: MergeListener): MergeSteps {
    const { effects, pendingWrites, recordsPerStep, identifyResource, isMerged } = this.#deps
    const remaining = new Map<string, RegisterRecord[]>()
    let now = yield
    for (let at = 0; at < records.length; at += recordsPerStep) {
      for (const record of records.slice(at, at + recordsPerStep))
        if (!isMerged(record)) remaining.getOrInsertComputed(identifyResource(record.key), () => []).push(record)
      now = yield
    }

    const sync = { id: ++this.#lastId, remaining, listener }
    this.#partial = sync
    pendingWrites.holdSaves()
    while (remaining.size > 0) {
      this.#merge(now, sync, remaining.keys(), recordsPerStep)
      now = yield
    }
    this.#partial = undefined
    pendingWrites.releaseSaves()
    effects.emit({ type: 'merged', sync: sync.id })
    listener.onEnd(now)
  }

  /** Call it before other records from peers are merged. */
  mergeAhead(now: Now, records: readonly RegisterRecord[]): void {
    if (!this.#partial) return
    const resources = records.map(({ key }) => this.#deps.identifyResource(key))
    this.#merge(now, this.#partial, resources, Number.POSITIVE_INFINITY)
  }

  #merge(now: Now, { id, remaining, listener }: PartialSync, resources: Iterable<string>, limit: number): void {
    const records: RegisterRecord[] = []
    for (const resource of resources) {
      if (records.length >= limit) break
      for (const record of remaining.get(resource) ?? []) records.push(record)
      remaining.delete(resource)
    }
    if (records.length > 0) listener.onStep(this.#deps.merge(now, records, id))
  }
}
