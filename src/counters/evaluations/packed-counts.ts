/** Counts per block. Each block can be read separately. */
export const blockCounts = 32

/** Bits of the largest exact integer. */
const bitsMax = 53

/**
 * Returns the bits per count of a block: enough for the highest count minus 1, because no count is 0. A block of ones
 * needs no space.
 */
export function computeBitWidth(counts: readonly number[]): number {
  const greatest = Math.max(...counts) - 1
  return greatest < 2 ** 32 ? 32 - Math.clz32(greatest) : 64 - Math.clz32(greatest / 2 ** 32)
}

/** Returns the bytes of a block with this number of counts. */
export function packedBytes(counts: number, bits: number): number {
  return Math.ceil((counts * Math.min(bits, bitsMax)) / 8)
}

/** Packs the counts back to back, lowest bits first, and pads the last byte. */
export function writePacked(into: number[], counts: readonly number[], bits: number): void {
  let byte = 0
  let filled = 0
  for (const count of counts) {
    let rest = count - 1
    for (let left = bits; left > 0; ) {
      const taken = Math.min(left, 8 - filled)
      byte |= (rest % 2 ** taken) << filled
      rest = Math.floor(rest / 2 ** taken)
      filled += taken
      left -= taken
      if (filled < 8) continue
      into.push(byte)
      byte = 0
      filled = 0
    }
  }
  if (filled > 0) into.push(byte)
}

/** Returns the count at this place of the block that begins at `start`. */
export function packedAt(bytes: Uint8Array, start: number, bits: number, place: number): number {
  const width = Math.min(bits, bitsMax)
  const end = (place + 1) * width
  let value = 1
  let factor = 1
  for (let bit = place * width; bit < end; ) {
    const offset = bit & 7
    const taken = Math.min(end - bit, 8 - offset)
    value += (((bytes[start + (bit >> 3)] ?? 0) >> offset) & ((1 << taken) - 1)) * factor
    factor *= 1 << taken
    bit += taken
  }
  return value
}
