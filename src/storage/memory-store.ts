import { FlagsError } from '../base/errors.ts'
import type { RegisterRecord } from '../crdt/register.ts'
import { type NodeId, noNotes, type RegisterStore, type ReplicaNotes } from '../replica/ports.ts'
import type { Loaded } from './loaded.ts'
import { newNodeId } from './new-node-id.ts'

/** Stores nothing, for `--data-dir :memory:`. */
export class MemoryStore implements RegisterStore {
  readonly #nodeId: NodeId = newNodeId()
  #closed = false

  async load(): Promise<Loaded> {
    return {
      records: [],
      fallbacks: [],
      notes: noNotes,
      nodeId: this.#nodeId,
      rescue: null,
      isLost: false,
      lacksLog: false,
    }
  }

  append(_records: readonly RegisterRecord[], _notes: ReplicaNotes): Promise<void> {
    return this.#respond()
  }

  remove(_keys: readonly string[]): Promise<void> {
    return this.#respond()
  }

  failure(): string | null {
    return null
  }

  async close(): Promise<void> {
    this.#closed = true
  }

  #respond(): Promise<void> {
    if (!this.#closed) return Promise.resolve()
    return Promise.reject(new FlagsError('STORAGE_UNAVAILABLE', 'the store is closed'))
  }
}
