import { expect, test } from 'vitest'
import { memoryShortage } from '../../../scripts/cluster/memory.ts'

const gigabyte = 2 ** 30

test('a local mesh can be as large as the memory allows', () => {
  expect(memoryShortage(200, 16 * gigabyte)).toBeNull()
  expect(memoryShortage(200, 4 * gigabyte)).toEqual({
    message: '200 nodes need about 14000 MB of memory, and 4096 MB are available. Start at most 58.',
    isWarning: false,
  })
})

test('a number of nodes that earlier releases have started gets only a warning', () => {
  expect(memoryShortage(64, gigabyte)?.isWarning).toBe(true)
})
