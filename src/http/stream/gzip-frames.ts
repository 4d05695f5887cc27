import type { IncomingHttpHeaders } from 'node:http'
import { promisify } from 'node:util'
import { constants, deflateRaw, deflateRawSync } from 'node:zlib'
import { Negotiator } from '@fastify/accept-negotiator'

/*
 * A stream in gzip (RFC 1952) needs no compressor of its own. Blocks of deflate that refer to no earlier data can
 * follow each other in any order, so all streams share the blocks of an event. The stream ends without a trailer.
 */

/** A gzip header for deflate, with no file name, timestamp or operating system. */
export const gzipHeader = Buffer.from([0x1f, 0x8b, 8, 0, 0, 0, 0, 0, 0, 0xff])

/** Ends the blocks at a byte, and makes decoders pass the event on. */
const finishFlush = constants.Z_SYNC_FLUSH
const flushBlock = Buffer.from([0, 0, 0, 0xff, 0xff])
const storedBytesMax = 8 * 1024
const deflate = promisify(deflateRaw)

/** Compresses a frame for many clients, on the thread pool. */
export function compressSharedFrame(frame: Buffer): Promise<Buffer> {
  return deflate(frame, { finishFlush, level: 5 })
}

/** Encodes a frame for one client. Small frames go uncompressed, in a stored block (RFC 1951, section 3.2.4). */
export function encodeOwnFrame(frame: Buffer): Buffer {
  if (frame.length > storedBytesMax) return deflateRawSync(frame, { finishFlush, level: 1 })
  const head = Buffer.alloc(5)
  head.writeUInt16LE(frame.length, 1)
  head.writeUInt16LE(frame.length ^ 0xffff, 3)
  return Buffer.concat([head, frame, flushBlock])
}

const negotiator = new Negotiator({ supportedValues: ['gzip'] })

export function acceptsGzip({ headers }: { readonly headers: IncomingHttpHeaders }): boolean {
  return negotiator.negotiate(String(headers['accept-encoding'] ?? '')) === 'gzip'
}
