import { brotliCompressSync, constants, gzipSync } from 'node:zlib'
import { Negotiator } from '@fastify/accept-negotiator'
import { memoize } from '../../base/cache/memoize.ts'
import { largeResponseBytesMin } from '../../base/limits.ts'
import { returnBuffer } from '../transport/body-buffers.ts'
import type { ClientRequest, ClientResponse } from './client-route.ts'
import { compressZstd } from './compress-zstd.ts'

/** Below this size, compression saves only a few packets. */
const charactersMin = largeResponseBytesMin / 4
/** Compression blocks the event loop, and this much takes about 2 ms. */
const charactersMax = 1024 * 1024

/*
 * Each response is compressed for one client, so these are the fastest settings that reach about a sixth of the size.
 * Small windows save the time to clear the tables of large ones. The thread pool would cost more than it saves.
 */
const brotliOptions = {
  info: true,
  params: { [constants.BROTLI_PARAM_QUALITY]: 1, [constants.BROTLI_PARAM_LGWIN]: 16 },
}
/** The cheapest comes first. */
const encoders = {
  zstd: (json) => compressZstd(typeof json === 'string' ? Buffer.from(json) : json),
  br: (json) => takeOutput(brotliCompressSync(json, brotliOptions)),
  gzip: (json) => takeOutput(gzipSync(json, { info: true, level: 1 })),
} satisfies Record<string, (json: string | Buffer) => Buffer>
type Encoding = keyof typeof encoders
const negotiator = new Negotiator({ supportedValues: [...Object.keys(encoders), 'identity'] })

/** Clients send only a handful of different `Accept-Encoding` values. */
const negotiate = memoize(100, (accepted) => negotiator.negotiate(accepted))

/** Unwraps the result of an encoder with the `info` option. */
function takeOutput(result: unknown): Buffer {
  const { buffer, engine } = result as { buffer: Buffer; engine: { _outBuffer?: Buffer | null } }
  // Only a full GC frees an engine, so drop its undocumented 16 KB buffer now. Otherwise, collecting would cost more
  // than compressing.
  engine._outBuffer = null
  return buffer
}

/**
 * Compresses results for browsers and phones, recognized by a browser key or an `Origin`. Services accept compression
 * too, but on a local network it costs more time than it saves.
 */
export function compressForApps(
  request: Pick<ClientRequest, 'caller' | 'headers'>,
  response: ClientResponse,
): ClientResponse {
  const { json, headers, onSent } = response
  if (!isApp(request) || !json || json.length < charactersMin || json.length > charactersMax) return response
  const encoding = negotiate(String(request.headers['accept-encoding'] ?? ''))
  if (!encoding || encoding === 'identity') return response
  const buffer = encoders[encoding as Encoding](json)
  if (typeof json !== 'string') returnBuffer(json)
  headers['content-encoding'] = encoding
  headers.vary = 'accept-encoding'
  return { json: buffer, headers, onSent }
}

/** True for browsers and phones. */
export function isApp({ caller, headers }: Pick<ClientRequest, 'caller' | 'headers'>): boolean {
  return caller?.browser === true || headers.origin !== undefined
}
