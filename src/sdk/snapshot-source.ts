import { isObject } from '../base/is-object.ts'
import type { Evaluation } from '../evaluation/model/model.ts'
import { FlagsClientError } from './errors.ts'
import { createConstantFlag, type Evaluable } from './evaluable.ts'
import { Listeners } from './listeners.ts'
import type { ClientEvents, ClientStatus } from './reports/client-events.ts'
import type { ResultSource } from './result-source.ts'

/** A server that renders pages creates a snapshot per request. */
let hasWarned = false

/** The format version of snapshots. */
export const snapshotFormat = 1

/**
 * All flag values for one user, as JSON to embed in a page or attach to a support ticket. It contains no context data.
 */
export interface Snapshot {
  readonly format: number
  /** RFC 3339. */
  readonly takenAt: string
  readonly namespace: string
  readonly environment: string
  /** The version of the ruleset. Missing if unknown. */
  readonly root?: string | undefined
  readonly flags: Readonly<Record<string, Evaluation>>
}

/** Serves results from a snapshot, regardless of the context. */
export class SnapshotSource implements ResultSource {
  readonly listeners = new Listeners<ClientEvents>()
  readonly hasRuleset = true
  readonly namespace: string
  readonly environment: string
  readonly #snapshot: Snapshot
  #error: FlagsClientError | undefined
  readonly #flags: ReadonlyMap<string, Evaluable>

  /** Throws TypeError for an invalid snapshot. */
  constructor(snapshot: Snapshot) {
    if (!isObject(snapshot) || !isObject(snapshot.flags))
      throw new TypeError('This is not a snapshot: it has no `flags`.')
    if (snapshot.format !== snapshotFormat)
      throw new TypeError(
        `The snapshot has the format ${snapshot.format}. This client supports format ${snapshotFormat}.`,
      )
    this.#snapshot = snapshot
    this.namespace = snapshot.namespace
    this.environment = snapshot.environment
    this.#flags = new Map(
      Object.entries(snapshot.flags).map(([key, evaluation]) => [key, createConstantFlag(evaluation)]),
    )
  }

  get status(): ClientStatus {
    const { root, takenAt } = this.#snapshot
    return { state: 'ready', root, node: undefined, ageMs: Date.now() - Date.parse(takenAt), error: this.#error }
  }

  find(key: string): Evaluable | undefined {
    return this.#flags.get(key)
  }

  keys(): string[] {
    return [...this.#flags.keys()].sort()
  }

  nowMs(): number {
    return Date.now()
  }

  /** Warns once per process, because a page has no other sign of the lost events. */
  refuseEvent(event: string): void {
    if (this.#error) return
    const message = `A snapshot cannot send the event "${event}". Report events from the server that made it.`
    this.#error = new FlagsClientError('DROPPED', message)
    this.listeners.emit('error', this.#error)
    if (!hasWarned) console.warn(message)
    hasWarned = true
  }

  async refresh(): Promise<void> {}

  async flush(): Promise<void> {}

  async close(): Promise<void> {}
}
