import { randomInt } from 'node:crypto'
import { nodeTime } from '../base/node-time.ts'
import type { Client } from './client.ts'

/** As many ids of 15 digits as `randomInt` allows. A client must not guess the id of another one. */
const idMin = 1e14
const idMax = 1e14 + 2 ** 48 - 1

/** A streaming client and the state of its confirmation request. Times are monotonic, except for `openedWallMs`. */
export class StreamClient implements Client {
  /** A number, because a `Map` finds it faster than a text from a request. */
  readonly id = randomInt(idMin, idMax)
  readonly description: Client['description']
  /** False if the protocol of the client has no confirmations. */
  readonly canAnswer: boolean
  readonly openedWallMs = nodeTime.wallMs()
  /** Call it after an event without content, so that the following load does not count as a further client. */
  expectLoad = () => {}
  seenMs = performance.now()
  currentMs = Number.NEGATIVE_INFINITY
  /** True until the stream has sent the question. */
  isDue = false
  /** The time of the first question that the client has not answered. */
  owesSinceMs: number | undefined
  /** True if `IdentifiedClients` counts the client. */
  isIdentified = false
  askedMs = 0
  /** The stream has sent all changes until this time. The code that sends its events sets it. */
  sentMs = this.seenMs

  constructor(description: Client['description'], canRespond: boolean) {
    this.description = description
    this.canAnswer = canRespond
  }

  /**
   * Returns the text of a question for the client, to send after all changes. undefined if there is none. The answer
   * confirms no change after `coveredMs`.
   */
  takeQuestion(nodeId: string, coveredMs: number): string | undefined {
    if (!this.isDue || coveredMs < (this.owesSinceMs ?? 0)) return undefined
    this.isDue = false
    this.askedMs = Math.min(performance.now(), coveredMs)
    // Whole microseconds, so that the requests of all clients have the same length.
    return `${this.id}:${Math.floor(this.askedMs * 1_000)}:${nodeId}`
  }
}

/** Parses the client, time and node from a confirmation request. */
export function readQuestion(text: string): {
  readonly id: number
  readonly askedMs: number
  readonly node: string | undefined
} {
  const [id, askedUs, node] = text.split(':', 3)
  return { id: Number(id), askedMs: Number(askedUs) / 1_000 || 0, node }
}
