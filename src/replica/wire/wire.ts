import { Packr } from 'msgpackr'
import { murmur32Bytes } from '../../base/hashing/hash.ts'
import { bulkFrameBytesMax, packetBytesMax } from '../../base/limits.ts'
import { isPlainMessagePack } from './msgpack-scan.ts'
import { type Frame, frameFields, type Packet, packetFields, readFrame, readPacket } from './wire-fields.ts'

/**
 * `FM`, then a byte with the collection (4 bits) and the version (4 bits), then a checksum of the body. Messages of
 * another version are dropped first. The checksum detects flipped bits that UDP's 16-bit checksum misses and that would
 * otherwise spread as a write.
 */
const magic = [0x46, 0x4d] as const
export const protocolVersion = 1
export const prefixBytes = 7
const versionAt = 2
const checksumAt = 3
/** The values of 4 bits. */
export const collectionsMax = 16

const packr = new Packr({ useRecords: false })

/** Reasons for dropped messages. Each has a counter. */
export type WireFault = 'oversized' | 'foreign' | 'version' | 'corrupt' | 'malformed'

/** Returns the collection of a message, or 0 for invalid bytes. */
export function readCollectionIndex(bytes: Uint8Array): number {
  return (bytes[versionAt] ?? 0) >> 4
}

export function encodePacket(packet: Packet, collection = 0): Uint8Array {
  return encode(packetFields(packet), collection)
}

/** Never throws, and allocates at most a small multiple of `packetBytesMax` (invariant 7). */
export function decodePacket(bytes: Uint8Array): Packet | WireFault {
  const fields = decode(bytes, packetBytesMax)
  return Array.isArray(fields) ? (readPacket(fields) ?? 'malformed') : fields
}

export function encodeFrame(frame: Frame, collection = 0): Uint8Array {
  return encode(frameFields(frame), collection)
}

/** Like `decodePacket`, with `bulkFrameBytesMax`. */
export function decodeFrame(bytes: Uint8Array): Frame | WireFault {
  const fields = decode(bytes, bulkFrameBytesMax)
  return Array.isArray(fields) ? (readFrame(fields) ?? 'malformed') : fields
}

function encode(fields: readonly unknown[], collection: number): Uint8Array {
  const body = packr.pack(fields)
  const bytes = new Uint8Array(prefixBytes + body.length)
  bytes[0] = magic[0]
  bytes[1] = magic[1]
  bytes[versionAt] = (collection << 4) | protocolVersion
  const checksum = computeChecksum(body, collection)
  // Takes a tenth of the time of a DataView, which moves the bytes out of the JavaScript heap.
  for (let i = 0; i < 4; i++) bytes[checksumAt + i] = checksum >>> (24 - 8 * i)
  bytes.set(body, prefixBytes)
  return bytes
}

function decode(bytes: Uint8Array, bytesMax: number): unknown[] | WireFault {
  if (bytes.length > bytesMax) return 'oversized'
  if (bytes[0] !== magic[0] || bytes[1] !== magic[1]) return 'foreign'
  if (((bytes[versionAt] ?? 0) & 15) !== protocolVersion) return 'version'
  if (bytes.length <= prefixBytes) return 'malformed'
  const body = bytes.subarray(prefixBytes)
  const checksum = new DataView(bytes.buffer, bytes.byteOffset).getUint32(checksumAt)
  if (checksum !== computeChecksum(body, readCollectionIndex(bytes))) return 'corrupt'
  if (!isPlainMessagePack(bytes, prefixBytes)) return 'malformed'
  const fields = unpack(body)
  return Array.isArray(fields) ? fields : 'malformed'
}

/** Includes the collection, so that a flipped bit cannot move a register to another one. */
function computeChecksum(body: Uint8Array, collection: number): number {
  return (murmur32Bytes(body) ^ Math.imul(collection, 0x9e37_79b1)) >>> 0
}

/** The scan accepts strings that are not valid UTF-8, for which the decoder can throw. */
function unpack(body: Uint8Array): unknown {
  try {
    return packr.unpack(body)
  } catch {
    return undefined
  }
}
