import { registerValueBytesMax } from '../../base/limits.ts'
import { stampWallMsMax } from '../../crdt/stamp.ts'

/**
 * Deflate (RFC 1951) with a dictionary. The composition root provides it, because this folder does not import Node.js
 * modules.
 */
export interface Compression {
  deflate(bytes: Uint8Array, dictionary: Uint8Array): Uint8Array
  readonly inflate: Inflate
}

/** Throws for invalid input, and for results of more than `bytesMax` bytes. */
export type Inflate = (bytes: Uint8Array, dictionary: Uint8Array, bytesMax: number) => Uint8Array

/** The value of an entry's register, in one of the two formats. */
export interface EntryForm {
  /** Wall clock of the author's node in ms. Undefined if the entry does not contain it (version 0.1.0). */
  readonly atMs: number | undefined
  /** Returns the JSON of the entry. Throws for invalid values, and for a longer text. */
  text(compression: Pick<Compression, 'inflate'>, bytesMax?: number): string
}

/**
 * First byte of the compressed format. The time follows in 6 bytes, readable without decompression, then the deflated
 * JSON. The older format is plain JSON and starts with `{`.
 */
const packed = 2
const headerBytes = 7

const encoder = new TextEncoder()
const decoder = new TextDecoder()

/**
 * Common parts of entries, the most frequent last. With it, the entry of a 1 KB flag has 300 bytes instead of 500. **It
 * must never change**, because all compressed entries depend on it. A better dictionary needs a new format with another
 * first byte.
 */
const dictionary = encoder.encode(
  [
    '"change":"deleted","change":"rolledBack","change":"imported","change":"created","after":null,"before":null,"prev":null,"reason":"","included":["","excluded":["",',
    '"type":"json","type":"number","type":"string","metadata":{"lifecycle":"permanent","lifecycle":"temporary","expectedUntil":"2027-01-01T00:00:00Z","name":"","jsonLogic":{',
    '"experiment":{"control":"off","events":[{"name":"","kind":"conversion","better":"up"}]},"switchSchedule":[{"at":"2027-01-01T00:00:00Z","enabled":true}],"schedule":[{"at":"',
    '"environments":{"development":{"enabled":true},"staging":{"enabled":true},"production":{"enabled":false,"overrides":{"prerequisites":[{"flag":"","variations":["on"]}],',
    '{"not":{"any":[{"segment":""},{"attribute":"email","op":"endsWith","value":"@"},{"attribute":"version","op":"semverGte","value":"1.0.0"},"op":"startsWith","op":"contains","op":"eq",',
    '"rules":[{"id":"","description":"","if":{"all":[{"attribute":"country","op":"in","values":["DE","AT","CH"]},{"attribute":"userId","op":"in","values":["',
    '"]}]},"serve":{"rollout":{"by":"","weights":[{"variation":"on"}},"serve":{"variation":"on"}}],',
    '{"change":"updated","before":"01a2","after":{"key":"","namespace":"default","type":"boolean","description":"","tags":["","owner":"team-',
    '"variations":{"on":true,"off":false},"enabled":true,"offVariation":"off","rules":[],"fallthrough":{"variation":"on"}},',
    '"fallthrough":{"rollout":{"weights":[{"variation":"on","weight":1000},{"variation":"off","weight":9000}]}}},',
    '"actor":{"id":"anonymous","name":"anonymous","from":"127.0.0.1"},"requestId":"","registers":["definition","switch|default","targeting|default"],',
    '"node":"","saw":"01a2","prev":{"version":"01a2","hash":""},"nonce":""}',
  ].join(''),
)

export function packEntry(atMs: number, text: string, { deflate }: Compression): Uint8Array {
  const body = deflate(encoder.encode(text), dictionary)
  const value = new Uint8Array(headerBytes + body.length)
  value[0] = packed
  const view = new DataView(value.buffer)
  view.setUint16(1, Math.floor(atMs / 2 ** 32))
  view.setUint32(3, atMs % 2 ** 32)
  value.set(body, headerBytes)
  return value
}

export function openEntry(value: Uint8Array): EntryForm {
  return value[0] === packed && value.length > headerBytes ? openPacked(value) : openJson(value)
}

function openPacked(value: Uint8Array): EntryForm {
  const view = new DataView(value.buffer, value.byteOffset, headerBytes)
  return {
    atMs: allowed(view.getUint16(1) * 2 ** 32 + view.getUint32(3)),
    text: ({ inflate }, bytesMax = registerValueBytesMax) =>
      decoder.decode(inflate(value.subarray(headerBytes), dictionary, bytesMax)),
  }
}

/** The start of an entry in the older format. */
const beginning = /^\{"schema":1,"at":(\d{1,13}),/
const beginningBytesMax = 40

function openJson(value: Uint8Array): EntryForm {
  const found = beginning.exec(decoder.decode(value.subarray(0, beginningBytesMax)))
  return { atMs: allowed(Number(found?.[1])), text: () => decoder.decode(value) }
}

/** Forged entries can contain any number. */
function allowed(atMs: number): number | undefined {
  return atMs <= stampWallMsMax ? atMs : undefined
}
