import type { IncomingHttpHeaders } from 'node:http'
import { BoundedCache } from '../../base/cache/bounded-cache.ts'
import { headerBytesMax } from './limits.ts'

export interface ReadRequest {
  readonly method: string
  readonly url: string
  readonly headers: IncomingHttpHeaders
  readonly body: Buffer
  /** Bytes that have not arrived. Infinity if the headers are incomplete. */
  readonly missingBytes: number
  /** True if the connection ends after the response. */
  readonly isLast?: boolean
}

const requestLine = /^([A-Z]+) (\/[!-~]*) HTTP\/1\.([01])\r\n$/
/** Names are tokens, and values are printable ASCII without spaces around them (RFC 9110, section 5). */
const headerLine = /^([!#$%&'*+.^_`|~\w-]+): ?((?:[!-~](?:[ -~\t]*[!-~])?)?)$/

/** Maximum headers of a common request. `node:http` rejects more than 1,000. */
const headersMax = 100
/** Maximum cached header blocks, and characters of each. Clients repeat theirs with every request. */
const blocksMax = 1_000
const blockCharactersMax = 1_000
const blocks = new BoundedCache<string, Headers | null>(blocksMax)
const emptyBody = Buffer.alloc(0)

/**
 * Reads a common request, which begins with the first byte. Returns undefined for anything unusual, which a
 * complete parser must read: it accepts less than `node:http`, and what it accepts has the same meaning there.
 */
export function readRequest(bytes: Buffer): ReadRequest | undefined {
  const text = bytes.toString('latin1', 0, headerBytesMax)
  const lineEnd = text.indexOf('\r\n') + 2
  const headEnd = text.indexOf('\r\n\r\n', lineEnd - 2) + 4
  const [, method, url, minor] = requestLine.exec(text.slice(0, lineEnd)) ?? []
  if (method === undefined || url === undefined || (headEnd < 4 && bytes.length >= headerBytesMax)) return undefined
  if (headEnd < 4) return { method, url, headers: {}, body: emptyBody, missingBytes: Number.POSITIVE_INFINITY }
  const block = text.slice(lineEnd, headEnd - 2)
  let headers = blocks.get(block)
  if (headers === undefined) {
    // A copy, because a part of a string keeps all of it in memory.
    const copy = Buffer.from(block, 'latin1').toString('latin1')
    headers = readHeaders(copy)
    if (copy.length <= blockCharactersMax) blocks.set(copy, headers)
  }
  // nginx uses HTTP/1.0 by default, with one request for each connection.
  if (headers === null || (minor === '0' && !headers.isLast)) return undefined
  const missingBytes = headEnd + headers.bodyBytes - bytes.length
  if (missingBytes < 0) return undefined
  return { method, url, headers: headers.all, body: bytes.subarray(headEnd), missingBytes, isLast: headers.isLast }
}

interface Headers {
  readonly all: IncomingHttpHeaders
  readonly bodyBytes: number
  readonly isLast: boolean
}

function readHeaders(block: string): Headers | null {
  const all: Record<string, string | undefined> = {}
  const lines = block.split('\r\n').slice(0, -1)
  if (lines.length > headersMax) return null
  for (const line of lines) {
    const [, name = '', value] = headerLine.exec(line) ?? []
    const lowerCase = name.toLowerCase()
    // `node:http` combines repeated headers, or rejects them.
    if (value === undefined || all[lowerCase] !== undefined) return null
    all[lowerCase] = value
  }
  const { host, connection = 'keep-alive', 'content-length': length = '0' } = all
  const isLast = connection.toLowerCase() === 'close'
  if (host === undefined || !(isLast || connection.toLowerCase() === 'keep-alive') || !/^\d{1,9}$/.test(length))
    return null
  if (all['transfer-encoding'] !== undefined || all.upgrade !== undefined || all.expect !== undefined) return null
  // Node.js treats it like `Connection`.
  if (all['proxy-connection'] !== undefined) return null
  return { all, bodyBytes: Number(length), isLast }
}
