import type { IncomingHttpHeaders } from 'node:http'
import { murmur32 } from '../../base/hashing/hash.ts'
import type { ClientScope } from '../../counters/client-census.ts'
import { type ClientDescription, type ClientKind, type Contact, describe, programOf } from './client.ts'

/** The response to a client that asked for all flags. */
export interface PollResult {
  readonly kind: ClientKind
  /** True if the node evaluates the flags for a user. */
  readonly isEvaluated: boolean
  /** True if the client already had the current flags. */
  readonly isUnchanged: boolean
  readonly startedMs: number
}

/** What the node keeps of a poll. Plain data, so that worker threads can pass it on. */
export interface Poll {
  /** Identifies the client among those that poll. */
  readonly id: string
  readonly description: ClientDescription
  /** The program, if it has received flags. It may also have a stream. */
  readonly loadedBy: string | undefined
  readonly statedIntervalMs: number | undefined
  readonly startedMs: number
}

/** Returns undefined for programs that evaluate for many users. They send no entity tag, and keep no responses. */
export function pollOf(contact: Contact, { kind, isEvaluated, isUnchanged, startedMs }: PollResult): Poll | undefined {
  if (isEvaluated && contact.headers['if-none-match'] === undefined) return undefined
  const program = programOf(contact)
  const poller = pollerOf(contact, program)
  return {
    id: isEvaluated ? `${poller} ${murmur32(JSON.stringify(contact.asked))}` : poller,
    description: describe(contact, kind),
    loadedBy: isUnchanged ? undefined : program,
    statedIntervalMs: statedIntervalIn(contact.headers),
    startedMs,
  }
}

/** Identifies a polling client. A program has one for each environment that it polls. */
export function pollerOf({ namespace, environment }: ClientScope, program: string): string {
  return `${namespace} ${environment} ${program}`
}

/** Returns the milliseconds between polls that an SDK states. */
function statedIntervalIn(headers: IncomingHttpHeaders): number | undefined {
  const stated = Number(headers['unleash-interval'])
  return stated > 0 ? stated : undefined
}
