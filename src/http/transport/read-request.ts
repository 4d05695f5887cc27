import type { IncomingHttpHeaders } from 'node:http'
import { HeaderParser, type ParsedHeaders } from './header-parser.ts'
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

const requestLine = /^(GET|POST|OPTIONS|REPORT|HEAD|PUT|PATCH|DELETE) (\/[!-~]*) HTTP\/1\.([01])\r\n$/
const headerParser = new HeaderParser()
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
  const headers = headerParser.parse(text, lineEnd, headEnd - 2)
  if (!headers || needsNodeHttp(headers)) return undefined
  const connection = headers.connection?.toLowerCase() ?? 'keep-alive'
  const isLast = connection === 'close'
  // nginx uses HTTP/1.0 by default, with one request for each connection.
  if (!isLast && (connection !== 'keep-alive' || minor === '0')) return undefined
  const length = headers['content-length'] ?? '0'
  const missingBytes = headEnd + Number(length) - bytes.length
  if (!/^\d{1,9}$/.test(length) || missingBytes < 0) return undefined
  return { method, url, headers, body: bytes.subarray(headEnd), missingBytes, isLast }
}

function needsNodeHttp(headers: ParsedHeaders): boolean {
  // Node.js treats `Proxy-Connection` like `Connection`.
  const special = headers['transfer-encoding'] ?? headers.upgrade ?? headers.expect ?? headers['proxy-connection']
  return special !== undefined || headers.host === undefined
}
