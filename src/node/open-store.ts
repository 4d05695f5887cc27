import { type Config, memoryOnly } from '../config/config.ts'
import { MemoryStore } from '../storage/memory-store.ts'
import { SqliteStore } from '../storage/sqlite-store.ts'
import { StorageThread } from '../storage/storage-thread.ts'

export interface OpenedStore {
  readonly store: MemoryStore | SqliteStore
  /** The thread that writes to disk, or null if nothing is stored. */
  readonly thread: StorageThread | null
}

/** Call this before loading other modules, so that the storage thread can read the disk in parallel. */
export function openStore({ dataDir, cluster, renameMesh }: Config, started?: StorageThread): OpenedStore {
  if (dataDir === memoryOnly) {
    started?.end()
    return { store: new MemoryStore(), thread: null }
  }
  const thread = started ?? new StorageThread()
  return { store: new SqliteStore(dataDir, cluster, thread, renameMesh), thread }
}
