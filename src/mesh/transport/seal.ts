import { createCipheriv, createDecipheriv, hkdfSync, type KeyObject, randomBytes } from 'node:crypto'
import { murmur32 } from '../../base/hashing/hash.ts'
import { messageNonce, nonceBytes } from '../../base/hashing/message-nonce.ts'
import { membersMax } from '../../base/limits.ts'
import type { Address } from '../../replica/ports.ts'
import { parseAddress } from './address.ts'
import type { DropCause, Drops } from './drops.ts'
import type { Keyring } from './keyring.ts'
import { RecentItems, ReplayWindow } from './replay-window.ts'

/** The content of an envelope. `deflated` is a compressed bulk frame. */
export type Channel = 'swim' | 'replica' | 'hello' | 'bulk' | 'claim' | 'deflated' | 'question'

export interface Opened {
  readonly channel: Channel
  /** The advertised address of the sender, which can differ from the source address. */
  readonly from: Address
  readonly body: Uint8Array
}

export interface SealOptions {
  /** Mesh name. */
  readonly cluster: string
  readonly keyring: Keyring
  /** The advertised address of this node. */
  readonly address: Address
  /** Maximum size of a body. */
  readonly bodyBytesMax: number
  readonly drops: Drops
}

const magic = 0x464d // 'FM'
/**
 * Increase it for a change that older nodes would misread. They then count `unknown_version`, log the address, and name
 * it in the hints of `GET /mesh`. The first 8 bytes keep their meaning in every version.
 */
const version = 1
const channelCodes: Readonly<Record<Channel, number>> = {
  swim: 1,
  replica: 2,
  hello: 3,
  bulk: 4,
  claim: 5,
  deflated: 6,
  question: 7,
}
const channelsByCode = new Map(Object.entries(channelCodes).map(([name, code]) => [code, name as Channel]))
const sealedBit = 0x80

const meshAt = 4
const nonceAt = 8
/** Earlier releases send a random id of their process before this position, and a counter after it. */
const counterAt = 14
const headerBytes = nonceAt + nonceBytes
/** Envelopes that can return to their sender, from a multicast group or through a former address. */
const returningMax = 4_096
const tagBytes = 16
/** Maximum overhead of an envelope: header, tag, and the sender's address with its length. */
export const envelopeBytesMax = headerBytes + tagBytes + 1 + 255

/**
 * Encodes and decodes envelopes:
 *
 *     magic 2 | version 1 | channel 1 (top bit: sealed) | hash of the mesh name 4 | nonce 12
 *     length of the sender's address 1 | address | body          encrypted when sealed
 *     tag 16                                                     only when sealed
 *
 * Encryption uses AES-256-GCM. The nonce also identifies replays. The header and the mesh name are authenticated too.
 *
 * Each transport needs its own seal, because envelopes of earlier releases that overtake each other by seconds exceed
 * a replay window.
 */
export class Seal {
  readonly #keyring: Keyring
  readonly #keys: readonly KeyObject[]
  /** True if this node accepts messages without encryption. */
  readonly #isOpen: boolean
  readonly #name: Buffer
  readonly #meshHash: number
  /** For nonces. Depends on the first key. */
  readonly #secret: Buffer
  readonly #processId = randomBytes(6)
  #address: Buffer
  readonly #bodyBytesMax: number
  readonly #drops: Drops
  readonly #replays = new ReplayWindow(membersMax)
  readonly #sent = new RecentItems<true>(returningMax)
  #counter = 0

  constructor(options: SealOptions) {
    this.#keyring = options.keyring
    this.#keys = options.keyring.filter((key) => key !== null)
    this.#isOpen = this.#keys.length === 0 || options.keyring.includes(null)
    this.#name = Buffer.from(options.cluster, 'utf8')
    this.#meshHash = murmur32(options.cluster)
    this.#secret = deriveNonceSecret(options)
    this.#address = encodeAddress(options.address)
    this.#bodyBytesMax = options.bodyBytesMax
    this.#drops = options.drops
  }

  /** The advertised address of this node. */
  set address(address: Address) {
    this.#address = encodeAddress(address)
  }

  /** Encodes a body. Returns null, and counts it, if the body is too large. */
  seal(channel: Channel, body: Uint8Array): Buffer | null {
    if (body.length > this.#bodyBytesMax) return this.#drop('tooLarge')
    const key = this.#keyring[0] ?? null
    const content = Buffer.concat([Buffer.from([this.#address.length]), this.#address, body])
    const header = Buffer.alloc(headerBytes)
    header.writeUInt16BE(magic, 0)
    header.writeUInt8(version, 2)
    header.writeUInt8(channelCodes[channel] | (key === null ? 0 : sealedBit), 3)
    header.writeUInt32BE(this.#meshHash, meshAt)
    this.#createNonce(header, content).copy(header, nonceAt)
    this.#sent.set(header.toString('latin1', nonceAt), true)
    if (key === null) return Buffer.concat([header, content])
    const cipher = createCipheriv('aes-256-gcm', key, header.subarray(nonceAt))
    cipher.setAAD(Buffer.concat([header, this.#name]))
    return Buffer.concat([header, cipher.update(content), cipher.final(), cipher.getAuthTag()])
  }

  /** Mixes in the time, a random process ID and a counter, so that identical messages get different nonces. */
  #createNonce(header: Buffer, content: Buffer): Buffer {
    const salt = Buffer.alloc(20)
    salt.writeDoubleBE(Date.now(), 0)
    this.#processId.copy(salt, 8)
    salt.writeUIntBE(this.#counter++, 14, 6)
    return messageNonce(this.#secret, salt, header.subarray(0, nonceAt), content)
  }

  /**
   * Returns the claimed channel and sender from the first bytes, to reject other data early. The claim is not
   * authenticated, but only holders of the key can choose its decrypted value. Returns undefined if more bytes are
   * needed, and null, after counting the reason, for invalid data.
   */
  peek(bytes: Uint8Array): Pick<Opened, 'channel' | 'from'> | null | undefined {
    if (bytes.length < headerBytes + 1 + 255) return undefined
    const envelope = Buffer.from(bytes.buffer, bytes.byteOffset, headerBytes + 1 + 255)
    const cause = this.#findFault(envelope)
    if (cause !== null) return this.#drop(cause)
    const code = envelope.readUInt8(3)
    const isSealed = (code & sealedBit) !== 0
    if (!isSealed && !this.#isOpen) return this.#drop('badSeal')
    const channel = channelsByCode.get(code & ~sealedBit)
    const beginnings = isSealed ? this.#keys.map((key) => peekInto(key, envelope)) : [envelope.subarray(headerBytes)]
    for (const content of beginnings) {
      const claim = parse(content, channel)
      if (claim !== null) return { channel: claim.channel, from: claim.from }
    }
    return this.#drop(isSealed ? 'badSeal' : 'malformed')
  }

  /** Decodes an envelope. Returns null, after counting the reason, unless it is new and from a peer of this mesh. */
  open(bytes: Uint8Array): Opened | null {
    const envelope = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    if (envelope.length > this.#bodyBytesMax + envelopeBytesMax) return this.#drop('tooLarge')
    const cause = this.#findFault(envelope)
    if (cause !== null) return this.#drop(cause)
    // The multicast group also delivers our own announcements.
    if (this.#sent.get(envelope.toString('latin1', nonceAt, headerBytes))) return null
    const code = envelope.readUInt8(3)
    const isSealed = (code & sealedBit) !== 0
    const content = this.#content(envelope, isSealed)
    if (content === null) return this.#drop('badSeal')
    const opened = parse(content, channelsByCode.get(code & ~sealedBit))
    if (opened === null) return this.#drop('malformed')
    if (this.#isReplay(envelope, isSealed)) return this.#drop('replayed')
    return opened
  }

  /** True for an envelope of this mesh in a version that this node cannot read. */
  isIncompatible(bytes: Uint8Array): boolean {
    return this.#findFault(Buffer.from(bytes.buffer, bytes.byteOffset, bytes.byteLength)) === 'unknownVersion'
  }

  /**
   * Magic, version and mesh name have the same position in every version, so that other meshes can use incompatible
   * ones.
   */
  #findFault(envelope: Buffer): DropCause | null {
    if (envelope.length < headerBytes || envelope.readUInt16BE(0) !== magic) return 'malformed'
    if (envelope.readUInt32BE(meshAt) !== this.#meshHash) return 'foreignMesh'
    return envelope.readUInt8(2) === version ? null : 'unknownVersion'
  }

  /**
   * Without a key, anyone can send any counter, and a flipped bit could make all later messages of a sender look old.
   * Old counters therefore count as new.
   */
  #isReplay(envelope: Buffer, isSealed: boolean): boolean {
    const senderId = envelope.toString('latin1', nonceAt, counterAt)
    const replay = this.#replays.see(senderId, envelope.readUIntBE(counterAt, 6))
    return replay === 'repeated' || (replay === 'old' && isSealed)
  }

  #content(envelope: Buffer, isSealed: boolean): Buffer | null {
    if (!isSealed) return this.#isOpen ? envelope.subarray(headerBytes) : null
    if (envelope.length < headerBytes + tagBytes) return null
    for (const key of this.#keys) {
      const content = decrypt(key, envelope, this.#name)
      if (content !== null) return content
    }
    return null
  }

  #drop(cause: DropCause): null {
    this.#drops.count(cause)
    return null
  }
}

function deriveNonceSecret({ keyring: [key], cluster }: SealOptions): Buffer {
  return !key ? Buffer.alloc(32) : Buffer.from(hkdfSync('sha256', key, '', `nonce ${cluster}`, 32))
}

function encodeAddress(address: Address): Buffer {
  const bytes = Buffer.from(address, 'latin1')
  if (bytes.length > 255) throw new Error(`The advertised address ${address} is too long`)
  return bytes
}

function decrypt(key: KeyObject, envelope: Buffer, name: Buffer): Buffer | null {
  const header = envelope.subarray(0, headerBytes)
  const decipher = createDecipheriv('aes-256-gcm', key, header.subarray(nonceAt), { authTagLength: tagBytes })
  decipher.setAAD(Buffer.concat([header, name]))
  decipher.setAuthTag(envelope.subarray(envelope.length - tagBytes))
  const content = decipher.update(envelope.subarray(headerBytes, envelope.length - tagBytes))
  try {
    decipher.final()
  } catch {
    // Node.js reports a wrong tag by throwing.
    return null
  }
  return content
}

/** Decrypts the first bytes without authentication. This works because the cipher is a stream. */
function peekInto(key: KeyObject, envelope: Buffer): Buffer {
  const decipher = createDecipheriv('aes-256-gcm', key, envelope.subarray(nonceAt, headerBytes), {
    authTagLength: tagBytes,
  })
  return decipher.update(envelope.subarray(headerBytes))
}

function parse(content: Buffer, channel: Channel | undefined): Opened | null {
  const addressEnd = 1 + (content[0] ?? 0)
  if (channel === undefined || content.length < addressEnd) return null
  const from = content.toString('latin1', 1, addressEnd)
  if (parseAddress(from) === null) return null
  return { channel, from, body: content.subarray(addressEnd) }
}
