import { expect } from 'vitest'
import { findMallocTrim } from '../../src/storage/freed-memory.ts'
import { collectGarbage } from '../support/collect-garbage.ts'
import { testWith } from '../support/test-with.ts'

const megabyte = 1024 * 1024
const { header } = process.report.getReport() as { header: { glibcVersionRuntime?: string } }

testWith('glibc', header.glibcVersionRuntime)('gaps between blocks in use return to the operating system', async () => {
  const trim = findMallocTrim()
  // Blocks of 32 KB come from the heap of glibc. Those that remain in use keep it from shrinking at its end.
  let blocks = Array.from({ length: 4_000 }, () => new Uint8Array(32 * 1024).fill(1))
  const kept = blocks.filter((_, i) => i % 100 === 99)
  blocks = []
  collectGarbage()
  const before = process.memoryUsage.rss()
  // V8 frees the blocks in another thread, which can continue after the collection.
  const returned = () => {
    trim?.()
    return before - process.memoryUsage.rss()
  }
  await expect.poll(returned).toBeGreaterThan(50 * megabyte)
  expect(kept.every((block) => block[0] === 1)).toBe(true)
})
