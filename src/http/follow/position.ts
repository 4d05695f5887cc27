import { hash } from 'node:crypto'
import type { IncomingHttpHeaders } from 'node:http'

/**
 * What a client has received so far. The client stores it as a string and sends it to the next node that it contacts.
 */
export interface Position {
  /** See `Content`. */
  readonly view: string
  readonly version: string
  /** The state of the node that has sent the content. */
  readonly root: string
  /** The stamp of the newest write of that node, or ''. */
  readonly newest: string
  /** The newest writes of earlier nodes, if that node lacked them. The client then has a mix of their content. */
  readonly ahead: readonly string[]
  /** Comes last in the text, where earlier releases ignore it. */
  readonly portable?: true | undefined
}

/** How many sides of a partition a position remembers. */
export const aheadMax = 4
const portableMark = '~portable'
const stampPattern = /^[0-9a-f]{32}$/

export function formatPosition({ view, version, root, newest, ahead, portable }: Position): string {
  return [view, version, root, newest, ...ahead].join('~') + (portable ? portableMark : '')
}

/** Accepts any string. An invalid position gets a view that matches no content. */
export function parsePosition(text: string): Position {
  const [view = '', version = '', root = '', newest = '', ...ahead] = text.split('~', 4 + aheadMax)
  const isStamp = (stamp: string) => stampPattern.test(stamp)
  const portable = text.endsWith(portableMark) || undefined
  return { view, version, root, newest: isStamp(newest) ? newest : '', ahead: ahead.filter(isStamp), portable }
}

/** Hashes one part of a position. The hash is long enough to keep the cached content of different keys apart. */
export function computeDigest(value: unknown): string {
  return hash('sha256', JSON.stringify(value), 'base64url').slice(0, 16)
}

/** True if the client tracks a position. Older clients send a root hash in the same header. */
export function keepsPosition({ accept }: IncomingHttpHeaders): boolean {
  return accept?.includes(';protocol=2') === true
}

export function readPosition(headers: IncomingHttpHeaders): string {
  return String(headers['last-event-id'] ?? '')
}
