import { murmur32 } from '../../../base/hashing/hash.ts'

const format = 3
const entryBytes = 20
/** A register with this many entries fits into one packet. */
const entriesMax = 40

interface Finding {
  readonly value: number
  /** The finding with the highest rank is valid. */
  readonly rank: number
}

/**
 * Results that nodes exchange, and keep when a sample shrinks. A result stays valid, because all intervals and error
 * levels are valid at any time.
 *
 *     format 3 = 1 | for each: hash of the name 4 | value 8 | rank 8
 */
export class Findings {
  readonly #findings = new Map<number, Finding>()
  /** The names of this node's findings, in the order of their registers. */
  readonly #own: number[] = []
  readonly #changed = new Set<number>()

  get(name: string): number | undefined {
    return this.#findings.get(murmur32(name))?.value
  }

  /** Adds a finding, and returns the value with the highest rank. Default rank: the value. */
  raise(name: string, value: number, rank = value): number {
    const id = murmur32(name)
    const held = this.#findings.get(id)
    if (held && !(rank > held.rank)) return held.value
    this.#findings.set(id, { value, rank })
    const index = this.#own.indexOf(id)
    this.#changed.add(Math.floor((index < 0 ? this.#own.push(id) - 1 : index) / entriesMax))
    return value
  }

  take(bytes: Uint8Array): void {
    if (bytes[0] !== format) return
    const view = new DataView(bytes.buffer, bytes.byteOffset, bytes.byteLength)
    for (let at = 1; at + entryBytes <= bytes.length; at += entryBytes) {
      const id = view.getUint32(at)
      const value = view.getFloat64(at + 4)
      const rank = view.getFloat64(at + 12)
      if (rank > (this.#findings.get(id)?.rank ?? Number.NEGATIVE_INFINITY)) this.#findings.set(id, { value, rank })
    }
  }

  /** Returns the changed registers by their index. */
  flush(): { readonly place: number; readonly value: Uint8Array }[] {
    const places = [...this.#changed]
    this.#changed.clear()
    return places.map((place) => {
      const ids = this.#own.slice(place * entriesMax, (place + 1) * entriesMax)
      const view = new DataView(new ArrayBuffer(1 + entryBytes * ids.length))
      view.setUint8(0, format)
      for (const [index, id] of ids.entries()) {
        const { value, rank } = this.#findings.get(id) as Finding
        view.setUint32(1 + entryBytes * index, id)
        view.setFloat64(5 + entryBytes * index, value)
        view.setFloat64(13 + entryBytes * index, rank)
      }
      return { place, value: new Uint8Array(view.buffer) }
    })
  }
}
