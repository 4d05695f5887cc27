import type { FlagsClientError } from '../errors.ts'

export interface ClientEvents {
  /** The flags whose values may have changed. */
  change: [keys: readonly string[]]
  /** The client has the current ruleset of its node. Repeated after each `stale`. */
  ready: []
  /** No node has responded for some time, or the node is isolated. The client answers from its last ruleset. */
  stale: []
  /** A failure that does not affect evaluations. Emitted once until it is resolved. */
  error: [error: FlagsClientError]
  /** A probable mistake with which the results can be right, such as an environment that no flag has. */
  warning: [warning: FlagsClientError]
}

export interface ClientStatus {
  /** `starting`: there is no ruleset yet, and evaluations return their fallbacks. */
  readonly state: 'starting' | 'ready' | 'stale' | 'closed'
  /** The version of the ruleset. undefined if there is none. */
  readonly root: string | undefined
  /** The node that responded last. */
  readonly node: string | undefined
  /** Milliseconds since the ruleset was last known to be current. undefined if unknown. */
  readonly ageMs: number | undefined
  /** The current failure. */
  readonly error: FlagsClientError | undefined
  /** The current warning. A client with a warning is healthy. */
  readonly warning?: FlagsClientError | undefined
}
