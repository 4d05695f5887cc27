import type { Scope } from '../base/scope.ts'
import type { ClientScope } from '../counters/client-census.ts'
import type { Inquiry } from './inquiry.ts'

export type ClientKind =
  | 'FlagsClient'
  | 'OpenFeature'
  | 'Unleash SDK'
  | 'LaunchDarkly SDK'
  | 'GO Feature Flag'
  | 'flagd provider'

export interface ClientDescription extends Scope {
  readonly kind: ClientKind
  readonly name: string | undefined
  /** The name of the machine or process, if the client sends one. */
  readonly instance?: string | undefined
  readonly address: string
}

/** An application that keeps flags in memory. */
export interface Client {
  readonly description: ClientDescription
  /** Monotonic time of the last contact. */
  seenMs: number
  /** The client has the flags of this monotonic time, or later ones. */
  currentMs: number
}

/** A client that receipts no longer wait for. It has either exited without a goodbye, or is cut off with old flags. */
export interface LostClient {
  readonly client: Client
  /** The monotonic time at which it stopped counting. */
  readonly lostMs: number
  /** Asks whether it has returned to another node. */
  readonly inquiry: Inquiry
}

/** What our own clients send with each stream and poll. */
export interface ClientIdentity {
  readonly id: string
  /** True if the client tells a node when it closes, so silence means that it may still be serving flags. */
  readonly saysGoodbye?: boolean
  readonly isProxied?: boolean
}

/** What the node keeps of a poll. Plain data, so that worker threads can pass it on. */
export interface Poll {
  /** Identifies the client among those that poll without an `identity`. */
  readonly id: string
  readonly identity?: ClientIdentity | undefined
  readonly description: ClientDescription
  /** The program, which may also have a stream. */
  readonly program: string
  readonly isUnchanged: boolean
  readonly statedIntervalMs: number | undefined
  readonly startedMs: number
}

/** Identifies a polling client. A program has one for each environment that it polls. */
export function identifyPoller({ namespace, environment }: ClientScope, program: string): string {
  return `${namespace} ${environment} ${program}`
}
