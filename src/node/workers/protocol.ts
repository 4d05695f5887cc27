import type { RegisterValue } from '../../evaluation/ruleset/ruleset.ts'
import type { KeyHolder, Served } from '../../http/fast-path/worker-api.ts'
import type { TlsFiles } from '../../http/transport/limits.ts'

/** The settings of a worker. */
export interface WorkerTask {
  readonly host: string
  readonly port: number
  readonly tls: TlsFiles | undefined
  readonly corsOrigins: readonly string[]
  readonly logLevel: string
  readonly name: string
  /** Milliseconds until an idle connection closes. */
  readonly idleMs: number
  /** The number of workers. Together they accept as many connections as one thread. */
  readonly workers: number
  /** True if requests need a key. */
  readonly keyed: boolean
  /** Path of the main thread's socket. */
  readonly socketPath: string
  /** Memory shared by all threads. See `newest` and `isolated`. */
  readonly shared: Int32Array
}

/** Index of the number of the newest change. A worker without that change proxies its requests. */
export const newest = 0
/** Index of a flag that is 1 while the node may be isolated or its clock is wrong. Workers then proxy all requests. */
export const isolated = 1

/** A change of the ruleset, with its new root. */
export interface RulesetChange {
  readonly number: number
  readonly root: string
  readonly registers: readonly RegisterValue[]
  /** True if the registers in `coming` also take effect. */
  readonly isWhole: boolean
}

/** Messages from the main thread, in order. */
export type ToWorker =
  | ({ readonly type: 'changed' } & RulesetChange)
  /** A part of a large change, to prepare it. */
  | { readonly type: 'coming'; readonly registers: readonly RegisterValue[] }
  /** Invalidates all cached keys. */
  | { readonly type: 'keysChanged'; readonly number: number }
  | { readonly type: 'holder'; readonly secret: string; readonly holder: KeyHolder | null }
  | { readonly type: 'socketMoved'; readonly socketPath: string }
  | { readonly type: 'drain' }
  | { readonly type: 'close' }

export type FromWorker =
  | { readonly type: 'listening' }
  | { readonly type: 'whoHolds'; readonly secret: string }
  | { readonly type: 'answered'; readonly answered: Served }
  | { readonly type: 'confirmed'; readonly texts: readonly string[] }
