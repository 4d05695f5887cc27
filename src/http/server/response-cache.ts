import { promisify } from 'node:util'
import { brotliCompress, constants, gzip } from 'node:zlib'
import { Negotiator } from '@fastify/accept-negotiator'
import type { FastifyReply, FastifyRequest } from 'fastify'
import { FlagsError } from '../../base/errors.ts'
import {
  compressedBytesMin,
  documentsAheadBytesMax,
  documentsAtOnceMax,
  documentsKeptBytesMax,
  documentsOfCallerMin,
  largeResponseBytesMin,
} from '../../base/limits.ts'
import { forEachYielding } from '../../base/pauses/yield-every.ts'
import { Semaphore } from '../transport/semaphore.ts'
import type { SharedQuota } from '../transport/shared-quota.ts'
import { addVary } from './cache-control.ts'
import { identifyBudgetHolder } from './large-responses.ts'

/** Approximate number of characters that are encoded together. */
const pieceCharacters = 64 * 1024

// Both run on the thread pool. At these levels, a core compresses about 50 MB per second. Higher levels save another 10
// % but take ten times as long.
const packBrotli = promisify(brotliCompress)
const packGzip = promisify(gzip)
const encoders = {
  br: (bytes: Buffer) =>
    packBrotli(bytes, {
      params: { [constants.BROTLI_PARAM_QUALITY]: 4, [constants.BROTLI_PARAM_SIZE_HINT]: bytes.length },
    }),
  gzip: (bytes: Buffer) => packGzip(bytes, { level: 5 }),
}
type Encoding = keyof typeof encoders
const negotiator = new Negotiator({ supportedValues: ['br', 'gzip', 'identity'] satisfies (Encoding | 'identity')[] })

/** A cache of JSON responses, keyed by version and encoding. */
export interface ResponseCache {
  /**
   * Sends the document in an encoding that the client accepts. `name` identifies the document. The cache keeps only its
   * newest `version`, and calls `parts` to create a missing one. Rejects with OVERLOADED if too many documents are
   * being created.
   */
  send(request: FastifyRequest, reply: FastifyReply, wanted: ResponseSpec): Promise<FastifyReply>
  /** Returns the document that `send` would send. */
  pack(request: Pick<FastifyRequest, 'caller' | 'headers' | 'ip'>, wanted: ResponseSpec): Promise<EncodedDocument>
  /** Returns other bytes that many clients need, within the same limits. */
  share(request: FastifyRequest, name: string, version: string, make: () => Promise<Buffer>): Promise<Buffer>
}

export interface ResponseSpec {
  readonly name: string
  readonly version: string
  /** The text in parts, each of which is quick to create. */
  readonly parts: () => Iterable<string> | Promise<Iterable<string>>
}

/** A document in one encoding. */
export interface EncodedDocument {
  readonly bytes: Buffer
  readonly encoding: Encoding | 'identity'
}

/** Sends a caller-specific response. Large ones are compressed, because long lists are slow over a remote network. */
export async function sendCompressed(
  request: FastifyRequest,
  reply: FastifyReply,
  response: object,
): Promise<FastifyReply> {
  const text = JSON.stringify(response)
  const encoding = text.length < largeResponseBytesMin ? 'identity' : negotiateEncoding(request)
  return sendJson(reply, encoding, encoding === 'identity' ? text : await encoders[encoding](Buffer.from(text)))
}

/** Returns the best encoding that the client accepts. */
function negotiateEncoding({ headers }: Pick<FastifyRequest, 'headers'>): EncodedDocument['encoding'] {
  const accepted = headers['accept-encoding']
  return (accepted !== undefined && negotiator.negotiate(String(accepted))) || 'identity'
}

function sendJson(reply: FastifyReply, encoding: EncodedDocument['encoding'], body: Buffer | string): FastifyReply {
  if (encoding !== 'identity') reply.header('content-encoding', encoding)
  return addVary(reply, 'accept-encoding').header('content-type', 'application/json; charset=utf-8').send(body)
}

/** `keptBytesMax` limits the total size of the cache. */
export function createResponseCache(budget: SharedQuota, keptBytesMax = documentsKeptBytesMax): ResponseCache {
  const kept = new KeptDocuments(keptBytesMax)
  const slots = new Semaphore(documentsAtOnceMax)
  let madeBytes = 0

  /** Only the first request counts against the budget and the semaphore. The others wait for its result. */
  function shared(holder: string, name: string, version: string, make: () => Promise<Buffer>): Promise<Buffer> {
    return kept.of(name, version, async () => {
      if (!budget.take(holder, 1)) throw tooManyDocuments()
      const isFurther = budget.getShare(holder).held > documentsOfCallerMin
      const startBytes = madeBytes
      try {
        return await slots.take(async () => {
          if (isFurther && madeBytes - startBytes > documentsAheadBytesMax) throw tooManyDocuments()
          const bytes = await make()
          madeBytes += bytes.length
          return bytes
        })
      } finally {
        budget.give(holder, 1)
      }
    })
  }

  const pack: ResponseCache['pack'] = async (request, { name, version, parts }) => {
    const holder = identifyBudgetHolder(request)
    const encoding = negotiateEncoding(request)
    const bytes = await shared(holder, name, version, async () => encodeParts(await parts()))
    if (encoding === 'identity' || bytes.length < compressedBytesMin) return { bytes, encoding: 'identity' }
    const encode = encoders[encoding]
    return { bytes: await shared(holder, `${encoding} ${name}`, version, () => encode(bytes)), encoding }
  }

  return {
    pack,
    share: (request, name, version, make) => shared(identifyBudgetHolder(request), name, version, make),
    async send(request, reply, wanted) {
      const { encoding, bytes } = await pack(request, wanted)
      return sendJson(reply, encoding, bytes)
    },
  }
}

interface Kept {
  readonly version: string
  readonly bytes: Promise<Buffer>
  /** Bytes in the cache. 0 while the document is being created. */
  cost: number
}

/** Overhead of an entry. Without it, many small documents could exceed the limit. */
const entryBytes = 1_024

/** The newest version of each document. Beyond the size limit, drops the least recently used ones. */
class KeptDocuments {
  readonly #kept = new Map<string, Kept>()
  readonly #bytesMax: number
  #bytes = 0

  constructor(bytesMax: number) {
    this.#bytesMax = bytesMax
  }

  of(name: string, version: string, make: () => Promise<Buffer>): Promise<Buffer> {
    const held = this.#kept.get(name)
    this.#forget(name)
    const entry = held?.version === version ? held : { version, bytes: make(), cost: 0 }
    this.#kept.set(name, entry)
    this.#bytes += entry.cost
    if (entry !== held) {
      entry.bytes.then(
        ({ length }) => this.#charge(name, entry, length + entryBytes),
        () => this.#kept.get(name) === entry && this.#forget(name),
      )
    }
    return entry.bytes
  }

  #charge(name: string, entry: Kept, cost: number): void {
    if (this.#kept.get(name) !== entry) return
    entry.cost = cost
    this.#bytes += cost
    for (const [oldest, { cost: gain }] of this.#kept) {
      if (this.#bytes <= this.#bytesMax) break
      if (gain > 0) this.#forget(oldest)
    }
  }

  #forget(name: string): void {
    this.#bytes -= this.#kept.get(name)?.cost ?? 0
    this.#kept.delete(name)
  }
}

/** Encodes the parts of a text, and yields to the event loop in between. */
export async function encodeParts(parts: Iterable<string>): Promise<Buffer> {
  const pieces: Buffer[] = []
  let text = ''
  await forEachYielding(parts, (part) => {
    text += part
    if (text.length < pieceCharacters) return
    pieces.push(Buffer.from(text))
    text = ''
  })
  pieces.push(Buffer.from(text))
  // Like `Buffer.concat`, which would block for too long on the largest documents.
  const bytes = Buffer.allocUnsafe(pieces.reduce((sum, { length }) => sum + length, 0))
  let at = 0
  await forEachYielding(pieces, (piece) => {
    at += piece.copy(bytes, at)
  })
  return bytes
}

/** Returns an object as JSON in parts: the properties of `head`, then the lists, with one part per item. */
export function* jsonParts(head: object, lists: Readonly<Record<string, Iterable<unknown>>>): Generator<string> {
  const start = JSON.stringify(head).slice(0, -1)
  yield start
  let separator = start === '{' ? '' : ','
  for (const [name, items] of Object.entries(lists)) {
    yield `${separator}${JSON.stringify(name)}:[`
    separator = ''
    for (const item of items) {
      yield separator + JSON.stringify(item)
      separator = ','
    }
    yield ']'
    separator = ','
  }
  yield '}'
}

/** Returns an object as JSON in parts: the properties of `head`, then the maps, with one part per entry. */
export function* jsonMapParts(
  head: object,
  maps: Readonly<Record<string, Iterable<readonly [string, unknown]>>>,
): Generator<string> {
  const start = JSON.stringify(head).slice(0, -1)
  yield start
  let separator = start === '{' ? '' : ','
  for (const [name, entries] of Object.entries(maps)) {
    yield `${separator}${JSON.stringify(name)}:{`
    separator = ''
    for (const [key, value] of entries) {
      yield `${separator}${JSON.stringify(key)}:${JSON.stringify(value)}`
      separator = ','
    }
    yield '}'
    separator = ','
  }
  yield '}'
}

function tooManyDocuments(): FlagsError {
  const message =
    'This node is generating the maximum number of large responses, in total or for this caller. Retry later.'
  return new FlagsError('OVERLOADED', message, { retryAfterSeconds: 1 })
}
