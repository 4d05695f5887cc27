import { constants, createZstdCompress } from 'node:zlib'

/** A zlib stream with the undocumented fields that Node.js uses for `zstdCompressSync`. */
interface Engine {
  readonly _handle: { writeSync(flush: number, ...ranges: [...input: Range, ...output: Range]): void }
  /** The free bytes of the output after a write. */
  readonly _writeState: readonly [number]
}
type Range = [bytes: Buffer, offset: number, length: number]

/** Each flag's result resembles the one before it, so a small hash table finds the matches sooner. */
const params = {
  [constants.ZSTD_c_compressionLevel]: 1,
  [constants.ZSTD_c_hashLog]: 11,
  [constants.ZSTD_c_minMatch]: 7,
}

let engine: Engine | undefined
let output = Buffer.alloc(0)

/** Like `zstdCompressSync`, but reuses its context and buffer. Creating and collecting them would add a quarter. */
export function compressZstd(input: Buffer): Buffer {
  engine ??= createZstdCompress({ params }) as unknown as Engine
  // With this much room (ZSTD_COMPRESSBOUND), one write always completes the frame.
  const bytesMax = input.length + (input.length >> 8) + 64
  if (output.length < bytesMax) output = Buffer.allocUnsafeSlow(bytesMax)
  engine._handle.writeSync(constants.ZSTD_e_end, input, 0, input.length, output, 0, output.length)
  return Buffer.from(output.subarray(0, output.length - engine._writeState[0]))
}
