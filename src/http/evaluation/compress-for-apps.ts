import type { IncomingHttpHeaders } from 'node:http'
import { brotliCompressSync, constants, gzipSync } from 'node:zlib'
import type { FastifyReply } from 'fastify'
import { largeResponseBytesMin } from '../../base/limits.ts'
import type { Caller } from '../access/callers.ts'
import { encodingFor } from '../server/response-cache.ts'
import { sendJson } from '../writes/writing.ts'

/** Characters from which compression saves more than a few packets. */
const charactersMin = largeResponseBytesMin / 4
/** Maximum characters, because compression does not pause: about 2 ms. */
const charactersMax = 1024 * 1024

/*
 * Each response is compressed for one client, so these are the fastest settings that reach about a tenth of the size.
 * The small window saves the time to clear the tables of a large one. The thread pool would cost more than it saves.
 */
const brotliOptions = { params: { [constants.BROTLI_PARAM_QUALITY]: 1, [constants.BROTLI_PARAM_LGWIN]: 16 } }
const encoders = {
  br: (json: string | Buffer) => brotliCompressSync(json, brotliOptions),
  gzip: (json: string | Buffer) => gzipSync(json, { level: 1 }),
}

/** A compressed body, and the headers that describe it. */
interface Compressed {
  readonly body: Buffer
  readonly headers: { readonly 'content-encoding': string; readonly vary: string }
}

/**
 * Compresses evaluated flags for browsers and phones: requests with a browser key or an `Origin`. Returns undefined for
 * services. Their HTTP libraries also accept compression, but on a local network it takes longer than it saves.
 */
export function compressForApps(
  request: { readonly headers: IncomingHttpHeaders; readonly caller: Caller | null },
  json: string | Buffer,
  vary: unknown,
): Compressed | undefined {
  const isApp = request.caller?.browser || request.headers.origin !== undefined
  if (!isApp || json.length < charactersMin || json.length > charactersMax) return undefined
  const encoding = encodingFor(request)
  if (encoding === 'identity') return undefined
  const headers = { 'content-encoding': encoding, vary: vary ? `${vary}, accept-encoding` : 'accept-encoding' }
  return { body: encoders[encoding](json), headers }
}

/** Sends evaluated flags from a handler. */
export function sendForApps(reply: FastifyReply, json: string): FastifyReply {
  const compressed = compressForApps(reply.request, json, reply.getHeader('vary'))
  if (!compressed) return sendJson(reply, json)
  return reply.headers(compressed.headers).type('application/json; charset=utf-8').send(compressed.body)
}
