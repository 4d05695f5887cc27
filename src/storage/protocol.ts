import type { MessagePort } from 'node:worker_threads'
import type { NodeId, ReplicaNotes } from '../replica/ports.ts'
import type { BackupOrigin, RestorePlan } from './backup.ts'
import type { RescueReport } from './loaded.ts'
import type { RecordPage } from './record-page.ts'

/** The settings of a store. */
export interface StoreTask {
  readonly directory: string
  /** Name of the mesh, or null for any. */
  readonly cluster: string | null
  /** Accept the directory of another mesh, and rename it. */
  readonly renames: boolean
}

/** Asks the storage thread to serve a directory on this port. */
export interface OpenRequest {
  readonly task: StoreTask
  readonly port: MessagePort
}

/** The steps of a commit become durable together, in order. */
export type Step =
  | { readonly type: 'append'; readonly page: RecordPage; readonly notes: ReplicaNotes }
  | { readonly type: 'restore'; readonly plan: RestorePlan }
  | { readonly type: 'identify'; readonly nodeId: NodeId }
  | { readonly type: 'remove'; readonly keys: readonly string[] }

/**
 * Messages to the storage thread. The sender waits for `committed` before the next `commit`. Steps in `coming` belong
 * to the next commit.
 */
export type Request =
  | { readonly type: 'coming'; readonly page: RecordPage }
  | { readonly type: 'commit'; readonly steps: readonly Step[] }
  /** One at a time. Commits continue meanwhile. */
  | { readonly type: 'backUp'; readonly path: string; readonly origin: BackupOrigin }
  | { readonly type: 'close' }

/** Messages from the storage thread: pages, then `opened` or `refused`, then results. */
export type Reply =
  | { readonly type: 'page'; readonly page: RecordPage; readonly hashes: Int32Array }
  /** Discards the previous pages, because their file was damaged. The following pages are complete. */
  | { readonly type: 'void' }
  | {
      readonly type: 'opened'
      readonly nodeId: NodeId
      readonly notes: ReplicaNotes
      readonly rescue: RescueReport | null
      readonly isLost: boolean
      readonly lacksLog: boolean
      readonly fallbacks: RecordPage
    }
  | { readonly type: 'refused'; readonly reason: string }
  /** `failure` is null if the steps are durable. Otherwise none of them is. */
  | { readonly type: 'committed'; readonly failure: string | null }
  | { readonly type: 'backedUp'; readonly failure: string | null }
  /** A permanent failure that was detected without a write. Null when it ends. */
  | { readonly type: 'standing'; readonly failure: string | null }
