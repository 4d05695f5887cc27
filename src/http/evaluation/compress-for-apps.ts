import { brotliCompressSync, constants, gzipSync, zstdCompressSync } from 'node:zlib'
import { Negotiator } from '@fastify/accept-negotiator'
import { largeResponseBytesMin } from '../../base/limits.ts'
import { returnBuffer } from '../transport/body-buffers.ts'
import type { ClientRequest, ClientResponse } from './client-route.ts'

/** Below this size, compression saves only a few packets. */
const charactersMin = largeResponseBytesMin / 4
/** Compression blocks the event loop, and this much takes about 2 ms. */
const charactersMax = 1024 * 1024

/*
 * Each response is compressed for one client, so these are the fastest settings that reach about a sixth of the size.
 * Small windows save the time to clear the tables of large ones. The thread pool would cost more than it saves.
 */
const zstdOptions = { info: true, params: { [constants.ZSTD_c_compressionLevel]: 1 } }
const brotliOptions = {
  info: true,
  params: { [constants.BROTLI_PARAM_QUALITY]: 1, [constants.BROTLI_PARAM_LGWIN]: 16 },
}
/** The cheapest comes first. */
const encoders = {
  zstd: (json) => zstdCompressSync(json, { ...zstdOptions, pledgedSrcSize: Buffer.byteLength(json) }),
  br: (json) => brotliCompressSync(json, brotliOptions),
  gzip: (json) => gzipSync(json, { info: true, level: 1 }),
} satisfies Record<string, (json: string | Buffer) => unknown>
type Encoding = keyof typeof encoders
const negotiator = new Negotiator({ supportedValues: [...Object.keys(encoders), 'identity'] })

/** The result of an encoder with the option `info`. The memory of its output is undocumented. */
interface Encoded {
  readonly buffer: Buffer
  readonly engine: { _outBuffer?: Buffer | null }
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
  const encoding = negotiator.negotiate(String(request.headers['accept-encoding'] ?? ''))
  if (!encoding || encoding === 'identity') return response
  const { buffer, engine } = encoders[encoding as Encoding](json) as unknown as Encoded
  // Only a full GC frees an engine, so drop its 16 KB buffer now. Otherwise, collecting would cost more than
  // compressing.
  engine._outBuffer = null
  if (typeof json !== 'string') returnBuffer(json)
  headers['content-encoding'] = encoding
  headers.vary = 'accept-encoding'
  return { json: buffer, headers, onSent }
}

/** True for browsers and phones. */
export function isApp({ caller, headers }: Pick<ClientRequest, 'caller' | 'headers'>): boolean {
  return caller?.browser === true || headers.origin !== undefined
}
