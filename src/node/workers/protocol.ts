import type { RegisterValue } from '../../evaluation/ruleset/ruleset.ts'
import type { Network, TlsFiles } from '../../http/transport/limits.ts'
import type { EventBatch } from '../../http/workers/relayed-streams.ts'
import type { KeyHolder, PresentedKey, Served } from '../../http/workers/worker-api.ts'
import type { EventCounters } from '../telemetry/event-export.ts'
import type { TelemetrySettings } from '../telemetry/telemetry.ts'

/** The settings of a worker. */
export interface WorkerTask extends TelemetrySettings {
  readonly host: string
  readonly port: number
  readonly tls: TlsFiles | undefined
  readonly corsOrigins: readonly string[]
  readonly trustedProxies: readonly Network[]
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
  /** Memory shared by all threads. See the indexes below. */
  readonly shared: Int32Array
}

/** Slot for the newest change number. A worker that is behind forwards its requests to the main thread. */
export const newest = 0
/** Slot that is 1 while the node may be stale. */
export const stale = 1
/** Slot that is 1 while the system clock is wrong. Workers have no other clock, so they forward all requests. */
export const wrongClock = 2
/** Slot for the size of the observations that the main thread has yet to record, in characters. */
export const backlog = 3
/** Slot that is 1 while the node is starting or isolated. Workers then forward all requests. */
export const behind = 4
/** The size of the shared memory. */
export const sharedBytes = 5 * Int32Array.BYTES_PER_ELEMENT
/** Backpressure: above this many characters, workers forward all requests rather than outrun the main thread. */
export const backlogMax = 16 * 1024 * 1024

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
  | { readonly type: 'holder'; readonly key: PresentedKey; readonly holder: KeyHolder | null }
  | { readonly type: 'peers'; readonly headers: Readonly<Record<string, string>> }
  | { readonly type: 'socketMoved'; readonly socketPath: string }
  | { readonly type: 'events'; readonly batch: EventBatch }
  | { readonly type: 'drain' }
  | { readonly type: 'close' }

export type FromWorker =
  | { readonly type: 'listening' }
  | { readonly type: 'whoHolds'; readonly key: PresentedKey }
  | { readonly type: 'answered'; readonly answered: Served }
  /** Exposures and polls: see `Observations`. */
  | { readonly type: 'observed'; readonly json: string }
  /** Streams that are ready for more events. */
  | { readonly type: 'ready'; readonly ids: readonly number[] }
  /** Events since the last such message. */
  | { readonly type: 'exported'; readonly counters: EventCounters }
  | { readonly type: 'confirmed'; readonly texts: readonly string[] }
