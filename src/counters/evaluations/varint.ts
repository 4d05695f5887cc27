/** Integers up to 2^53 in groups of seven bits, lowest first. A set top bit means that more bytes follow (LEB128). */
export function writeVarint(into: number[], value: number): void {
  let rest = value
  while (rest >= 128) {
    into.push((rest % 128) | 128)
    rest = Math.floor(rest / 128)
  }
  into.push(rest)
}

/** Reads numbers in sequence. Incomplete numbers read as 0. */
export class VarintReader {
  readonly #bytes: Uint8Array
  #at = 0

  constructor(bytes: Uint8Array) {
    this.#bytes = bytes
  }

  get isAtEnd(): boolean {
    return this.#at >= this.#bytes.length
  }

  /** Skips bytes, and returns where they begin. */
  skip(bytes: number): number {
    const start = this.#at
    this.#at += bytes
    return start
  }

  next(): number {
    let value = 0
    for (let factor = 1; ; factor *= 128) {
      const byte = this.#bytes[this.#at++] ?? 0
      value += (byte & 127) * factor
      if (byte < 128 || factor > 2 ** 46) return value
    }
  }
}
