import type { FlagDefinition, SegmentDefinition } from '../evaluation/model/model.ts'
import type { Evaluable } from './evaluable.ts'
import type { Listeners } from './listeners.ts'
import type { ClientEvents, ClientStatus } from './reports/client-events.ts'
import type { Reporter } from './reports/reporter.ts'

/** Where a client gets its evaluation results. */
export interface ResultSource {
  readonly listeners: Listeners<ClientEvents>
  readonly status: ClientStatus
  readonly namespace: string
  readonly environment: string
  /** Reports evaluations to a node, if enabled. */
  readonly reporter?: Reporter | undefined
  /** Reports an event that the source can never send. */
  refuseEvent?(event: string): void
  /** True if there is a ruleset or a snapshot to answer from. */
  readonly hasRuleset: boolean
  find(key: string): Evaluable | undefined
  /** Returns the flags and segments with their rules. Missing if a node evaluates them. */
  definitions?(): {
    readonly flags: readonly FlagDefinition[]
    readonly segments?: readonly SegmentDefinition[] | undefined
  }
  /** Sorted. */
  keys(): string[]
  /** The wall clock for schedules. */
  nowMs(): number
  /** Requests changes from a node. */
  refresh(): Promise<void>
  /** Sends pending reports. */
  flush(): Promise<void>
  close(): Promise<void>
}
