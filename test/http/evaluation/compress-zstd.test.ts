import { hash } from 'node:crypto'
import { zstdDecompressSync } from 'node:zlib'
import { expect, test } from 'vitest'
import { compressZstd } from '../../../src/http/evaluation/compress-zstd.ts'

test('each result is a complete frame that later calls leave alone, even if it does not compress', () => {
  const inputs = [1, 4_096, 131_073, 1_048_576, 5_000].flatMap((outputLength) => [
    hash('shake128', 'noise', { outputLength, outputEncoding: 'buffer' }),
    Buffer.alloc(outputLength, '{"key":"checkout","value":true},'),
  ])
  const frames = inputs.map(compressZstd)
  for (const [index, frame] of frames.entries()) expect(zstdDecompressSync(frame).equals(inputs[index]!)).toBe(true)
  expect(frames.at(-1)?.length).toBeLessThan(100)
})
