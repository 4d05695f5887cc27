import { memoize } from '../base/cache/memoize.ts'
import type { RecordHashes } from './record-hashes.ts'
import type { RegisterHead, RegisterRecord } from './register.ts'
import type { Stamp } from './stamp.ts'

/**
 * Values up to this size are kept as strings, whose overhead is 16 bytes rather than a typed array's 300. Larger ones
 * stay off the heap, which V8 caps at half the machine's memory.
 */
const textBytesMax = 512
/** Values up to this size are worth deduplicating. Most flags have an identical on/off register, for example. */
const sharedBytesMax = 200
const sharedText = memoize(256, (text) => text)

/**
 * A record in a `RegisterMap`, with its hashes. These are signed, because V8 allocates 16 bytes for each number of 2^31
 * or more.
 */
export class Entry implements RegisterRecord, RegisterHead, RecordHashes {
  readonly key: string
  readonly stamp: Stamp
  readonly position: number
  readonly high: number
  readonly low: number
  /** The index in its bucket. */
  slot = 0
  readonly seen: Stamp
  /** The record, or after `compact` only its value, with one character per byte. */
  #content: RegisterRecord | string | null

  constructor(record: RegisterRecord, { position, high, low }: RecordHashes) {
    this.key = record.key
    this.stamp = record.stamp
    this.position = position | 0
    this.high = high | 0
    this.low = low | 0
    this.seen = record.seen
    this.#content = #content in record ? record.#content : record
  }

  /** After `compact`, each read can return a new object. */
  get record(): RegisterRecord {
    const content = this.#content
    if (content !== null && typeof content === 'object') return content
    return { key: this.key, stamp: this.stamp, seen: this.seen, value: this.value }
  }

  get value(): Uint8Array | null {
    const content = this.#content
    return typeof content === 'string' ? textToBytes(content) : (content?.value ?? null)
  }

  get isTombstone(): boolean {
    const content = this.#content
    return content === null || (typeof content === 'object' && content.value === null)
  }

  /** Shrinks the record, and stops it from pinning the packet or database page that it was read from. */
  compact(): void {
    const record = this.#content
    if (record === null || typeof record === 'string') return
    const { value } = record
    if (value === null) this.#content = null
    else if (value.length <= textBytesMax) this.#content = bytesToText(value)
    else if (value.length < value.buffer.byteLength) this.#content = { ...record, value: new Uint8Array(value) }
  }
}

function bytesToText({ buffer, byteOffset, length }: Uint8Array): string {
  const text = Buffer.from(buffer, byteOffset, length).toString('latin1')
  return length <= sharedBytesMax ? sharedText(text) : text
}

/** Allocates from the `Buffer` pool but returns a plain array, because `Buffer.slice` does not copy. */
function textToBytes(text: string): Uint8Array {
  const { buffer, byteOffset, length } = Buffer.from(text, 'latin1')
  return new Uint8Array(buffer, byteOffset, length)
}
